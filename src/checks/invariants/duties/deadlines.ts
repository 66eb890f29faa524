/**
 * Duties with deadlines. A duty needs only the node that has it, so network faults and the failures of
 * other nodes excuse nothing. Its time starts over after a fault that holds the node itself up, and it
 * ends with the node's process. A real controller's working time is measured, so no fault restarts it.
 */
import { brokerName, controllerName } from "../../../observe/state/roles.ts";
import {
  MILLISECOND,
  type Micros,
  type ObservationOf,
  type Observers,
  formatTime as time,
} from "../../../sim/index.ts";
import type { Names } from "../../finding.ts";
import type { Check, CheckContext, Subject } from "../invariant.ts";

export interface Duty {
  readonly since: Micros;
  /** The time that the protocol allows. */
  readonly within: Micros;
  /** What the node has failed to do, such as `broker 1 has not answered a Fetch request`. */
  readonly omission: () => string;
  readonly subject?: Subject;
  /** True if `within` also passes while a real controller is held up. */
  readonly isByClock?: boolean;
}

export const UNHINDERED =
  "the node's process runs, and neither its CPU nor its disk is slowed down";

/** Covers the latency of a healthy disk. */
const SLACK = 250 * MILLISECOND;
/** The working time that a task of real Kafka may take beyond its period. */
export const TASK_MARGIN = 300 * MILLISECOND;
/** Timers may run slow by this much without counting as a fault. */
const HARMLESS_DRIFT_PPM = 50_000;
const NEVER = Number.POSITIVE_INFINITY;
/** Stands for all nodes, when a fault's target is not a server. */
const ANY_NODE = -1;
/** A copy of the open duties is worth its cost after this many have ended. */
const DUTIES_PER_COPY = 2_000;

type FaultFact = ObservationOf<"FaultStarted" | "FaultEnded">;

/** A broker keeps its duties during its controlled shutdown. Other processes close when they get SIGTERM. */
function onDutiesEnded(observers: Observers, ended: (node: number, at: Micros) => void): void {
  const brokers = new Set<number>();
  observers.onStep("BrokerConfigured", (_, node) => void brokers.add(node));
  observers.onStep("BrokerClosing", (_, node, at) => ended(node, at));
  observers.on("NodeStopping", (_, node, at) => {
    if (!brokers.has(node)) ended(node, at);
  });
  for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"] as const) {
    observers.on(kind, (_, node, at) => ended(node, at));
  }
}

/** The open duties of one check, by node and by a key of the check's choice. */
export class Deadlines<Key> {
  readonly #context: CheckContext;
  readonly #check: Check;
  readonly #open = new Map<number, Map<Key, Duty>>();
  /** By node: how many faults hold it up, and when it has caught up with the last one. */
  readonly #hindered = new Map<number, { faults: number; until: Micros }>();
  readonly #stopping = new Set<number>();
  /** By real controller. */
  readonly #workingTimes = new Map<number, Micros>();
  /** The working time at which a real controller's duty is due. */
  readonly #dueAt = new WeakMap<Duty, Micros>();
  #nextSweep: Micros = 0;
  #endedSinceCopy = 0;

