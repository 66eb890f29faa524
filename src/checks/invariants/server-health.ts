/**
 * Tracks which servers are healthy, and since when.
 *
 * A broken or slow link counts against the fault's targets only, so any two other servers can reach
 * each other. Clock faults and delays far below a session timeout are harmless. After a fault ends,
 * a connection may wait as long again for its next retransmission.
 */

import type { DeclaredEffects, EffectsOf } from "../../observe/declared-effects.ts";
import { controllerName } from "../../observe/state/roles.ts";
import {
  type Hindrance,
  type Micros,
  type NodeObservation,
  type ObservationOf,
  SECOND,
} from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { CheckContext } from "./invariant.ts";
import type { KafkaShadow } from "./shadow/kafka-shadow.ts";

/** Repeats the fault injector's type, which the checks' layer may not import. */
type FaultFact = ObservationOf<"FaultStarted" | "FaultEnded">;

/** A trial's `steps` have begun or ceased to hold messages back, which no fault announces. */
export interface MessagesHeld {
  readonly kind: "MessagesHeld";
  readonly isHeld: boolean;
}

/** These hindrances affect every node that communicates with the target. */
const CLUSTER_WIDE: ReadonlySet<Hindrance | undefined> = new Set([
  "drop",
  "delay",
  "break",
  "dead-path",
  "reset",
]);
const ALL_NODES = "everybody";
/** A half-open connection is detected within Kafka's default request timeout. */
const HALF_OPEN = 30 * SECOND;

interface NodeHealth {
  /** Start times of the active faults. */
  readonly faults: Micros[];
  running: boolean;
  /** Its disk failed a write or was corrupted. Only a restart can clear this. */
  damaged: boolean;
  since: Micros;
  /** When its process ended; infinite while it runs, including during a graceful shutdown. */
  downSince: Micros;
}

/** Latency that is too small to cause a timeout. */
interface Slowness {
  readonly by: Micros;
  /** Infinite while the fault is active. */
  until: Micros;
}

export class ServerHealth {
  readonly #shadow: KafkaShadow;
  readonly #effectsOf: EffectsOf;
  readonly #healths = new Map<string, NodeHealth>();
  /** The largest harmless message delay. */
  readonly #tolerable: Micros;
  readonly #slow: Slowness[] = [];
  /** Called before each change, so that checks can evaluate the period that just ended. */
  onChange: (at: Micros) => void = () => {};

