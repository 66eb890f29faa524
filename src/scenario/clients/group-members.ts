/** Validates consumer group fields beyond what the schema can express. */
import { type BrokerConfig, brokerConfig } from "../../model/kafka/config.ts";
import { assignorNames } from "../../model/kafka/coordinator/consumer/assignors.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import { sessionOutOfBounds } from "../validation/misconfigurations.ts";
import { CLASSIC_ONLY } from "./group-protocol.ts";

export interface FieldProblem {
  readonly field: string;
  readonly message: string;
}

type Consumer = Scenario["consumers"][number];

/** Returns the problem with a `consumers:` entry, or null. */
export function impossibleMember(consumer: Consumer, scenario: Scenario): FieldProblem | null {
  const { group, reassignEvery, assign } = consumer;
  if (group === undefined) return withoutGroup(consumer);
  if (reassignEvery !== undefined || assign) {
    return {
      field: assign ? "assign" : "reassignEvery",
      message: "cannot be used with a group, which assigns partitions itself",
    };
  }
  const { brokers } = scenario.cluster;
  const factor = configOf(scenario)["offsets.topic.replication.factor"];
  if (factor > brokers) {
    const message =
      `a group needs ${factor} brokers (offsets.topic.replication.factor), but there are ${brokers}:` +
      " lower it in cluster.config";
    return { field: "group", message };
  }
  if (consumer.config["group.protocol"] === "consumer") return protocolConflict(consumer, scenario);
  if (consumer.migrates) return { field: "migrates", message: "needs group.protocol=consumer" };
  if (consumer.config["group.remote.assignor"]) {
    return { field: "config", message: "group.remote.assignor needs group.protocol=consumer" };
  }
  return sessionConflict(consumer, scenario);
}

/** Checks what Kafka's consumer or coordinator would reject with the consumer protocol. */
function protocolConflict({ config, assignor }: Consumer, scenario: Scenario): FieldProblem | null {
  const broker = configOf(scenario);
  const wrong = (message: string) => ({ field: "config", message });
  if (broker["group.version"] < 1) {
    const remedy = broker["feature.coordinatorRuntime"]
      ? "group.version=1, which an upgraded cluster has to enable"
      : "Kafka 4.0 or later: add --kafka 4.4, or kafka: 4.4 to the scenario";
    return wrong(`group.protocol=consumer needs ${remedy}`);
  }
  const key = CLASSIC_ONLY.find((one) => one in config) ?? (assignor && "assignor");
  if (key !== undefined) {
    const instead = key.endsWith(".ms")
      ? `the broker's group.consumer.${key}`
      : "group.remote.assignor";
    return wrong(`${key} cannot be set with group.protocol=consumer: use ${instead}`);
  }
  const offered = assignorNames(broker["group.consumer.assignors"]);
  const wanted = config["group.remote.assignor"];
  if (!wanted || offered.includes(String(wanted))) return null;
  return wrong(
    `group.remote.assignor is ${wanted}; the coordinator offers ${offered.join(" and ")}`,
  );
}

function withoutGroup({
  static: isStatic,
  assignor,
  subscribe,
  resubscribeEvery,
  migrates,
  seeks,
  commit,
  processing,
}: Consumer): FieldProblem | null {
  const given = {
    static: isStatic,
    assignor,
    subscribe,
    resubscribeEvery,
    migrates,
    seeks,
    commit: commit !== "auto",
    processing: processing !== "0ms",
  };
  const field = Object.entries(given).find(([, set]) => set !== undefined && set !== false)?.[0];
  return field === undefined
    ? null
    : { field, message: 'applies only to group members: add "group"' };
}

function configOf({ timeouts, cluster }: Scenario): BrokerConfig {
  return brokerConfig({ ...TIMEOUTS[timeouts].broker, ...cluster.config } as Partial<BrokerConfig>);
}

/** Checks the timeouts that the coordinator or the consumer itself would reject [GRP-30]. */
function sessionConflict({ config }: Consumer, scenario: Scenario): FieldProblem | null {
  const own = { ...TIMEOUTS[scenario.timeouts].consumer, ...config } as { [key: string]: number };
  const session = own["session.timeout.ms"] ?? 45_000;
  const heartbeat = own["heartbeat.interval.ms"] ?? 3_000;
  if (heartbeat >= session) {
    const message = `heartbeat.interval.ms (${heartbeat}) must be below session.timeout.ms (${session})`;
    return { field: "config", message };
  }
  const message = sessionOutOfBounds(session, configOf(scenario));
  return message === null ? null : { field: "config", message };
}
