/** The dependencies that the parts of a replica manager share. */
import type { ProcessContext } from "../../../sim/index.ts";
import type { BrokerConfig } from "../config.ts";
import type { BrokerChannel, IsrChanger, MetadataView, TopicConfigs } from "../contracts.ts";
import type { LogManager } from "../log/log-manager.ts";
import type { ReplicaDecisions } from "./decisions.ts";

export interface ReplicaManagerOptions {
  readonly context: ProcessContext;
  readonly brokerId: number;
  readonly config: BrokerConfig;
  readonly logs: LogManager;
  readonly metadata: MetadataView;
  readonly topicConfigs: TopicConfigs;
  readonly isrChanger: IsrChanger;
  /** A new channel for one fetcher; the fetcher closes it. */
  readonly channelTo: (brokerId: number) => BrokerChannel;
  /** The broker's own epoch; -1 until it is registered. */
  readonly brokerEpoch: () => number;
  readonly decisions: ReplicaDecisions;
}
