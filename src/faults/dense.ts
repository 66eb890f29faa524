/**
 * Generates many short faults on one layer, so that each lands in the recovery from the last.
 *
 * It knows no protocol. Each plan uses only some of the kinds, and makes a few message types slow throughout,
 * which widens the windows between messages. The result is an ordinary plan.
 */

import { MILLISECOND, type Micros, type RandomStream, SECOND } from "../sim/index.ts";
import { kindsLike } from "./alike.ts";
import type { Layer } from "./dense-layers.ts";
import { effectsOf, FAULT_KINDS, type Fault, type FaultKind, KINDS } from "./plan.ts";
import { FaultSampler } from "./sampler.ts";

/** The kinds that a dense plan uses by default, if it may destroy unsynced data. */
export const DENSE_KINDS: readonly FaultKind[] = FAULT_KINDS.filter(
  (kind) => KINDS[kind].denseRank !== undefined,
).sort((a, b) => (KINDS[a].denseRank ?? 0) - (KINDS[b].denseRank ?? 0));

export interface DenseOptions {
  readonly layer: Layer;
  readonly kinds: readonly FaultKind[];
  /** Faults start within this window. */
  readonly start: Micros;
  readonly end: Micros;
  /** The factor for all times. It is 1 for sessions of a second or two. */
  readonly scale: number;
  readonly maxFaults?: number | undefined;
  readonly maxDuration?: Micros | undefined;
}

/** A plan for this long has about 150,000 faults. */
const LONGEST_HOURS = 24;

/** Returns why dense faults cannot cover a load of this duration, or null. */
export function whyTooLong(duration: Micros, scale: number): string | null {
  const hours = LONGEST_HOURS * scale;
  if (duration <= hours * 3_600 * SECOND) return null;
  return `expected at most ${hours}h, which is the limit for dense faults with these timeouts`;
}

/** Returns at least one fault, in order of time. It takes time in proportion to their number. */
export function denseFaults(random: RandomStream, options: DenseOptions): Fault[] {
  return new DensePlan(random, options).generate();
}

class DensePlan {
  readonly #random: RandomStream;
  readonly #options: DenseOptions;

  constructor(random: RandomStream, options: DenseOptions) {
    this.#random = random;
    this.#options = options;
  }

