/** The input of a search: a partition's settings, its producer, and perhaps a variant. */

import type { ProducerConfig } from "../../../model/clients/config.ts";
import type { BrokerConfig, TopicConfig } from "../../../model/kafka/config.ts";
import { stallTime } from "../../../scenario/steps/steps.ts";
import type { Micros } from "../../../sim/index.ts";
import type { LocatedVariant } from "../../../trial/variant/variant.ts";
import type { Premise } from "./premise.ts";

export interface Claim {
  readonly isKRaft: boolean;
  readonly topic: string;
  /** The IDs of the initial replicas, from 1 on, with the preferred leader first. */
  readonly replicas: readonly number[];
  /** The rack of each of `replicas`, or null. */
  readonly racks: readonly (string | null)[];
  readonly broker: BrokerConfig;
  readonly topicConfig: TopicConfig;
  /** With its conflicts resolved, as a producer does when it starts. */
  readonly producer: ProducerConfig;
  readonly variant: LocatedVariant | null;
  readonly premise: Premise;
  /** True for the search in which writes time out, which has steps of its own. */
  readonly hasTimeouts: boolean;
  /** True if a preferred election needs no fault. */
  readonly rebalances: boolean;
  /** True for the search that takes those elections with any number of faults. */
  readonly hasAllRebalances?: boolean;
}

/** The one value of the clock. A follower that last caught up before a stall has lagged for this long. */
export function nowOf({ broker }: Claim): Micros {
  return stallTime(broker) + 1;
}

/** Kafka never depends on the order of an ISR, so it is sorted unless a variant elects the leaders. */
export function isrInOrder({ variant }: Claim, isr: readonly number[]): readonly number[] {
  return variant?.variant.electLeader === undefined ? isr.toSorted((a, b) => a - b) : isr;
}
