/**
 * Restarts applications that fail, with a delay that doubles as in Docker and Kubernetes, and recognizes
 * crash loops that no fault explains.
 */
import type { Scenario } from "../../../src/scenario/scenario.ts";
import {
  type Micros,
  parseDuration,
  SECOND,
  type SimNode,
  type World,
} from "../../../src/sim/index.ts";

/** An incarnation that runs this long resets the delay. */
const STABLE_AFTER = 10 * SECOND;
/** The time that brokers, groups and databases get to recover from a fault. */
const RECOVERY = 20 * SECOND;
const FAILURES_OF_A_LOOP = 3;

type Policy = Pick<Scenario["apps"][number], "restart" | "maxRestart" | "restartPolicy">;

/** A run of failures with the same reason, none of them during or soon after a fault. */
export interface CrashLoop {
  readonly reason: string;
  readonly failures: number;
}

interface Supervised {
  startedAt: Micros;
  restarts: number;
  /** The next delay, or null if it starts over. */
  delay: Micros | null;
  streak: CrashLoop | null;
}

/** Reasons often contain times, ports and IDs. */
const gist = (reason: string): string => reason.replace(/[0-9a-f-]*\d[0-9a-f-]*/g, "#");

export class Supervisor {
  readonly #world: World;
  readonly #nodes = new Map<SimNode, Supervised>();
  readonly #hasActiveFault: () => boolean;
  #calmFrom: Micros = 0;
  #isOver = false;

  constructor(world: World, hasActiveFault: () => boolean) {
    this.#world = world;
    this.#hasActiveFault = hasActiveFault;
    for (const kind of ["FaultStarted", "FaultEnded"] as const) {
      world.observers.on(kind, (_observation, _node, at) => {
        this.#calmFrom = at + RECOVERY;
      });
    }
  }

  started(node: SimNode): void {
    const known = this.#nodes.get(node) ?? { restarts: 0, delay: null, streak: null };
    this.#nodes.set(node, { ...known, startedAt: this.#world.now });
  }

  /** True if no fault can have affected the instance's latest incarnation. */
  isUndisturbed(node: SimNode): boolean {
    return !this.#hasActiveFault() && (this.#nodes.get(node)?.startedAt ?? 0) >= this.#calmFrom;
  }

  /** Whether the stated policy restarts an instance after this exit code. Undefined if none is stated. */
  restartsAfter(node: SimNode, { restartPolicy }: Policy, code: number): boolean | undefined {
    if (restartPolicy === undefined) return undefined;
    const [condition, limit] = restartPolicy.split(":");
    if (condition !== "on-failure") return condition !== "no";
    const { restarts } = this.#nodes.get(node) as Supervised;
    return code !== 0 && restarts < (Number(limit) || Number.POSITIVE_INFINITY);
  }

  /** Schedules the restart of an instance that has failed, and returns its time. */
  failed(node: SimNode, policy: Policy, reason: string): Micros {
    const state = this.#nodes.get(node) as Supervised;
    const isCalm = this.isUndisturbed(node);
    const repeats = state.streak !== null && gist(state.streak.reason) === gist(reason);
    state.streak = isCalm
      ? { reason, failures: repeats ? (state.streak?.failures ?? 0) + 1 : 1 }
      : null;
    return this.restart(node, policy);
  }

  /** Schedules a restart, and returns its time. It happens if it `isWanted` by then. */
  restart(node: SimNode, policy: Policy, isWanted = (): boolean => true): Micros {
    const world = this.#world;
    const state = this.#nodes.get(node) as Supervised;
    state.restarts++;
    const first = parseDuration(policy.restart) as Micros;
    const delay = world.now - state.startedAt >= STABLE_AFTER ? first : (state.delay ?? first);
    state.delay = Math.max(first, Math.min(2 * delay, parseDuration(policy.maxRestart) as Micros));

    world.at(world.now + delay, () => {
      // If the machine has no power, the fault that cut it restarts it.
      if (!this.#isOver && node.powered && isWanted()) world.start(node);
    });
    return world.now + delay;
  }

  /** Null if the instance is not in a crash loop, or has since been running for a while. */
  crashLoopOf(node: SimNode): CrashLoop | null {
    const state = this.#nodes.get(node);
    if (state?.streak == null || state.streak.failures < FAILURES_OF_A_LOOP) return null;
    const hasRecovered = node.running && this.#world.now - state.startedAt >= 6 * STABLE_AFTER;
    return hasRecovered ? null : state.streak;
  }

  /** Ends all restarts. */
  stop(): void {
    this.#isOver = true;
  }
}
