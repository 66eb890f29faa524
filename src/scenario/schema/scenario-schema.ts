/**
 * The scenario schema, with a default and a description for each field.
 *
 * It is built twice. The plain form validates a scenario after its random choices are made. The
 * JSON Schema form, for editors, also allows `{ pick }` and `{ between }` for every value. Faults
 * have a separate schema.
 */

import * as z from "zod";
import { faultFileSchema } from "../../faults/schema.ts";
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { STRATEGY_NAMES } from "../../model/clients/consumer/group/strategies.ts";
import { CONTROL_PLANES } from "../../model/variants/registry.ts";
import { ZOOKEEPER_DEFAULTS } from "../../model/zookeeper/config.ts";
import { COMMIT_POLICIES, SUBSCRIPTIONS } from "../../workloads/consume-in-group.ts";
import { ANY_NUMBER_OPEN, PARTITIONERS } from "../../workloads/produce.ts";
import { appsSchema, checksSchema, hostViewSchema } from "../applications/apps-schema.ts";
import { compareSchema, effectsSchema } from "../applications/effects-schema.ts";
import { httpSchema } from "../applications/http-schema.ts";
import { recordSchemaFields } from "../applications/record-schemas.ts";
import { servicesSchema } from "../applications/services-schema.ts";
import { clientsSchema } from "../clients/clients-schema.ts";
import { FOR_CONSUMERS, FOR_PRODUCERS } from "../clients/streams-settings.ts";
import { capacitySchema } from "../cluster/capacity.ts";
import { TIMEOUT_NAMES } from "../cluster/timeouts.ts";
import { zonesSchema } from "../cluster/zones.ts";
import { REAL_CLUSTER_FIELDS, REAL_TOPIC_FIELDS } from "../real/real-schema.ts";
import { rolloutSchema } from "../rollout/schema.ts";
import { UNNAMED } from "../scenario-name.ts";
import { LIBRARY_SETTINGS } from "../settings/clients/library-settings.ts";
import { CLIENT_RANGES, ZOOKEEPER_RANGES } from "../settings/setting-ranges.ts";
import {
  quorumStepsSchema,
  stepCheckSchema,
  stepStatesSchema,
  stepsSchema,
} from "../steps/steps-schema.ts";
import { adminSchema, maintenanceSchema } from "./admin-schema.ts";
import { atomicFilesSchema } from "./atomic-files-schema.ts";
import { BROKER_IDS, behindSchema, REPLICAS, sizeSchema } from "./data-schema.ts";
import { durationSchema } from "./duration-schema.ts";
import { endingFields, expectSchema, failOnSchema } from "./ending-schema.ts";
import { ephemeralSchema } from "./ephemeral-schema.ts";
import { generationFields } from "./generation-schema.ts";
import { nemesisSchema } from "./nemesis-schema.ts";
import { owedSchema } from "./owed-schema.ts";
import { producerByteFields } from "./producer-bytes-schema.ts";
import {
  BROKER_SETTINGS,
  type SettingSchemas,
  settingSchemas,
  TOPIC_SETTINGS,
} from "./setting-schema.ts";
import { topicName } from "./topic-name.ts";
import { zooKeeperClientsSchema } from "./zookeeper-clients-schema.ts";

/** With `mixed`, the first member uses the classic protocol and the others the consumer protocol. */
export const GROUP_PROTOCOLS = ["classic", "consumer", "mixed"] as const;

export const DEFAULT_BROKERS = 3;
export const DEFAULT_DURATION = "60s";

type Wrap = <T extends z.ZodType>(schema: T) => T;

const plain: Wrap = (schema) => schema;

/** For the JSON Schema: accepts either a plain value or a random choice. */
const drawable: Wrap = (schema) =>
  z.union([
    schema,
    z.strictObject({ pick: z.array(schema).min(1), with: z.string().optional() }),
    z.strictObject({ between: z.tuple([z.int(), z.int()]) }),
  ]) as unknown as typeof schema;

/** A partial configuration, keyed by Kafka's setting names. */
function configSchema(settings: SettingSchemas, wrap: Wrap) {
  const shape: { [key: string]: z.ZodType } = {};
  for (const [key, schema] of Object.entries(settings)) shape[key] = wrap(schema).optional();
  return z.strictObject(shape);
}

