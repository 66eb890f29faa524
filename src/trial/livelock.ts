/**
 * Bounds the work that a trial does after its first violation. A bug can put nodes into a loop, such as
 * truncating and fetching the same records, in which the remaining virtual time takes hours to simulate.
 */
import { formatTime, LimitReached, SECOND, type World } from "../sim/index.ts";

/**
 * A token bucket of events, which fills as time passes and as clients make progress. An ordinary trial
 * that has a violation never empties it, and runs to its end.
 */
const BURST = 20_000;
const EVENTS_PER_OPERATION = 30;
const EVENTS_PER_NODE_SECOND = 200;
/** Real Kafka and applications have their own event rates, so the rate so far may grow by this factor. */
const GROWTH = 3;

/** Enough to read the partitions that work. */
const AFTER_STALL = 3 * SECOND;

export class LivelockGuard {
  /** Says that the trial was cut short. Empty if it was not. */
  readonly warnings: string[] = [];
  readonly #world: World;
  readonly #operations: () => number;
  #isArmed = false;

  /** `operations` returns the length of the clients' history. */
  constructor(world: World, operations: () => number) {
    this.#world = world;
    this.#operations = operations;
  }

  /** Starts to count. The bound is in events, so a seed is cut short at the same point on every machine. */
  arm(): void {
    if (this.#isArmed) return;
    this.#isArmed = true;
    const world = this.#world;
    const { events, now: since, afterEvent: before } = world;
    let [tokens, time, operations] = [BURST, since, this.#operations()];
    const rate = Math.max(
      EVENTS_PER_NODE_SECOND * world.nodes.length,
      (GROWTH * events * SECOND) / Math.max(since, SECOND),
    );
    world.afterEvent = (current) => {
      before?.(current);
      const ofClients = EVENTS_PER_OPERATION * (this.#operations() - operations);
      tokens = Math.min(BURST, tokens + ofClients + (rate * (world.now - time)) / SECOND) - 1;
      [time, operations] = [world.now, this.#operations()];
      if (tokens >= 0) return;
      this.#cutShort("its nodes were in a loop after the violation");
    };
  }

  /**
   * Called when real Kafka has violated `Convergence`. The remaining phases would wait for the same thing for
   * several more minutes, which costs thirty times as much as an ordinary trial.
   */
  stalled(): void {
    this.#world.at(this.#world.now + AFTER_STALL, () =>
      this.#cutShort("the cluster did not recover"),
    );
  }

  #cutShort(reason: string): never {
    const { now, events } = this.#world;
    this.warnings.push(`the trial was cut short at ${formatTime(now)}, because ${reason}`);
    throw new LimitReached("maxEvents", events);
  }
}
