/**
 * The schema of `admin:`, a scenario's list of timed administrative operations.
 *
 * An operation is named by its key, like a fault: `{ at: 5s, reassign: orders-0, to: [4, 5] }`. The
 * parsed form has the same shape as the file, so it round-trips through failure files.
 */
import * as z from "zod";
import { IN_SYNC, NEEDS_START, PATIENCE_DESCRIPTION, WAIT_FORMS } from "../../faults/waits.ts";
import { isThrottledRate, THROTTLED_RATES } from "../../model/kafka/config.ts";
import { parseDuration } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";
import { DESCRIBED } from "../../workloads/describe.ts";
import { PROBED } from "../../workloads/probes/index.ts";
import { byteRateSchema, diskSizeSchema } from "../cluster/capacity.ts";
import { durationSchema } from "./duration-schema.ts";
import { BROKER_SETTINGS, type SettingSchemas, TOPIC_SETTINGS } from "./setting-schema.ts";
import { topicName } from "./topic-name.ts";

/** Each operation's required and optional fields. */
export const ADMIN_OPERATIONS: {
  readonly [operation: string]: {
    readonly needs: readonly string[];
    readonly may: readonly string[];
  };
} = {
  reassign: { needs: ["to"], may: ["via", "throttle"] },
  "cancel-reassignment": { needs: [], may: [] },
  elect: { needs: [], may: ["of", "via"] },
  "create-topic": { needs: [], may: ["partitions", "replicationFactor", "config"] },
  "delete-topic": { needs: [], may: [] },
  "add-partitions": { needs: ["count"], may: [] },
  configure: { needs: [], may: ["set", "unset"] },
  "delete-records": { needs: [], may: ["before"] },
  "move-logs": { needs: [], may: [] },
  "delete-group": { needs: [], may: [] },
  "delete-offsets": { needs: [], may: ["of"] },
  "reset-offsets": { needs: [], may: ["position", "shift", "ago", "of"] },
  reconfigure: { needs: ["set"], may: [] },
  "add-voter": { needs: [], may: [] },
  "remove-voter": { needs: [], may: [] },
  unregister: { needs: [], may: [] },
  describe: { needs: [], may: [] },
  depose: { needs: [], may: [] },
  probe: { needs: [], may: [] },
  "configure-broker": { needs: [], may: ["set", "unset"] },
  "enlarge-disk": { needs: ["size"], may: [] },
};

const partitionName = z
  .string()
  .regex(/^[A-Za-z0-9._-]+-\d+$/, "expected a partition such as orders-0");
const settings = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));

const controller = z.string().regex(/^ctl\d+$/, "expected a controller such as ctl4");
const groupName = z.string().min(1);

/** The model has no indexes or compression, and deletes files at once. */
const REAL_TOPIC_SETTINGS = {
  "compression.type": z.enum(["producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"]),
  "index.interval.bytes": z.int().min(0),
};
const REAL_BROKER_SETTINGS = { "log.segment.delete.delay.ms": z.int().min(0) };

