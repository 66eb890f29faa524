/** Makes a consumer with a `group.id` a member of that group, unless it assigns its own partitions. */
import { type Fields, isFields } from "../fields.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";

const GROUP_ID = "group.id";

/** Sets `group`, and removes `assign`. Invalid values are left for the schema and its checks. */
export function withGroupOfId(entry: unknown): unknown {
  if (!isFields(entry)) return entry;
  const { assign = false, ...consumer } = entry;
  const { group, config, reassignEvery } = consumer;
  if (typeof assign !== "boolean" || (assign && group !== undefined)) return entry;
  const id = isFields(config) ? config[GROUP_ID] : undefined;
  const joins = !assign && group === undefined && reassignEvery === undefined;
  return joins && typeof id === "string" && id !== "" ? { ...consumer, group: id } : consumer;
}

/** Returns a resolved consumer as a file has to write it. */
export function writtenConsumer(consumer: ParsedScenario["consumers"][number]): Fields {
  const assigns = consumer.group === undefined && Boolean(consumer.config[GROUP_ID]);
  return assigns ? { ...consumer, assign: true } : consumer;
}
