/** What a cause is made of. This file also exports the vocabulary that most causes need. */

import type { TRANSACTIONS_TOPIC as TransactionsTopic } from "../../model/protocol/internal-topics.ts";
import type { EffectsOf } from "../../observe/declared-effects.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import type { Description } from "../waivers/description.ts";
import {
  type Extent,
  topicCreatedAt,
  type Waiver,
  type WaiverRegistry,
} from "../waivers/registry.ts";
import type { ConfiguredLimits } from "./shared/limits.ts";

export { identityOf, type RecordBatch } from "../../protocol/records.ts";
export {
  formatTime as time,
  MILLISECOND,
  type Micros,
  type ObservationOf,
  type Observers,
  SECOND,
} from "../../sim/index.ts";
export { getOrCreate, mapIn } from "../../util/maps.ts";
export { Signal } from "../../util/signal.ts";
export * from "../bugs/entry.ts";
export type { CheckName } from "../catalogue.ts";
export type { Subject } from "../finding.ts";
export type { ClusterFacts, ProducerFacts } from "../invariants/facts.ts";
export {
  isIn,
  onTransactionChanged,
  onTransactionsLoaded,
} from "../invariants/groups/coordinator-terms.ts";
export { type Loss, lostValue } from "../invariants/replication/committed-log.ts";
export type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
export * from "../invariants/shadow/partition-shadow.ts";
export { endOf } from "../invariants/shadow/replica-log.ts";
export { openBatches } from "../invariants/transactions/hanging-transactions.ts";
export { commits, nextMarker, transactionOf } from "../invariants/transactions/transactions.ts";
export { byRecord, bytesOf, quoted } from "../record-text.ts";
export * from "../waivers/groups-of-checks.ts";
export * from "../waivers/registry.ts";

/** What a shared tracker is constructed with. */
export interface Context {
  readonly observers: Observers;
  /** Read a fact when an event happens, because the release and the features can change. */
  readonly facts: ClusterFacts & ConfiguredLimits;
  readonly shadow: KafkaShadow;
  readonly registry: WaiverRegistry;
  readonly effectsOf: EffectsOf;
  /** Returns the trial's one instance of a tracker. Call it before subscribing, so that it hears first. */
  use<Tracker>(tracker: new (context: Context) => Tracker): Tracker;
}

export type Waive = (extent: Extent) => Waiver;

/** What a cause's watcher is called with. */
export interface Watch extends Context, Pick<Description, "waives"> {
  /** Opens a waiver for this cause. */
  readonly waive: Waive;
}

export interface Cause<Name extends string = string> extends Description {
  readonly name: Name;
  /** Subscribes to the events that open and close the cause's waivers. It is called once per trial. */
  watch?(context: Watch): void;
}

export function defineCause<const Name extends string>(cause: Cause<Name>): Cause<Name> {
  return cause;
}

export interface OfReplica {
  readonly broker: number;
  readonly topic: string;
  readonly partition: number;
}

export const TRANSACTIONS_TOPIC: typeof TransactionsTopic = "__transaction_state";

/** What a stalled controller held up still needs an election and a broker session to recover. */
export function recoveryTime({ patience }: ClusterFacts): Micros {
  return patience.election + patience.session;
}

type ByPartition<State> = (partition: PartitionShadow, at: Micros) => State;

/** Keeps one state for each partition, and creates it again if the topic has been recreated. */
export function perIncarnation<State>(create: ByPartition<State>): ByPartition<State> {
  const states = new Map<PartitionShadow, { readonly at: Micros; readonly state: State }>();
  return (partition, at) => {
    const known = states.get(partition);
    if (known !== undefined && known.at >= topicCreatedAt(partition, at)) return known.state;
    const state = create(partition, at);
    states.set(partition, { at, state });
    return state;
  };
}