  generate(): Fault[] {
    const { maxFaults = Number.POSITIVE_INFINITY } = this.#options;
    const lasting = this.#lastingFaults().slice(0, Math.floor(maxFaults / 4));
    const faults = [...lasting, ...this.#shortFaults(), ...this.#lastRestart()].slice(0, maxFaults);
    // These choices come last, so that they shift no others.
    return faults.map((fault) => this.#sometimesAtRemoval(fault));
  }

  /** Deletions and truncations are rare, so only a crash point that stays armed for long waits for one. */
  #sometimesAtRemoval(fault: Fault): Fault {
    const random = this.#random;
    const isLong = (fault.duration ?? 0) >= this.#limited(500 * MILLISECOND * this.#options.scale);
    if (!effectsOf(fault).node?.diesAtDiskStep || !isLong || random.chance(1, 2)) return fault;
    if (random.chance(1, 2)) return { ...fault, step: "delete" } as Fault;
    return { ...fault, step: "truncate", nth: 1 } as Fault;
  }

  #lastingFaults(): Fault[] {
    const random = this.#random;
    const { layer, kinds, start, end } = this.#options;
    if (layer.whole === null || end <= start) return [];
    const throughout = {
      target: "all",
      peers: null,
      at: start,
      duration: this.#limited(end - start),
    };
    const faults: Fault[] = [];
    const [lossy] = kindsLike(["loss"], kinds);
    if (lossy !== undefined && random.chance(1, 2))
      faults.push({
        kind: lossy,
        ...throughout,
        direction: "both",
        perMille: random.pick([10, 30, 100]),
      } as Fault);
    const [kind] = kindsLike(["delay-messages"], kinds);
    if (kind === undefined) return faults;
    for (const type of random.sample(layer.messageTypes, random.between(0, 4))) {
      const rule = { type, perMille: random.pick([100, 500]), times: null };
      faults.push({ kind, ...throughout, ...rule, by: this.#time(20, 2_000) } as Fault);
    }
    return faults;
  }

  #shortFaults(): Fault[] {
    const random = this.#random;
    const { kinds, start, end } = this.#options;
    const enabled = [random.pick(kinds), ...kinds.filter(() => random.chance(1, 2))];
    const mostAtOnce = random.pick([2, 3, 5]);
    const faults: Fault[] = [];
    let active: Fault[] = [];
    for (let at = start; at < end || faults.length === 0; at += this.#time(20, 1_500)) {
      active = active.filter((fault) => fault.at + (fault.duration ?? 0) > at);
      if (active.length >= mostAtOnce) continue;
      const fault = this.#fault(random.pick(enabled), at);
      active.push(fault);
      faults.push(fault);
    }
    return faults;
  }

  /** A restart of all members shows what they had only in memory. */
  #lastRestart(): Fault[] {
    const { layer, kinds, end } = this.#options;
    const [kind] = kindsLike(["power-off", "kill"], kinds);
    if (kind === undefined || layer.whole === null || this.#random.chance(1, 2)) return [];
    return [
      { ...this.#fault(kind, end), target: layer.whole, duration: this.#limited(10 * MILLISECOND) },
    ];
  }

  /** A kind's own sampler chooses its fields, except for those that concern the layer or the pace. */
  #fault(kind: FaultKind, at: Micros): Fault {
    const random = this.#random;
    const { layer } = this.#options;
    const target = this.#target(kind);
    const topology = { brokers: [], zookeeper: [], clients: [], topics: [] };
    const context = { random, topology, sessionTimeout: SECOND, zooKeeper: false, clients: false };
    const sampled = KINDS[kind].sample(new FaultSampler(context, { target }));
    const duration = KINDS[kind].duration.rule === "instant" ? 0 : this.#limited(this.#duration());
    const hasDelay = KINDS[kind].fields.some(
      ({ name, type }) => name === "by" && type === "duration",
    );
    return {
      ...sampled,
      kind,
      target,
      at,
      duration,
      ...("peers" in sampled && { peers: "type" in sampled ? null : this.#peers(target) }),
      ...("shape" in sampled && { shape: "cut" }),
      ...("type" in sampled && {
        type: random.pick(layer.messageTypes),
        perMille: 1000,
        times: null,
      }),
      ...("nth" in sampled && { nth: random.between(1, 3) }),
      // A delay that applies to each event keeps its own scale.
      ...(hasDelay && !KINDS[kind].effects.node?.eventCost && { by: this.#time(20, 1_500) }),
    } as Fault;
  }

  #target(kind: FaultKind): string {
    const { members, neighbors, whole } = this.#options.layer;
    const { needsBroker, untilExpired } = KINDS[kind];
    if (whole !== null && (needsBroker || untilExpired)) return "any(brokers)";
    return this.#random.pick(
      neighbors.length > 0 && this.#random.chance(1, 6) ? neighbors : members,
    );
  }

  #peers(target: string): string | null {
    const { members, groups } = this.#options.layer;
    const choices = this.#random.pick([[], groups, members]).filter((peers) => peers !== target);
    return choices.length === 0 ? null : this.#random.pick(choices);
  }

  #duration(): Micros {
    const random = this.#random;
    if (random.chance(1, 2)) return this.#time(1, 500);
    const { layer, start, end } = this.#options;
    const timeouts = layer.timeouts.filter((timeout) => timeout < (end - start) / 2);
    if (timeouts.length === 0 || random.chance(1, 2)) return this.#time(500, 3_500);
    const millis = (random.pick(timeouts) / MILLISECOND) * (random.between(80, 125) / 100);
    return Math.max(1, Math.floor(millis)) * MILLISECOND;
  }

  #limited(duration: Micros): Micros {
    return Math.min(duration, this.#options.maxDuration ?? duration);
  }

  /** Keeps a value in inverse proportion to its size, so every order of magnitude is equally likely. */
  #time(leastMs: number, mostMs: number): Micros {
    for (;;) {
      const millis = this.#random.between(leastMs, mostMs);
      if (this.#random.chance(leastMs, millis)) return millis * this.#options.scale * MILLISECOND;
    }
  }
}
