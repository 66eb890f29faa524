/**
 * The schema of `admin:`, a scenario's list of timed administrative operations.
 *
 * An operation is named by its key, like a fault: `{ at: 5s, reassign: orders-0, to: [4, 5] }`. The
 * parsed form has the same shape as the file, so it round-trips through failure files.
 */
import { z } from "zod";
import { suggestion } from "../util/nearest.ts";
import { DESCRIBED } from "../workloads/describe.ts";
import { durationSchema } from "./duration-schema.ts";
import { BROKER_SETTINGS, TOPIC_SETTINGS } from "./setting-schema.ts";
import { topicName } from "./topic-name.ts";

/** Each operation's required and optional fields. */
export const ADMIN_OPERATIONS: {
  readonly [operation: string]: {
    readonly needs: readonly string[];
    readonly may: readonly string[];
  };
} = {
  reassign: { needs: ["to"], may: [] },
  "cancel-reassignment": { needs: [], may: [] },
  elect: { needs: [], may: ["of"] },
  "create-topic": { needs: [], may: ["partitions", "replicationFactor", "config"] },
  "delete-topic": { needs: [], may: [] },
  "add-partitions": { needs: ["count"], may: [] },
  configure: { needs: [], may: ["set", "unset"] },
  "delete-records": { needs: [], may: ["before"] },
  "delete-group": { needs: [], may: [] },
  "delete-offsets": { needs: [], may: ["of"] },
  "reset-offsets": { needs: [], may: ["position", "shift", "ago", "of"] },
  reconfigure: { needs: ["set"], may: [] },
  "add-voter": { needs: [], may: [] },
  "remove-voter": { needs: [], may: [] },
  unregister: { needs: [], may: [] },
  describe: { needs: [], may: [] },
};

const partitionName = z
  .string()
  .regex(/^[A-Za-z0-9._-]+-\d+$/, "expected a partition such as orders-0");
const settings = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));

const controller = z.string().regex(/^ctl\d+$/, "expected a controller such as ctl4");
const groupName = z.string().min(1);

const shape = {
  at: durationSchema().describe("Time since the start of the workload"),
  reassign: partitionName.optional().describe("Reassign a partition's replicas (KIP-455)"),
  to: z
    .array(z.int().min(0))
    .min(1)
    .optional()
    .describe("The target brokers, preferred leader first"),
  "cancel-reassignment": partitionName
    .optional()
    .describe("Cancel a partition's reassignment and restore its previous replicas"),
  elect: z
    .enum(["preferred", "unclean"])
    .optional()
    .describe("Elect leaders: the preferred replica, or any live replica (unclean)"),
  of: z
    .array(partitionName)
    .min(1)
    .optional()
    .describe("The partitions to act on; by default, all that apply"),
  "create-topic": topicName.optional().describe("Create a topic"),
  partitions: z
    .int()
    .min(1)
    .max(10_000)
    .optional()
    .describe("Partition count of the new topic; default 1"),
  replicationFactor: z
    .int()
    .min(1)
    .optional()
    .describe("Replication factor of the new topic; default 3"),
  config: settings.optional().describe("Configuration of the new topic"),
  "delete-topic": topicName.optional().describe("Delete a topic with all its records"),
  "add-partitions": topicName.optional().describe("Add partitions to a topic"),
  count: z.int().min(2).max(10_000).optional().describe("The new total number of partitions"),
  configure: topicName.optional().describe("Change a topic's configuration at runtime"),
  set: settings.optional().describe("Settings to change, by their Kafka names"),
  unset: z.array(z.string()).optional().describe("Settings to remove"),
  "delete-records": partitionName.optional().describe("Delete a partition's oldest records"),
  before: z
    .int()
    .min(-1)
    .optional()
    .describe("The first offset to keep; the default, -1, is the high watermark"),
  "delete-group": groupName.optional().describe("Delete a consumer group that has no members"),
  "delete-offsets": groupName.optional().describe("Delete a group's committed offsets"),
  "reset-offsets": groupName
    .optional()
    .describe("Reset the offsets of a group that has no members"),
  position: z
    .union([z.enum(["earliest", "latest"]), z.int().min(0)])
    .optional()
    .describe("Reset to earliest, latest or a specific offset"),
  shift: z.int().optional().describe("Reset by this many records relative to the committed offset"),
  ago: durationSchema().optional().describe("Reset to the records written this long ago"),
  reconfigure: z
    .string()
    .regex(/^b\d+$/, "expected a broker such as b1")
    .optional()
    .describe("Change a broker's configuration file; takes effect at its next start"),
  "add-voter": controller.optional().describe("KRaft: add a controller to the voters (KIP-853)"),
  "remove-voter": controller.optional().describe("KRaft: remove a controller from the voters"),
  unregister: z
    .string()
    .regex(/^b\d+$/, "expected a broker such as b1")
    .optional()
    .describe("KRaft: unregister a broker that is permanently gone"),
  describe: z
    .enum(DESCRIBED)
    .optional()
    .describe("Read the state of all topics, groups or transactions, or of the cluster"),
};

