/** The context of all steps: the partition, the waits, and the messages that are held back. */
import type { ProducerConfig } from "../../model/clients/config.ts";
import { resolveProducerConfig } from "../../model/clients/producer/producer-config.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import type { PartitionView, ReplicaView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import {
  ActiveRule,
  type HeldMessage,
  MILLISECOND,
  type Micros,
  type SimNode,
  type World,
} from "../../sim/index.ts";
import type { TrialParts } from "../extension.ts";

/** A part of a step. It yields the time to wait before it continues. */
export type Script<Result = void> = Generator<Micros, Result, void>;

/** Selects messages. A field that is left out matches any. */
export interface Route {
  readonly type?: string;
  readonly from?: SimNode;
  readonly to?: SimNode;
}

/** Enough for a few messages and a flush. */
export const REACTION_TIME: Micros = 50 * MILLISECOND;

const SHORTEST_POLL: Micros = MILLISECOND;
const LONGEST_POLL: Micros = 50 * MILLISECOND;

export class Stage {
  readonly parts: TrialParts;
  readonly world: World;
  readonly config: BrokerConfig;
  readonly producerConfig: ProducerConfig;
  readonly isKRaft: boolean;
  readonly topic: string;
  /** The IDs of the brokers that have a replica. */
  readonly replicas: readonly number[];
  /** A broker that no step touches. With ZooKeeper, it is the controller. */
  readonly spareBroker: number;
  readonly #rules = new Set<ActiveRule>();

  /** The scenario must have passed `stepComplaints`. */
  constructor(parts: TrialParts) {
    const { cluster, scenario } = parts;
    this.parts = parts;
    this.world = cluster.world;
    this.config = cluster.config;
    this.producerConfig = resolveProducerConfig({
      ...TIMEOUTS[scenario.timeouts].producer,
      ...(scenario.producers[0]?.config as Partial<ProducerConfig>),
    });
    this.isKRaft = cluster.zooKeepers.length === 0;
    this.topic = scenario.topics[0]?.name ?? "";
    this.replicas = scenario.topics[0]?.replicas?.[0] ?? [];
    this.spareBroker = this.replicas.length + 1;
  }

  get partition(): PartitionView {
    return this.parts.cluster.view.partition(this.topic, 0);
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

  /** Returns false if the condition does not hold within `limit`. */
  *until(condition: () => boolean, limit: Micros): Script<boolean> {
    const from = this.world.now;
    while (!condition()) {
      const waited = this.world.now - from;
      if (waited >= limit) return false;
      yield Math.min(Math.max(SHORTEST_POLL, Math.floor(waited / 4)), LONGEST_POLL);
    }
    return true;
  }

  /** Holds messages until the returned function is called. Those that wait by then keep waiting. */
  hold({ type, from, to }: Route): () => void {
    const { rules } = this.world.network;
    const rule = new ActiveRule({
      type: type ?? null,
      from: from?.id ?? null,
      to: to?.id ?? null,
      action: { kind: "hold" },
      perMille: 1000,
      times: null,
    });
    rules.push(rule);
    this.#rules.add(rule);
    return () => this.#remove(rule);
  }

  /** Removes every rule, and resets the connections on which messages wait. */
  holdNothing(): void {
    for (const rule of this.#rules) this.#remove(rule);
    this.discard({});
  }

  #remove(rule: ActiveRule): void {
    const { rules } = this.world.network;
    if (this.#rules.delete(rule)) rules.splice(rules.indexOf(rule), 1);
  }

  /** The held messages, oldest first. */
  held({ type, from, to }: Route): HeldMessage[] {
    return [...this.world.network.held].filter(
      (held) =>
        (type === undefined || held.type === type) &&
        (from === undefined || held.from === from.id) &&
        (to === undefined || held.to === to.id),
    );
  }

  /** The newest held message whose sender has not given up on it. */
  pending(route: Route): HeldMessage | undefined {
    return this.held(route).findLast((held) => !held.isAbandoned());
  }

  /** Waits for a pending message. */
  *arrival(route: Route, limit: Micros): Script<HeldMessage | undefined> {
    yield* this.until(() => this.pending(route) !== undefined, limit);
    return this.pending(route);
  }

  discard(route: Route): void {
    for (const held of this.held(route)) held.discard();
  }
}