const shape = {
  at: durationSchema()
    .optional()
    .describe(
      "The time from the start of the load until the operation starts, or starts to wait. Only one that waits for the entry above it needs none",
    ),
  when: z
    .enum(WAIT_FORMS)
    .optional()
    .describe(
      "[Waits](procedures.md) until every partition is in sync, until the entry above has ended, or for both",
    ),
  after: durationSchema()
    .optional()
    .describe("The delay from the end of the wait to the operation"),
  patience: durationSchema().optional().describe(PATIENCE_DESCRIPTION),
  mayFail: z
    .boolean()
    .optional()
    .describe(
      "Lets the trial pass although Kafka rejects this action, or Kafka's tool would refuse to start its plan",
    ),
  reassign: partitionName
    .optional()
    .describe(
      "Moves the replicas of this partition, such as `orders-0`, to other brokers (KIP-455)",
    ),
  to: z
    .array(z.int().min(0))
    .min(1)
    .optional()
    .describe("The IDs of the brokers that get the partition, with the preferred leader first"),
  throttle: byteRateSchema
    .optional()
    .describe(
      "[Throttles](capacity.md#replication-throttles) the reassignment, the others with the same `at` and those in progress, to this many bytes per second. The throttle stays until you remove it",
    ),
  "cancel-reassignment": partitionName
    .optional()
    .describe("Cancels this partition's reassignment, and restores its previous replicas"),
  elect: z
    .enum(["preferred", "unclean"])
    .optional()
    .describe(
      "Elects leaders. `preferred` elects the preferred replica, and `unclean` any live replica",
    ),
  of: z
    .array(partitionName)
    .min(1)
    .optional()
    .describe("The partitions to act on. The default is all that apply"),
  via: z
    .enum(["zookeeper"])
    .optional()
    .describe(
      "Requests the reassignment or the preferred election through a znode under `/admin`, as Kafka's tools could before 3.0. It works only on the model",
    ),
  "create-topic": topicName.optional().describe("Creates a topic with this name"),
  partitions: z
    .int()
    .min(1)
    .max(10_000)
    .optional()
    .describe(
      "The number of partitions of the new topic. The default is `num.partitions` if the scenario sets it, and otherwise 1",
    ),
  replicationFactor: z
    .int()
    .min(1)
    .optional()
    .describe(
      "The replication factor of the new topic. The default is `default.replication.factor` if the scenario sets it, and otherwise 3",
    ),
  config: settings.optional().describe("The settings of the new topic"),
  "delete-topic": topicName.optional().describe("Deletes this topic with all its records"),
  "add-partitions": topicName.optional().describe("Adds partitions to this topic"),
  count: z.int().min(2).max(10_000).optional().describe("The new total number of partitions"),
  configure: topicName.optional().describe("Changes this topic's settings while the cluster runs"),
  "configure-broker": z
    .string()
    .regex(/^(b\d+|brokers)$/, 'expected a broker such as b1, or "brokers"')
    .optional()
    .describe(
      "Changes the rates of the replication throttles on this broker, such as `b2`, while it runs. `brokers` stands for every live broker",
    ),
  set: settings
    .optional()
    .describe(
      "The settings to change, under Kafka's names. `compression.type`, `index.interval.bytes` and `log.segment.delete.delay.ms` affect only real Kafka",
    ),
  unset: z.array(z.string()).optional().describe("The names of the settings to remove"),
  "delete-records": partitionName.optional().describe("Deletes this partition's oldest records"),
  before: z
    .int()
    .min(-1)
    .optional()
    .describe("The first offset to keep. The default is -1, which stands for the high watermark"),
  "move-logs": partitionName
    .optional()
    .describe(
      "Moves each replica of this partition to its broker's next log directory (KIP-113). It works only on real Kafka",
    ),
  "delete-group": groupName
    .optional()
    .describe("Deletes this consumer group, which must have no members"),
  "delete-offsets": groupName.optional().describe("Deletes this group's committed offsets"),
  "reset-offsets": groupName
    .optional()
    .describe(
      "Resets this group's offsets, which is rejected while it has members. It needs exactly one of `position`, `shift` and `ago`",
    ),
  position: z
    .union([z.enum(["earliest", "latest"]), z.int().min(0)])
    .optional()
    .describe("Resets to the earliest offset, the latest one, or the one that you give"),
  shift: z
    .int()
    .optional()
    .describe("Moves the committed offset by this many records. A negative number moves it back"),
  ago: durationSchema()
    .optional()
    .describe("Resets to the records that were written this long ago"),
  reconfigure: z
    .string()
    .regex(/^b\d+$/, "expected a broker such as b1")
    .optional()
    .describe(
      "Changes the configuration file of this broker, such as `b2`. The change takes effect at its next start",
    ),
  "enlarge-disk": z
    .string()
    .regex(/^(b\d+|brokers)$/, 'expected a broker such as b1, or "brokers"')
    .optional()
    .describe(
      "[Enlarges the disks](capacity.md#a-full-disk) of this broker, or of all `brokers`. A directory that has failed stays offline until a restart. It works only on the model",
    ),
  size: diskSizeSchema.optional().describe("The new size of each disk, such as `1TB`"),
  "add-voter": controller
    .optional()
    .describe("Adds this controller, such as `ctl4`, to KRaft's voters (KIP-853)"),
  "remove-voter": controller.optional().describe("Removes this controller from KRaft's voters"),
  unregister: z
    .string()
    .regex(/^b\d+$/, "expected a broker such as b1")
    .optional()
    .describe("Unregisters this broker from a KRaft cluster, because it is permanently gone"),
  describe: z
    .enum(DESCRIBED)
    .optional()
    .describe(
      "Sends the read-only requests with which Kafka's tools describe these, and discards the results",
    ),
  depose: z
    .enum(["controller"])
    .optional()
    .describe(
      "Deletes the znode `/controller`, so that the brokers elect a controller while the old one still runs. It works only on the model",
    ),
  probe: z
    .enum(PROBED)
    .optional()
    .describe(
      "Sends invalid requests and dry runs about these, whose outcomes `RequestsValidated` checks. Most use a temporary topic. `log` writes records to it and reads them back, and expects that its broker neither restarts nor expires the producer meanwhile. `settings` also overrides `log.cleaner.max.compaction.lag.ms` and `log.index.interval.bytes` on brokers. `znodes` works only on the model. The values after it run [scripts](searches.md#scripts)",
    ),
};

