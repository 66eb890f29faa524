/** Probes of the requests that change and describe the settings of topics and brokers. */
import {
  BROKER_RESOURCE,
  CONFIG_APPEND,
  CONFIG_DELETE,
  CONFIG_SET,
  CONFIG_SUBTRACT,
  TOPIC_RESOURCE,
} from "../../protocol/constants.ts";
import type { AlterableResource } from "../../protocol/messages/admin.ts";
import type { Flow } from "../../sim/index.ts";
import { supports } from "../older-releases.ts";
import { type Expected, NO_SUCH_NODE, NO_SUCH_TOPIC, type Prober } from "./prober.ts";

type Resource = Omit<AlterableResource, "configs">;
const OPERATIONS = {
  set: CONFIG_SET,
  delete: CONFIG_DELETE,
  append: CONFIG_APPEND,
  subtract: CONFIG_SUBTRACT,
};
type Change = readonly [keyof typeof OPERATIONS, name: string, value: string | null, Expected];

const THROTTLED = "leader.replication.throttled.replicas";
/** A topic inherits this setting, which has no effect on a trial while it is years long. */
const INHERITED = "log.cleaner.max.compaction.lag.ms";
const YEARS = "999000000000";

const OF_TOPIC: readonly Change[] = [
  ["set", "no.such.setting", "1", "INVALID_CONFIG"],
  ["set", "unclean.leader.election.enable", "maybe", "INVALID_CONFIG"],
  ["set", "retention.ms", "soon", "INVALID_CONFIG"],
  ["set", "retention.ms", null, "INVALID_REQUEST"],
  ["set", "min.insync.replicas", "0", "INVALID_CONFIG"],
  ["set", "min.cleanable.dirty.ratio", "1.5", "INVALID_CONFIG"],
  ["set", THROTTLED, "all", "INVALID_CONFIG"],
  ["append", "retention.ms", "1", "INVALID_CONFIG"],
  ["subtract", "retention.ms", "1", "INVALID_CONFIG"],
  ["append", "cleanup.policy", "archive", "INVALID_CONFIG"],
  ["delete", "retention.ms", null, "NONE"],
  ["append", THROTTLED, "0:1,0:2", "NONE"],
  ["subtract", THROTTLED, "0:1", "NONE"],
];

const OF_BROKERS: readonly Change[] = [
  ["set", "broker.rack", "z", "INVALID_REQUEST"],
  ["set", "replica.lag.time.max.ms", "60000", "INVALID_REQUEST"],
  ["set", "log.retention.ms", "soon", "INVALID_REQUEST"],
  ["append", "log.retention.ms", "1", ["INVALID_CONFIG", "INVALID_REQUEST"]],
  ["set", "log.index.interval.bytes", "4096", "NONE"],
  ["set", INHERITED, YEARS, "NONE"],
];

/** Eligible leader replicas restrict how `min.insync.replicas` can change. */
const DRY_RUNS: readonly Change[] = [
  ["set", INHERITED, `${YEARS}0`, "NONE"],
  ["append", "log.cleanup.policy", "compact", "NONE"],
  ["set", "min.insync.replicas", "1", ["NONE", "INVALID_CONFIG"]],
  ["delete", "min.insync.replicas", null, ["NONE", "INVALID_CONFIG"]],
];

const topicNamed = (resourceName: string): Resource => ({
  resourceType: TOPIC_RESOURCE,
  resourceName,
});
const brokerNamed = (resourceName: string): Resource => ({
  resourceType: BROKER_RESOURCE,
  resourceName,
});

export function* probeSettings(prober: Prober): Flow<void> {
  const topic = topicNamed(prober.topic);
  for (const change of OF_TOPIC) yield* alter(prober, topic, change);
  for (const [resource, expected] of [
    [topicNamed(NO_SUCH_TOPIC), "UNKNOWN_TOPIC_OR_PARTITION"],
    [brokerNamed(`${NO_SUCH_NODE}`), "INVALID_REQUEST"],
    [brokerNamed("first"), "INVALID_REQUEST"],
    [{ resourceType: 0, resourceName: "unknown" }, "INVALID_REQUEST"],
  ] as const) {
    yield* alter(prober, resource, ["set", "compression.type", "producer", expected]);
    const resources = [{ ...resource, configurationKeys: null }];
    const { results } = yield* prober.send(prober.broker, "DescribeConfigs", { resources });
    prober.expectError(`DescribeConfigs for "${resource.resourceName}"`, results[0], expected);
  }
  // The empty name stands for all brokers.
  const brokers = brokerNamed(prober.context.random.pick(["", `${prober.broker}`]));
  const before = yield* read(prober, brokers, INHERITED);
  for (const change of OF_BROKERS) yield* alter(prober, brokers, change);
  for (const change of DRY_RUNS) yield* alter(prober, brokers, change, true);
  // The broker may not have applied the changes yet.
  const after = yield* read(prober, brokers, INHERITED);
  if (before !== YEARS) prober.expectValue(`reading ${INHERITED}`, after, YEARS, before);
  const list = yield* read(prober, topic, THROTTLED);
  // If the append ran twice, 0:1 has been added again.
  if (list) prober.expectValue(`reading ${THROTTLED}`, list, "0:2", "0:1,0:2", "0:2,0:1");
  yield* alter(prober, brokers, ["delete", INHERITED, null, "NONE"]);
}

function* alter(
  prober: Prober,
  resource: Resource,
  [operation, name, value, expected]: Change,
  validateOnly = false,
): Flow<void> {
  const configs = [{ name, configOperation: OPERATIONS[operation], value }];
  const body = { resources: [{ ...resource, configs }], validateOnly };
  const { responses } = yield* prober.send(prober.broker, "IncrementalAlterConfigs", body);
  const request = `IncrementalAlterConfigs for "${resource.resourceName}" (${operation} ${name}=${value})`;
  const hasOlderCode = expected === "INVALID_CONFIG" && !supports(prober.release, expected);
  prober.expectError(
    request,
    responses[0],
    hasOlderCode ? [expected, "INVALID_REQUEST"] : expected,
  );
}

function* read(prober: Prober, resource: Resource, name: string): Flow<string | undefined> {
  const resources = [{ ...resource, configurationKeys: [name] }];
  const { results } = yield* prober.send(prober.broker, "DescribeConfigs", { resources });
  return results[0]?.configs[0]?.value;
}
