/** Makes room in a scenario for the topics and clients that the files of `--config` describe. */

import { isInternal } from "../../model/protocol/internal-topics.ts";
import { type Fields, isFields } from "../fields.ts";
import { type Override, settled } from "../overrides.ts";
import type { ScenarioFile } from "../scenario-file.ts";
import { DEFAULT_BROKERS } from "../schema/scenario-schema.ts";

/** One value of a settings file, for an element of one of a scenario's lists. */
interface Described {
  readonly list: unknown;
  readonly element: ReturnType<typeof settled>["path"][number] | undefined;
  readonly field: unknown;
  readonly value: unknown;
}

/**
 * Returns the scenario's fields with an entry for each topic and client that only the files have. The
 * overrides then fill those in.
 */
export function withDescribedParts(fields: Fields, overrides: readonly Override[]): Fields {
  const described = overrides
    .filter(({ from }) => from !== undefined)
    .map((override): Described => {
      const { path, value } = settled(override);
      return { list: path[0], element: path[1], field: path[2], value };
    });
  const own = listOf(fields["topics"]);
  const known = new Set(own.map(nameOf));
  // Kafka creates its own topics, unless they have to be there with their data.
  const hasData = (name: string): boolean =>
    overrides.some(({ key }) => key === `topics[${name}].size`);
  const isMissing = (name: string): boolean =>
    !known.has(name) && (!isInternal(name) || hasData(name));
  const ofAdded = described.flatMap(({ list, element, ...setting }) =>
    list === "topics" && typeof element === "object" && isMissing(element.named)
      ? { name: element.named, ...setting }
      : [],
  );
  const added = [...new Set(ofAdded.map(({ name }) => name))].map((name) => ({ name }));
  const widest = ofAdded
    .filter(({ field }) => field === "replicationFactor")
    .reduce((most, { value }) => Math.max(most, Number(value) || 0), 0);
  return {
    ...fields,
    ...withBrokers(fields["cluster"], widest),
    ...(added.length > 0 && { topics: [...own, ...added] }),
    ...withClients(fields, "producers", described),
    ...withClients(fields, "consumers", described),
  };
}

/**
 * Like `withDescribedParts`, for a trial. A shipped scenario keeps its own workload, and a scenario without
 * topics or without a kind of client gets none.
 */
export function withPartsOfFiles(file: ScenarioFile, overrides: readonly Override[]): ScenarioFile {
  const extending = overrides.filter(
    ({ key, config }) => config && listOf(file.value[key.replace(/\[.*/, "")]).length > 0,
  );
  if (file.isShipped || extending.length === 0) return file;
  return { ...file, value: withDescribedParts(file.value, extending) };
}

/** A count of brokers in the files still takes precedence. */
function withBrokers(written: unknown, needed: number): Fields {
  const cluster = isFields(written) ? written : {};
  const isShort = Number(cluster["brokers"] ?? DEFAULT_BROKERS) < needed;
  return isShort ? { cluster: { ...cluster, brokers: needed } } : {};
}

function withClients(fields: Fields, role: string, described: readonly Described[]): Fields {
  const own = listOf(fields[role]);
  const count = described.reduce(
    (most, { list, element }) =>
      list === role && typeof element === "number" ? Math.max(most, element + 1) : most,
    0,
  );
  if (count <= own.length) return {};
  return { [role]: Array.from({ length: count }, (_, index) => own[index] ?? {}) };
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

function nameOf(topic: unknown): string {
  return String(isFields(topic) ? topic["name"] : topic);
}