  constructor(context: CheckContext, name: Names["invariant"]) {
    const { observers } = context;
    this.#context = context;
    this.#check = context.check(name);
    observers.on("NodeStarted", (_, node) => void this.#stopping.delete(node));
    onDutiesEnded(observers, (node, at) => {
      this.endAll(node, at);
      this.#stopping.add(node);
    });
    observers.on("FaultStarted", (fact, _node, at) => this.#onFault(fact, 1, at));
    observers.on("FaultEnded", (fact, _node, at) => this.#onFault(fact, -1, at));
    observers.onStep("SaturationChanged", ({ isSaturated, isOfDisk }, node, at) => {
      if (isOfDisk) this.#hinder(node, isSaturated ? 1 : -1, at, at);
    });
    // A process that ends while it is paused is never resumed.
    const paused = new Set<number>();
    observers.on("NodePaused", (_, node, at) => {
      if (!paused.has(node)) this.#hinder(node, 1, at, at);
      paused.add(node);
    });
    for (const kind of ["NodeResumed", "NodeStarted"] as const) {
      observers.on(kind, (_, node, at) => {
        if (paused.delete(node)) this.#hinder(node, -1, at, at);
      });
    }
    // The checks have no timers, but followers send requests all the time.
    observers.onStep("LeaderRequested", (_, _node, at) => {
      if (at >= this.#nextSweep) this.#sweep(at);
    });
    observers.onStep("ControllerWorked", ({ workingTime }, node, at) => {
      this.#worked(node, workingTime, at);
    });
    context.onFinish((at) => this.#sweep(at));
  }

  /** Opens a duty, which takes the place of one with the same key. */
  begin(node: number, key: Key, duty: Duty): void {
    this.end(node, key, duty.since);
    if (this.#stopping.has(node)) return;
    const open = this.#open.get(node);
    if (open === undefined) this.#open.set(node, new Map([[key, duty]]));
    else open.set(key, duty);
  }

  has(node: number, key: Key): boolean {
    return this.#open.get(node)?.has(key) ?? false;
  }

  /** The duty is fulfilled or no longer applies. It is reported if it was overdue by then. */
  end(node: number, key: Key, at: Micros): void {
    const open = this.#open.get(node);
    const duty = open?.get(key);
    if (open === undefined || duty === undefined) return;
    open.delete(key);
    this.#endedSinceCopy++;
    this.#check.evaluated++;
    if (!this.#isOverdue(node, duty, at)) return;
    const limit = duty.within === 0 ? "that was due at once" : `it had ${time(duty.within)}`;
    const observed = `${duty.omission()} since ${time(duty.since)}; ${limit}`;
    this.#check.fail(at, observed, duty.subject);
  }

  endAll(node: number, at: Micros, which: (key: Key) => boolean = () => true): void {
    for (const key of this.#open.get(node)?.keys() ?? []) if (which(key)) this.end(node, key, at);
  }

  /** True if the node's deadlines go by its working time, which stops when its own clock is changed. */
  isMeasured(node: number): boolean {
    return this.#workingTimes.has(node);
  }

  #worked(node: number, workingTime: Micros, at: Micros): void {
    this.#workingTimes.set(node, workingTime);
    for (const [key, duty] of this.#open.get(node) ?? []) {
      if (this.#isOverdue(node, duty, at)) this.end(node, key, at);
      if (this.#dueAt.has(duty)) continue;
      if (duty.isByClock !== true) this.#dueAt.set(duty, workingTime + duty.within);
      else if (at - duty.since >= duty.within) this.#dueAt.set(duty, workingTime);
    }
  }

  #isOverdue(node: number, duty: Duty, at: Micros): boolean {
    const worked = this.#workingTimes.get(node);
    if (worked !== undefined) return worked > (this.#dueAt.get(duty) ?? NEVER) + TASK_MARGIN;
    const { since, within } = duty;
    // The margin for drift is 10% of the time that the protocol allows.
    const allowed = within + Math.floor((within * HARMLESS_DRIFT_PPM) / 500_000) + SLACK;
    if (at - since <= allowed) return false;
    return at - Math.max(this.#freeSince(node), this.#freeSince(ANY_NODE)) > allowed;
  }

  #freeSince(node: number): Micros {
    const { faults = 0, until = 0 } = this.#hindered.get(node) ?? {};
    return faults > 0 ? NEVER : until;
  }

  #sweep(at: Micros): void {
    this.#nextSweep = at + SLACK;
    for (const [node, open] of this.#open) {
      for (const [key, duty] of open) if (this.#isOverdue(node, duty, at)) this.end(node, key, at);
    }
    if (this.#endedSinceCopy >= DUTIES_PER_COPY) this.#copyMaps();
  }

  /**
   * V8 rehashes a map of the old generation into that generation. Its discarded tables then keep
   * finished duties and their requests alive until a full collection. A copy is young again.
   */
  #copyMaps(): void {
    this.#endedSinceCopy = 0;
    for (const [node, open] of this.#open) this.#open.set(node, new Map(open));
  }

  #hinder(node: number, change: 1 | -1, at: Micros, until: Micros): void {
    this.#sweep(at);
    const state = this.#hindered.get(node) ?? { faults: 0, until: 0 };
    this.#hindered.set(node, {
      faults: state.faults + change,
      until: Math.max(state.until, until),
    });
  }

  #onFault({ fault, targets }: FaultFact, change: 1 | -1, at: Micros): void {
    const { node: { eventCost, stalls } = {}, disk, clock } = this.#context.effectsOf(fault);
    const isDrift = Math.abs(clock?.driftPpm?.(fault) ?? 0) > HARMLESS_DRIFT_PPM;
    const isSlow = eventCost !== undefined || disk?.syncDelay !== undefined;
    const delay = (eventCost?.(fault) ?? 0) + (disk?.syncDelay?.(fault) ?? 0);
    if (!isDrift && !isSlow && stalls === undefined) return;
    // Work that has piled up takes a while, and a sync that has just started is still slow.
    const backlog = change < 0 && isSlow ? (fault.duration ?? 0) + delay : 0;
    // Healing does not release the syncs that a stall already holds.
    const heldUntil = stalls === "syncs" ? fault.at + (fault.duration ?? 0) : 0;
    for (const name of targets) {
      // Clients have no disk.
      const node = this.#nodeOf(name) ?? (isDrift || eventCost ? ANY_NODE : null);
      if (node !== null) this.#hinder(node, change, at, Math.max(at + backlog, heldUntil));
    }
  }

  #nodeOf(name: string): number | undefined {
    const { nodes, view } = this.#context.kafka;
    for (const [broker, node] of nodes) if (brokerName(broker) === name) return node;
    for (const { id, node } of view.quorum.voters.values()) {
      if (controllerName(id) === name) return node;
    }
    return undefined;
  }
}