/** The fields that every operation takes. */
const COMMON = ["at", "when", "after", "patience", "mayFail"];

const writtenSchema = z.strictObject(shape).superRefine((value, context) => {
  const complain = (path: string[], message: string) =>
    context.addIssue({ code: "custom", path, message });
  if (value.at === undefined && (value.when ?? IN_SYNC) === IN_SYNC)
    complain(["at"], `missing: ${value.when ? NEEDS_START : "expected a duration such as 10s"}.`);
  for (const field of ["after", "patience"] as const) {
    if (value[field] !== undefined && value.when === undefined)
      complain([field], `"${field}" needs the field "when".`);
  }
  if (parseDuration(value.patience ?? "") === 0)
    complain(["patience"], "expected a duration above zero.");
  const given = Object.entries(value)
    .filter(([key, one]) => one !== undefined && !COMMON.includes(key))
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
  if (operation === "elect" && value.via && (value.elect === "unclean" || !value.of)) {
    complain(["via"], 'an election via ZooKeeper must be preferred, and needs the field "of".');
  }
  if (value.via && value.throttle)
    complain(["throttle"], "a reassignment via ZooKeeper takes no throttle.");
  if (operation === "configure-broker" && !value.set && !value.unset)
    complain([], '"configure-broker" needs the field "set" or "unset".');
  const known = settingsOf(operation);
  const check = (field: string, key: string, own?: unknown) => {
    const schema = Object.hasOwn(known, key) ? known[key] : undefined;
    if (isThrottledRate(key) !== (operation === "configure-broker")) {
      const rates = Object.values(THROTTLED_RATES).join(" and ");
      complain(
        [field, key],
        `${rates} need the operation "configure-broker", which takes no other setting.`,
      );
    } else if (schema === undefined) {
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

/** An entry that only follows the one above it waits from the start of the load. */
export const adminSchema = writtenSchema.overwrite((entry) => ({
  at: "0s",
  ...entry,
})) as unknown as z.ZodType<AdminEntry, z.input<typeof writtenSchema>>;

function settingsOf(operation: string): SettingSchemas {
  return operation === "reconfigure" || operation === "configure-broker"
    ? { ...BROKER_SETTINGS, ...REAL_BROKER_SETTINGS }
    : { ...TOPIC_SETTINGS, ...REAL_TOPIC_SETTINGS };
}

export type AdminEntry = z.output<typeof writtenSchema> & { at: string };

/**
 * The schema of `maintenance:`, which generates operations from the seed. `wrap` allows `{ pick }`
 * values.
 */
export function maintenanceSchema(wrap: <T extends z.ZodType>(schema: T) => T) {
  return z.strictObject({
    operations: wrap(z.tuple([z.int().min(0), z.int().min(0)]))
      .default([1, 4])
      .describe("The minimum and the maximum number of operations"),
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
      .describe(
        "The kinds of operation to choose from. `reassign` moves a partition, `rebuild` reduces it to one replica and grows it again, and `cancel` starts a reassignment and cancels it. `elect` elects the preferred leaders, `grow` adds partitions, and `recreate` deletes a topic and creates it again. `configure` changes `min.insync.replicas`, and `bounce` restarts a broker gracefully",
      ),
  });
}