/** The library checks these values. */
function librarySchemas(names: readonly string[]): SettingSchemas {
  const schema = z
    .union([z.string(), z.number(), z.boolean()])
    .describe("A setting of the real library, which is accepted only with `clients`");
  return Object.fromEntries(names.map((name) => [name, schema]));
}

/** One record of an explicit schedule: `{ at: 2.5s, to: orders-0, key: k1 }`. */
const sendSchema = z.strictObject({
  at: durationSchema().describe("The time from the start of the load until the record is sent"),
  to: z
    .string()
    .regex(/^[A-Za-z0-9._-]+-\d+$/, "expected a partition such as orders-0")
    .describe("The partition that gets the record, such as `orders-0`"),
  key: z.string().optional().describe("The record's key"),
});

/** YAML reads 4.4 as a number. */
const releaseName = z
  .union([z.string(), z.number()])
  .transform(String)
  .pipe(z.string().regex(/^\d+(\.\d+)*$/, "expected a Kafka release such as 4.4"));

const GUARANTEES = ["exactly_once_v2", "at_least_once"] as const;

function streamsConfig(wrap: Wrap) {
  const settings = { ...PRODUCER_SETTINGS, ...CONSUMER_SETTINGS };
  const keys = [...FOR_CONSUMERS, ...FOR_PRODUCERS];
  const passedOn = Object.fromEntries(
    keys.map((key) => [key, wrap(settings[key] as z.ZodType<number>).optional()]),
  ) as { [K in (typeof keys)[number]]: z.ZodOptional<z.ZodType<number>> };
  return z.strictObject({
    ...passedOn,
    "processing.guarantee": wrap(z.enum(GUARANTEES))
      .default("exactly_once_v2")
      .describe(
        "Whether results and offsets are committed in one transaction. Unlike in Kafka Streams, that is the default",
      ),
    "commit.interval.ms": wrap(z.int().min(0))
      .optional()
      .describe(
        "How often a member commits. The default is 100 with `exactly_once_v2`, and 30000 with `at_least_once`",
      ),
    "producer.batch.size": wrap(z.int().min(0))
      .optional()
      .describe("The `batch.size` of the producers that write the results"),
  });
}

/** `acks` is written 0, 1, -1 or all. */
const acksSchema = z
  .union([z.literal("all"), z.literal(-1), z.literal(0), z.literal(1), z.enum(["-1", "0", "1"])])
  .transform((acks) => (String(acks) === "-1" ? "all" : String(acks)));

const PRODUCER_SETTINGS = {
  ...settingSchemas(PRODUCER_DEFAULTS, CLIENT_RANGES),
  ...librarySchemas(LIBRARY_SETTINGS.producer),
};
const CONSUMER_SETTINGS = {
  ...settingSchemas(CONSUMER_DEFAULTS, CLIENT_RANGES),
  ...librarySchemas(LIBRARY_SETTINGS.consumer),
};
export const ENSEMBLE_MAX = 7;
const ZOOKEEPER_SETTINGS = settingSchemas(ZOOKEEPER_DEFAULTS, ZOOKEEPER_RANGES);

