/** What a situation may know about the cluster and the clients that it is played on. */
import { type BrokerConfig, topicConfig } from "../../model/kafka/config.ts";
import { brokerIds } from "../cluster/broker-ids.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import { brokerConfigs, producerNames, streamNames, stringify, transferNames } from "../facts.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";

export type Topic = Scenario["topics"][number];

export interface Group {
  readonly name: string;
  readonly members: readonly string[];
}

export interface Shape {
  readonly isKRaft: boolean;
  /** True if the trial must also suit real Kafka. */
  readonly isReal: boolean;
  readonly brokerIds: readonly number[];
  /** The number of ZooKeeper servers or controllers. */
  readonly servers: number;
  readonly isCombined: boolean;
  readonly zones: readonly string[];
  /** The settings of the first broker. */
  readonly config: BrokerConfig;
  /** Situations aim at the first one. */
  readonly topics: readonly Topic[];
  readonly isCompacted: boolean;
  readonly producers: readonly string[];
  readonly groups: readonly Group[];
  /** The clients that write in transactions. */
  readonly transactional: readonly string[];
  readonly hasStreams: boolean;
  /** How many times longer a failover takes than with `timeouts: fast`. */
  readonly scale: number;
}

/** Kafka's defaults need 15. A timeout that is far longer was meant never to expire. */
const LARGEST_SCALE = 20;

export function shapeOf(scenario: Scenario, isReal: boolean): Shape {
  const { cluster, topics, producers, streams } = scenario;
  const config = brokerConfigs(scenario)[0] as BrokerConfig;
  const isKRaft = cluster.controllers !== undefined;
  const hasStreams = streams?.config["processing.guarantee"] === "exactly_once_v2";
  const session = isKRaft ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms";
  const ratios = ([session, "replica.lag.time.max.ms"] as const).map(
    (key) => config[key] / Number(TIMEOUTS.fast.broker[key]),
  );
  const policy = topicConfig(config, stringify(topics[0]?.config ?? {}))["cleanup.policy"];
  return {
    isKRaft,
    isReal,
    brokerIds: brokerIds(cluster),
    servers: cluster.controllers ?? cluster.zookeeper,
    isCombined: cluster.combined === true,
    zones: scenario.zones?.names ?? [],
    config,
    topics,
    isCompacted: policy.includes("compact"),
    producers: producers.flatMap((_, i) => producerNames(scenario, i)),
    groups: groupsOf(scenario),
    transactional: hasStreams ? streamNames(scenario) : transferNames(scenario),
    hasStreams,
    scale: Math.min(LARGEST_SCALE, Math.ceil(Math.max(1, ...ratios))),
  };
}

function groupsOf({ consumers }: Scenario): Group[] {
  const ofEach = consumers.flatMap(({ count, group }) => Array<typeof group>(count).fill(group));
  return [...new Set(ofEach.filter((name) => name !== undefined))].map((name) => ({
    name,
    members: ofEach.flatMap((group, i) => (group === name ? `c${i + 1}` : [])),
  }));
}
