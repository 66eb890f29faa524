/** Records when the model's clients and followers were backing off, and when a throttle paused a follower. */
import type { Span } from "../../../observe/spans.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { Micros, World } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import { LATE_FROM } from "../traffic/connection-log.ts";

/** Backoffs are one series if the attempt between them was not late. */
export class Backoffs {
  readonly #series = new Map<string, { from: Micros; to: Micros }[]>();
  readonly #throttles = new Map<string, { from: Micros; to: Micros }[]>();
  readonly #resets = new Map<string, Span[]>();

  constructor(world: World) {
    const { observers } = world;
    observers.onStep("ClientBackedOff", ({ before, duration }, node, at) => {
      const target = typeof before === "number" ? brokerName(before) : before;
      this.#add(`${world.node(node).name} ${target}`, at, duration);
    });
    observers.onStep("ResetFoundNoRecord", ({ topic, partition, retryAt }, node, at) => {
      const waits = listOf(this.#resets, `${world.node(node).name} ${topic}-${partition}`);
      waits.push({ from: at, to: retryAt });
    });
    observers.onStep("FetchDelayed", ({ topic, partition, duration }, node, at) => {
      this.#add(`${world.node(node).name} ${topic}-${partition}`, at, duration);
    });
    observers.onStep("FetchThrottled", ({ topic, partition, isPaused }, node, at) => {
      const pauses = listOf(this.#throttles, `${world.node(node).name} ${topic}-${partition}`);
      const last = pauses.at(-1);
      if (last?.to === Infinity) last.to = at;
      if (!isPaused) return;
      if (last?.to === at) last.to = Infinity;
      else pauses.push({ from: at, to: Infinity });
    });
    // A follower that gets a new leader epoch fetches at once.
    observers.on("BecameFollower", ({ topic, partition }, node, at) => {
      for (const spans of [this.#series, this.#throttles]) {
        const last = spans.get(`${world.node(node).name} ${topic}-${partition}`)?.at(-1);
        if (last !== undefined) last.to = Math.min(last.to, at);
      }
    });
  }

  #add(key: string, from: Micros, duration: Micros): void {
    const series = listOf(this.#series, key);
    const last = series.at(-1);
    const to = from + duration;
    if (last !== undefined && from - last.to < LATE_FROM) last.to = Math.max(last.to, to);
    else series.push({ from, to });
  }

  /** `target` is the name of a partition or a broker, or what else the node will request. */
  of(node: string, target: string): readonly Span[] {
    return this.#series.get(`${node} ${target}`) ?? [];
  }

  /** A consumer's waits after the lookups that found no record for its `auto.offset.reset=by_duration`. */
  resetsOf(consumer: string, partition: string): readonly Span[] {
    return this.#resets.get(`${consumer} ${partition}`) ?? [];
  }

  throttlesOf(follower: string, partition: string): readonly Span[] {
    return this.#throttles.get(`${follower} ${partition}`) ?? [];
  }
}