function build(wrap: Wrap, forFile: boolean) {
  const producerConfig = configSchema(PRODUCER_SETTINGS, wrap).extend({
    acks: wrap(
      forFile ? z.union([z.enum(["all", "0", "1", "-1"]), z.int()]) : acksSchema,
    ).optional(),
  } as { [key: string]: z.ZodType });
  return z
    .strictObject({
      name: z
        .string()
        .regex(/^[a-z0-9][a-z0-9-]*$/, "expected lowercase words joined by hyphens")
        .default(UNNAMED)
        .describe(
          "The scenario's name, which results show. It consists of lowercase letters, digits and hyphens. A file that has none is named after itself",
        ),
      description: z
        .string()
        .min(1)
        .default("It has no description.")
        .describe("What the scenario shows, in one or two sentences"),
      ...generationFields(wrap),
      fit: z
        .enum(["real"])
        .optional()
        .describe(
          "Keeps the trial within what real Kafka can run, which `--real` implies. Focused trials are then short, and KRaft's voters are static unless the scenario asks for dynamic ones",
        ),
      timeouts: wrap(z.enum(TIMEOUT_NAMES))
        .default("default")
        .describe(
          "A consistent set of timeouts. `default` is Kafka's own, while `medium` and `fast` are shorter in the same proportions, so that more happens in a short trial. Your own settings take precedence",
        ),
      scaleTcp: wrap(z.boolean())
        .optional()
        .describe(
          "Shortens TCP's retransmission timers in proportion to `timeouts`. Without it, they keep Linux's lengths, so a little packet loss can end a shortened session",
        ),
      scaleReconnects: wrap(z.boolean())
        .optional()
        .describe(
          "Shortens the pause before a ZooKeeper client of the model reconnects, in proportion to `timeouts`. Without it, the pause takes up to a second, so the failure of one server can end a shortened session",
        ),
      phase: wrap(z.number().min(0).lt(1))
        .optional()
        .describe(
          "Where the load starts within the cluster's heartbeats and periodic tasks, from 0 to below 1. At 0, the cluster has just booted. By default the seed decides, so set it only to keep one timing under every seed",
        ),
      mode: wrap(z.enum(CONTROL_PLANES))
        .optional()
        .describe(
          "Whether the cluster uses KRaft or ZooKeeper, like `--mode`. By default, this follows from `cluster` and the release",
        ),
      kafka: z
        .union([
          wrap(releaseName),
          z.strictObject({
            version: releaseName.describe("The release that the upgraded cluster runs"),
            from: releaseName.describe(
              "The release that formatted the cluster, whose feature levels it keeps",
            ),
          }),
        ])
        .optional()
        .describe(
          "The Kafka release whose behavior and defaults apply, such as 4.4, like `--kafka`. The default is 3.9. For a cluster that was upgraded, write `{ version: 4.4, from: 3.9 }`",
        ),
      clients: clientsSchema(forFile),
      duration: wrap(durationSchema())
        .default(DEFAULT_DURATION)
        .describe(
          "How long the load and the faults run. After that, all faults end and the cluster recovers. Without this field, the load goes on until [your faults and actions have ended](procedures.md#the-length-of-the-load)",
        ),
      load: wrap(z.number().positive().max(100))
        .optional()
        .describe(
          "Multiplies the rates of the producers, transfers and ZooKeeper clients. A value such as 0.2 makes a trial cheaper without changing its faults",
        ),
      ...endingFields(wrap),
      cluster: z
        .strictObject({
          zookeeper: wrap(z.int().min(0).max(ENSEMBLE_MAX))
            .default(3)
            .describe("The number of ZooKeeper servers, which are named `zk1`, `zk2` and so on"),
          controllers: wrap(z.int().min(1).max(7))
            .optional()
            .describe(
              "The number of KRaft controllers, which replace ZooKeeper. They are named `ctl1`, `ctl2` and so on",
            ),
          voters: wrap(z.int().min(1).max(7))
            .optional()
            .describe(
              "How many of the KRaft controllers are voters at the start. By default, all of them are",
            ),
          combined: wrap(z.boolean())
            .optional()
            .describe(
              "Runs the KRaft controllers in the same processes as the first brokers, like `process.roles=broker,controller`",
            ),
          brokers: wrap(z.int().min(0).max(300))
            .default(DEFAULT_BROKERS)
            .describe(
              "The number of brokers. By default they get consecutive IDs, and the broker with ID 1 is named `b1`. With 0, [ZooKeeper runs alone](zookeeper.md)",
            ),
          firstBroker: z
            .int()
            .min(0)
            .max(1_000_000)
            .optional()
            .describe("The ID of the first broker. The default is 1"),
          brokerIds: BROKER_IDS,
          racks: z
            .array(z.string())
            .optional()
            .describe(
              "The names of the racks, which are assigned to the brokers round-robin. Faults can target a rack as `rack(a)`. The default is each broker's zone, and `[]` gives the brokers no racks",
            ),
          config: configSchema(BROKER_SETTINGS, wrap)
            .default({})
            .describe("The settings of all brokers, under Kafka's names"),
          brokerConfig: z
            .record(z.string().regex(/^\d+$/), configSchema(BROKER_SETTINGS, wrap))
            .default({})
            .describe(
              "Settings of individual brokers, which override `config`. Each key is a broker's ID, and its value is a map of settings",
            ),
          zookeeperConfig: configSchema(ZOOKEEPER_SETTINGS, wrap)
            .default({})
            .describe("The settings of the ZooKeeper servers"),
          ...REAL_CLUSTER_FIELDS,
          atomicZooKeeperFiles: atomicFilesSchema,
          ephemeral: ephemeralSchema,
        })
        .prefault({})
        .describe("The servers: the brokers, and either ZooKeeper or KRaft controllers"),
      zones: zonesSchema(),
      capacity: capacitySchema,
      topics: z
        .array(
          z.strictObject({
            name: topicName.describe("The topic's name, which must be legal in Kafka"),
            partitions: wrap(z.int().min(1).max(10_000))
              .default(1)
              .describe("The number of partitions"),
            replicationFactor: wrap(z.int().min(1))
              .default(3)
              .describe("The number of replicas of each partition"),
            replicas: REPLICAS,
            size: sizeSchema(wrap),
            config: configSchema(TOPIC_SETTINGS, wrap)
              .default({})
              .describe("The topic's settings, under Kafka's names"),
            ...REAL_TOPIC_FIELDS,
          }),
        )
        .describe("The topics that are created before the load starts"),
      producers: z
        .array(
          z.strictObject({
            count: wrap(z.int().min(1).max(100))
              .default(1)
              .describe("The number of producers with these fields"),
            topics: z
              .array(z.string())
              .optional()
              .describe("The topics that they write to. The default is all topics"),
            rate: wrap(z.number().positive().max(100_000))
              .default(50)
              .describe("How many records each producer sends per second"),
            start: wrap(durationSchema())
              .optional()
              .describe("How long the producers wait before they start to send at this rate"),
            keys: wrap(z.int().min(0))
              .default(10)
              .describe(
                "The number of distinct keys. With 0, records have no key. With `throughput`, the default reaches every partition",
              ),
            partitioner: wrap(z.enum(PARTITIONERS))
              .optional()
              .describe(
                "Lets the client choose each record's partition, with Kafka's default partitioner or its `RoundRobinPartitioner`. Otherwise the workload chooses, by the key's hash or in turn. It does not apply to `sends`",
              ),
            maxOpen: wrap(z.int().min(1).max(ANY_NUMBER_OPEN))
              .default(ANY_NUMBER_OPEN)
              .describe(
                "The most sends that a producer has in flight. While it has that many, it skips the records that are due. No trial reaches the default, so only Kafka's own limits stop a producer",
              ),
            ...producerByteFields(wrap),
            key: z
              .string()
              .optional()
              .describe(
                "A template for the key, which replaces `k0`, `k1` and so on. It takes the same placeholders as the body of an HTTP request",
              ),
            value: z
              .union([z.string(), z.record(z.string(), z.unknown())])
              .refine((value) => /\{\{\s*(id|uuid|integer)\s*\}\}/.test(JSON.stringify(value)), {
                error:
                  "expected {{id}}, {{uuid}} or {{integer}} in it, because the checks tell records apart by their values",
              })
              .optional()
              .describe(
                "A template for the value, either a string or data to send as JSON. It must contain `{{id}}`, `{{uuid}}` or `{{integer}}`, because the checks tell records apart by their values",
              ),
            ...recordSchemaFields(),
            headers: z
              .record(z.string(), z.string())
              .optional()
              .describe("A template for each of the record's headers, by name"),
            sends: z
              .array(sendSchema)
              .optional()
              .describe("An explicit list of records to send, which replaces `rate` and `keys`"),
            config: producerConfig
              .default({})
              .describe("The producers' settings, under Kafka's names"),
          }),
        )
        .default([])
        .describe(
          "The built-in producers, which write records at a steady rate. They are named `p1`, `p2` and so on. For transactions, use `transfers` or `streams` instead",
        ),
      transfers: z
        .strictObject({
          count: wrap(z.int().min(0).max(100))
            .default(2)
            .describe(
              "The number of clients that make transfers. Their names and transactional IDs are `t1`, `t2` and so on",
            ),
          topic: wrap(z.string())
            .optional()
            .describe("The topic that holds the accounts. The default is the first topic"),
          accounts: wrap(z.int().min(2).max(10_000)).default(10).describe("The number of accounts"),
          rate: wrap(z.number().positive().max(1_000))
            .default(10)
            .describe("How many transfers each client makes per second, one after another"),
          aborts: wrap(z.int().min(0).max(100))
            .default(10)
            .describe("The percentage of transfers that are aborted on purpose"),
          config: producerConfig
            .default({})
            .describe("The producers' settings, under Kafka's names"),
        })
        .optional()
        .describe(
          "A workload that moves money between accounts. Each transfer is two records in one transaction, so the total must never change",
        ),
      streams: z
        .strictObject({
          count: wrap(z.int().min(0).max(100))
            .default(2)
            .describe(
              "The number of members in the application's group, which are named `s1`, `s2` and so on",
            ),
          from: z.string().describe("The input topic"),
          to: z.string().describe("The output topic, which gets one result per input record"),
          window: wrap(durationSchema())
            .optional()
            .describe("If set, the results are counts per key in windows of this length"),
          grace: wrap(durationSchema())
            .default("0ms")
            .describe("How long after its end a window accepts late records"),
          protocol: wrap(z.enum(["classic", "consumer"]))
            .optional()
            .describe(
              "The members' group protocol. The default is `classic`, and `consumer` is that of KIP-848, which needs Kafka 4",
            ),
          config: streamsConfig(wrap)
            .prefault({})
            .describe("The application's settings, under the names of Kafka Streams"),
        })
        .optional()
        .describe(
          "A workload that reads one topic and writes results to another, like Kafka Streams",
        ),
      consumers: z
        .array(
          z.strictObject({
            count: wrap(z.int().min(0).max(100))
              .default(1)
              .describe("The number of consumers with these fields"),
            topics: z
              .array(z.string())
              .optional()
              .describe("The topics that they read. The default is all topics"),
            behind: behindSchema(wrap),
            reassignEvery: wrap(durationSchema())
              .optional()
              .describe(
                "How often a consumer switches to a random subset of the partitions. It is not allowed with a `group`",
              ),
            group: z
              .string()
              .min(1)
              .optional()
              .describe(
                "The `group.id` of the consumer group in which these consumers share partitions. Entries of the same group can differ in all other fields. The default is the `group.id` in `config`",
              ),
            assign: wrap(z.boolean())
              .optional()
              .describe(
                "Makes consumers with a `group.id` in `config` call `assign()` instead of `subscribe()`. They then commit offsets for that group without joining it",
              ),
            static: wrap(z.boolean())
              .default(false)
              .describe(
                "Gives each member its name as `group.instance.id`, so that a quick restart causes no rebalance",
              ),
            protocol: wrap(z.enum(GROUP_PROTOCOLS))
              .optional()
              .describe(
                "The group protocol. The default is `classic`, and `consumer` is that of KIP-848. With `mixed`, the first member uses the classic protocol and the others the new one",
              ),
            assignor: wrap(z.enum(STRATEGY_NAMES))
              .optional()
              .describe(
                "The partition assignor. Kafka's default is `range`, as long as all members support it",
              ),
            subscribe: wrap(z.enum(SUBSCRIPTIONS))
              .optional()
              .describe(
                "Whether members subscribe to the topics' names, which is the default, or to a regular expression that matches the same topics. The client matches a `pattern`. The coordinator matches a `regex`, except for a member on the classic protocol",
              ),
            resubscribeEvery: wrap(durationSchema())
              .optional()
              .describe(
                "How often a member subscribes to a random subset of its topics. It returns to all of them when the load stops",
              ),
            migrates: wrap(z.boolean())
              .optional()
              .describe(
                "Makes a member on the consumer protocol switch to the classic one when it restarts, and back at the next restart",
              ),
            seeks: wrap(z.boolean())
              .optional()
              .describe(
                "Makes a member seek to the committed offsets in its rebalance listener, and to the beginning of a partition for which `poll()` reports no valid position",
              ),
            commit: wrap(z.enum(COMMIT_POLICIES))
              .default("auto")
              .describe(
                "When a member commits its offsets. `auto` leaves that to the client. `after` and `before` commit after or before processing the records of a poll, and `async` commits after processing without waiting for the response",
              ),
            processing: wrap(durationSchema())
              .default("0ms")
              .describe("How long a member takes to process one record"),
            pollTimeout: wrap(durationSchema())
              .default("500ms")
              .describe("How long one call of `poll()` waits for records"),
            config: configSchema(CONSUMER_SETTINGS, wrap)
              .default({})
              .describe("The consumers' settings, under Kafka's names"),
          }),
        )
        .default([])
        .describe(
          "The built-in consumers, with or without a group. They are named `c1`, `c2` and so on",
        ),
      zookeeperClients: zooKeeperClientsSchema(wrap),
      apps: appsSchema(wrap),
      services: servicesSchema(),
      http: httpSchema(wrap),
      checks: checksSchema(),
      effects: effectsSchema(),
      compare: compareSchema(),
      hostView: hostViewSchema(),
      notCovered: z
        .array(z.string().min(1))
        .optional()
        .describe("The parts of a project that the trial leaves out. Every result names them"),
      leftOut: z
        .array(z.string().min(1))
        .optional()
        .describe(
          "The applications that you listed, but that inference had to leave out. No trial passes while there is any",
        ),
      missing: z
        .array(z.string().min(1))
        .optional()
        .describe(
          "What the applications need and the trial lacks. Until this is removed, the trial is inconclusive",
        ),
      faults: z
        .array(faultFileSchema)
        .default([])
        .describe(
          "The faults to inject. Each has a kind with its target, as in `kill: b1`, a time `at` from the start of the load, and a duration `for`. `trial list faults` shows the kinds, and `trial explain target` the targets",
        ),
      steps: stepsSchema.optional(),
      stepCheck: stepCheckSchema.optional(),
      stepStates: stepStatesSchema.optional(),
      quorumSteps: quorumStepsSchema.optional(),
      admin: z
        .array(adminSchema)
        .default([])
        .describe(
          "What an operator does during the trial. Each entry has `at`, exactly one operation such as `reassign`, and the fields of that operation",
        ),
      maintenance: maintenanceSchema(wrap)
        .optional()
        .describe(
          "Generates administrative operations from the seed, including graceful broker restarts",
        ),
      rollout: rolloutSchema.optional(),
      nemesis: nemesisSchema(wrap),
      owed: owedSchema.optional(),
      failOn: failOnSchema,
      expect: expectSchema(),
    })
    .describe("A kafka-trial scenario");
}

