/** The context of the steps of a partition: the partition, and the messages that are held back. */
import type { ProducerConfig } from "../../model/clients/config.ts";
import { resolveProducerConfig } from "../../model/clients/producer/producer-config.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import type { PartitionView, ReplicaView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { brokersOfSteps } from "../../scenario/steps/steps.ts";
import { MILLISECOND, type Micros, type SimNode } from "../../sim/index.ts";
import type { TrialParts } from "../extension.ts";
import { MessageGate } from "./message-gate.ts";

/** The settings that all producers of a scenario with steps have. */
export function producerConfigOf({ timeouts, producers }: Scenario): ProducerConfig {
  return resolveProducerConfig({
    ...TIMEOUTS[timeouts].producer,
    ...(producers[0]?.config as Partial<ProducerConfig>),
  });
}

export class Stage extends MessageGate {
  readonly parts: TrialParts;
  readonly config: BrokerConfig;
  readonly producerConfig: ProducerConfig;
  readonly isKRaft: boolean;
  readonly topic: string;
  /** The IDs of the brokers that have a replica, or get one in a reassignment. */
  readonly replicas: readonly number[];
  /** A broker that no step touches. With ZooKeeper, it is the controller. */
  readonly spareBroker: number;
  /** The other brokers that no step touches. */
  readonly idleBrokers: readonly number[];

  /** The scenario must have passed `stepComplaints`. */
  constructor(parts: TrialParts) {
    const { cluster, scenario } = parts;
    super(cluster.world);
    this.parts = parts;
    this.config = cluster.config;
    this.producerConfig = producerConfigOf(scenario);
    this.isKRaft = cluster.zooKeepers.length === 0;
    this.topic = scenario.topics[0]?.name ?? "";
    this.replicas = brokersOfSteps(scenario.topics[0]?.replicas?.[0] ?? [], scenario.steps);
    const others = brokerIds(scenario.cluster).filter((id) => !this.replicas.includes(id));
    this.spareBroker = others[0] as number;
    this.idleBrokers = others.slice(1);
  }

  get partition(): PartitionView {
    return this.parts.cluster.view.partition(this.topic, 0);
  }

  /** The brokers that the controller has assigned to the partition now. */
  get assigned(): readonly number[] {
    return this.partition.assignment?.replicas ?? this.replicas;
  }

  replica(broker: number): ReplicaView {
    return this.partition.replica(broker);
  }

  node(broker: number): SimNode {
    return this.world.nodeNamed(brokerName(broker)) as SimNode;
  }

  hasSession(broker: number): boolean {
    return this.parts.cluster.view.liveBrokers.has(broker);
  }

  /** A broker setting in microseconds. */
  time(key: Extract<keyof BrokerConfig, `${string}.ms`>): Micros {
    return this.config[key] * MILLISECOND;
  }
}