export const adminSchema = z.strictObject(shape).superRefine((value, context) => {
  const complain = (path: string[], message: string) =>
    context.addIssue({ code: "custom", path, message });
  const given = Object.entries(value)
    .filter(([key, one]) => one !== undefined && key !== "at")
    .map(([key]) => key);
  const operations = given.filter((key) => key in ADMIN_OPERATIONS);
  const operation = operations[0];
  if (operation === undefined || operations.length > 1) {
    const found = operations.length > 1 ? operations.join(" and ") : given.join(", ") || "none";
    const known = Object.keys(ADMIN_OPERATIONS).join(", ");
    complain([], `expected exactly one of these operations: ${known}; found ${found}.`);
    return;
  }
  const { needs, may } = ADMIN_OPERATIONS[operation] as { needs: string[]; may: string[] };
  for (const field of needs) {
    if (!given.includes(field)) complain([], `"${operation}" needs the field "${field}".`);
  }
  for (const field of given) {
    if (field === operation || needs.includes(field) || may.includes(field)) continue;
    complain(
      [field],
      `"${operation}" has no field "${field}".${suggestion(field, [...needs, ...may])}`,
    );
  }
  const targets = ["position", "shift", "ago"].filter((field) => given.includes(field));
  if (operation === "reset-offsets" && targets.length !== 1) {
    const found = targets.length === 0 ? "none" : targets.join(" and ");
    complain([], `"reset-offsets" needs one of position, shift, ago; found ${found}.`);
  }
  const known = operation === "reconfigure" ? BROKER_SETTINGS : TOPIC_SETTINGS;
  const check = (field: string, key: string, own?: unknown) => {
    const schema = Object.hasOwn(known, key) ? known[key] : undefined;
    if (schema === undefined) {
      complain([field, key], `unknown key.${suggestion(key, Object.keys(known))}`);
    } else if (own !== undefined) {
      const [issue] = schema.safeParse(own).error?.issues ?? [];
      if (issue !== undefined) context.addIssue({ ...issue, path: [field, key] });
    }
  };
  for (const [key, own] of Object.entries(value.set ?? {})) check("set", key, own);
  for (const [key, own] of Object.entries(value.config ?? {})) check("config", key, own);
  for (const key of value.unset ?? []) check("unset", key);
});

export type AdminEntry = z.output<typeof adminSchema>;

/**
 * The schema of `maintenance:`, which generates operations from the seed. `wrap` allows `{ pick }`
 * values.
 */
export function maintenanceSchema(wrap: <T extends z.ZodType>(schema: T) => T) {
  return z.strictObject({
    operations: wrap(z.tuple([z.int().min(0), z.int().min(0)]))
      .default([1, 4])
      .describe("Minimum and maximum number of operations"),
    kinds: z
      .array(
        z.enum([
          "reassign",
          "rebuild",
          "cancel",
          "elect",
          "grow",
          "recreate",
          "configure",
          "bounce",
        ]),
      )
      .optional()
      .describe("Restrict to these kinds"),
  });
}