export const scenarioSchema = build(plain, false);
export type ScenarioInput = z.input<typeof scenarioSchema>;
export type ParsedScenario = z.output<typeof scenarioSchema>;

/**
 * Builds the JSON Schema for scenario files, for completion and validation in editors.
 *
 * @returns A draft 2020-12 schema that also accepts `{ pick }` and `{ between }` values.
 */
export function scenarioJsonSchema(): unknown {
  const schema = z.toJSONSchema(build(drawable, true), {
    io: "input",
    unrepresentable: "any",
    // Drop the implicit integer bounds, because files may use Kafka's 9223372036854775807.
    override: ({ jsonSchema }) => {
      if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum;
      if (jsonSchema.minimum === Number.MIN_SAFE_INTEGER) delete jsonSchema.minimum;
    },
  });
  // Faults and admin operations have separate schemas, so add the random-choice forms to them here.
  const { faults, admin } = schema.properties as { [field: string]: { items: JsonSchema } };
  for (const { items } of [faults, admin] as { items: JsonSchema }[]) {
    for (const one of items.anyOf ?? [items]) openFields(one);
  }
  return schema;
}

interface JsonSchema {
  readonly description?: string;
  readonly anyOf?: readonly JsonSchema[];
  readonly properties?: { [field: string]: JsonSchema };
  readonly required?: readonly string[];
}

function openFields({ properties = {} }: JsonSchema): void {
  const [, ...forms] =
    (z.toJSONSchema(drawable(z.any()), { io: "input" }) as JsonSchema).anyOf ?? [];
  for (const [field, { description = "", ...value }] of Object.entries(properties)) {
    properties[field] = { description, anyOf: [value, ...forms] };
  }
}
