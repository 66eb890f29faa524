/** Validates consumer group fields beyond what the schema can express. */
import { type BrokerConfig, brokerConfig } from "../model/kafka/config.ts";
import type { ParsedScenario as Scenario } from "./scenario-schema.ts";
import { TIMEOUTS } from "./timeouts.ts";

export interface Wrong {
  readonly field: string;
  readonly message: string;
}

type Consumer = Scenario["consumers"][number];

/** Returns the problem with a `consumers:` entry, or null. */
export function impossibleMember(consumer: Consumer, scenario: Scenario): Wrong | null {
  const { group, reassignEvery } = consumer;
  if (group === undefined) return withoutGroup(consumer);
  if (reassignEvery !== undefined) {
    return {
      field: "reassignEvery",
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
  return sessionRefusal(consumer, scenario);
}

/** Why a trial cannot judge a client that uses `group.protocol=consumer`, and what to do instead. */
export const NO_CONSUMER_PROTOCOL =
  "uses group.protocol=consumer (KIP-848), which the model does not have. " +
  "Run your application on real Kafka with --real, as in examples/kafka4";

/** Explains why the scenario's consumer groups cannot be simulated, or returns null. */
export function unsupportedGroup({ consumers }: Scenario): string | null {
  const member = consumers.find(
    ({ group, count, config }) =>
      group !== undefined && count > 0 && config["group.protocol"] === "consumer",
  );
  return member === undefined ? null : `group ${member.group} ${NO_CONSUMER_PROTOCOL}`;
}

function withoutGroup({ static: isStatic, assignor, commit, processing }: Consumer): Wrong | null {
  const given = {
    static: isStatic,
    assignor,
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
function sessionRefusal({ config }: Consumer, scenario: Scenario): Wrong | null {
  const own = { ...TIMEOUTS[scenario.timeouts].consumer, ...config } as { [key: string]: number };
  const session = own["session.timeout.ms"] ?? 45_000;
  const heartbeat = own["heartbeat.interval.ms"] ?? 3_000;
  const broker = configOf(scenario);
  const least = broker["group.min.session.timeout.ms"];
  const most = broker["group.max.session.timeout.ms"];
  if (heartbeat >= session) {
    const message = `heartbeat.interval.ms (${heartbeat}) must be below session.timeout.ms (${session})`;
    return { field: "config", message };
  }
  if (session >= least && session <= most) return null;
  const message = `session.timeout.ms is ${session}; the coordinator accepts ${least} to ${most}`;
  return { field: "config", message };
}