  constructor({ observers, kafka, facts, effectsOf }: CheckContext) {
    this.#shadow = kafka;
    this.#effectsOf = effectsOf;
    this.#tolerable = facts.patience.delay;
    observers.on("FaultStarted", (o, _node, at) => this.#started(o, at));
    observers.on("FaultEnded", (o, _node, at) => this.#ended(o, at));
    observers.onStep("MessagesHeld", ({ isHeld }, _node, at) => {
      const all = this.#health(ALL_NODES);
      this.onChange(at);
      if (isHeld) all.faults.push(at);
      else all.faults.shift();
      all.since = Math.max(all.since, at);
    });
    observers.onStep("SaturationChanged", ({ isSaturated }, node, at) => {
      const health = this.#ofNode(node);
      if (health === null) return;
      this.onChange(at);
      if (isSaturated) health.faults.push(at);
      else endFault(health, at);
    });
    const transitions = [
      "NodeStarted",
      "NodeStopping",
      "NodeKilled",
      "NodeExited",
      "NodePoweredOff",
    ] as const satisfies readonly NodeObservation["kind"][];
    for (const kind of transitions) {
      observers.on(kind, (_, node, at) => {
        const health = this.#ofNode(node);
        if (health === null) return;
        this.onChange(at);
        health.running = kind === "NodeStarted";
        if (kind === "NodeStarted") health.damaged = false;
        health.since = at;
        // During a graceful shutdown a broker stays registered until it has handed over its
        // partitions [CTL-97].
        if (kind === "NodeStarted") health.downSince = Number.POSITIVE_INFINITY;
        else if (kind !== "NodeStopping") health.downSince = at;
      });
    }
    observers.on("LogDirectoryFailed", (_, node, at) => {
      const health = this.#ofNode(node);
      if (health === null) return;
      this.onChange(at);
      health.damaged = true;
    });
  }

  /** Since when the node (`b1`, `zk2`, `ctl1`) has been healthy; infinite if it is not. */
  since(name: string): Micros {
    const { faults, running, damaged, since } = this.#health(name);
    const all = this.#health(ALL_NODES);
    if (faults.length + all.faults.length > 0 || !running || damaged) {
      return Number.POSITIVE_INFINITY;
    }
    return Math.max(since, all.since);
  }

  /** Since when its process has been down; infinite while it runs. */
  downSince(name: string): Micros {
    return this.#health(name).downSince;
  }

  /** The largest harmless delay that was active since `at`. */
  slowestSince(at: Micros): Micros {
    return this.#slow.reduce((most, { by, until }) => (until > at ? Math.max(most, by) : most), 0);
  }

  #health(name: string): NodeHealth {
    const initial = { running: true, damaged: false, since: 0, downSince: Infinity };
    return getOrCreate(this.#healths, name, () => ({ faults: [], ...initial }));
  }

  #ofNode(node: number): NodeHealth | null {
    for (const [broker, id] of this.#shadow.nodes)
      if (id === node) return this.#health(`b${broker}`);
    for (const { id, node: of } of this.#shadow.zooKeeper.servers.values()) {
      if (of === node) return this.#health(`zk${id}`);
    }
    for (const { id, node: of } of this.#shadow.view.quorum.voters.values()) {
      if (of === node) return this.#health(controllerName(id));
    }
    return null;
  }

  #disturbed({ fault, targets }: FaultFact): readonly string[] {
    const effects = this.#effectsOf(fault);
    if (isHarmless(effects) || this.#tolerableDelay(fault) !== null) return [];
    return CLUSTER_WIDE.has(effects.link?.hindrance) ? [ALL_NODES] : targets;
  }

  /** The longest delay of a message, or null unless the fault only adds a harmless latency. */
  #tolerableDelay(fault: FaultFact["fault"]): Micros | null {
    const { node, link, disk } = this.#effectsOf(fault);
    if (link?.latency === undefined || node || disk) return null;
    const { fixed, jitter } = link.latency(fault);
    const longest = fixed + 5 * jitter;
    return longest <= this.#tolerable ? longest : null;
  }

  #started(fact: FaultFact, at: Micros): void {
    const names = this.#disturbed(fact);
    const { fault } = fact;
    const by = this.#tolerableDelay(fault);
    if (by !== null) this.#slow.push({ by, until: Number.POSITIVE_INFINITY });
    if (names.length === 0) return;
    this.onChange(at);
    const { link, disk } = this.#effectsOf(fault);
    const noticedAt = link?.hindrance === "dead-path" ? at + HALF_OPEN : at;
    for (const name of names) {
      const health = this.#health(name);
      if (disk?.corrupts) health.damaged = true;
      else if (fault.duration !== 0) health.faults.push(at);
      else health.since = Math.max(health.since, noticedAt);
    }
  }

  #ended(fact: FaultFact, at: Micros): void {
    const names = this.#disturbed(fact);
    const by = this.#tolerableDelay(fact.fault);
    const slow = this.#slow.find((one) => one.until > at && one.by === by);
    if (slow !== undefined) slow.until = at;
    if (names.length === 0) return;
    this.onChange(at);
    for (const name of names) endFault(this.#health(name), at);
  }
}

/** A wrong clock and ignored syncs leave a server working. */
function isHarmless({ node, link, disk, clock }: DeclaredEffects): boolean {
  if (node || link) return false;
  return disk
    ? Object.keys(disk).every((effect) => effect === "ignoresSyncs")
    : clock !== undefined;
}

function endFault(health: NodeHealth, at: Micros): void {
  const from = health.faults.shift() ?? at;
  health.since = Math.max(health.since, at + (at - from));
}
