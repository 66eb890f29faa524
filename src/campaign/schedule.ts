/**
 * Decides which seeds run next: the scenarios in turn by time spent, each with its known failures first.
 *
 * Time is shared out by weight, so that a slow scenario does not starve the others; one whose faults
 * are drawn from the seed gets more, because there every seed is another trial. Which batch runs when
 * may differ between two campaigns; the set of (scenario, seed) of a closed range does not.
 */
import type { Override } from "../scenario/overrides.ts";
import type { ScenarioSource } from "./library.ts";
import type { SeedRange } from "./seeds.ts";
import { countInShard, isInShard, type Shard } from "./shard.ts";
import type { Batch, SeedTask } from "./task.ts";

export interface CampaignScenario {
  readonly name: string;
  readonly source: ScenarioSource;
  readonly weight: number;
  /** Seeds that failed before; they run first. */
  readonly knownSeeds: readonly string[];
  /** `--set` and `--config` on top of the file. */
  readonly overrides?: readonly Override[];
  /** What ran before the campaign was interrupted. */
  readonly done?: { readonly seeds: ReadonlySet<string>; readonly wallMs: number };
}

/** Work of a batch: far above what a message costs, small enough for a steady progress line. */
const BATCH_MS = 20;
/** Over a network a message costs more. */
export const FAR_BATCH_MS = 500;
const BATCH_SEEDS_MAX = 200;
/** What a trial is thought to cost before one has run. */
const FIRST_GUESS_MS = 50;
/**
 * One trial in so many is run twice: another in each scenario, so that the first round stays short, and never
 * the first of all, for which somebody waits.
 */
export const VERIFY_EVERY = 50;
const FIRST_VERIFIED = 1;

export interface ScheduleOptions {
  /** Only this part. */
  readonly shard?: Shard | null;
  readonly batchMs?: number;
  /** Trials end at their first violation. */
  readonly verdictOnly?: boolean;
  /** Trials run on Kafka's own code: a release, or a folder of its jars. */
  readonly real?: string | null;
}

interface Lane {
  readonly scenario: CampaignScenario;
  readonly index: number;
  next: number;
  /** Known failures that are still to run. */
  readonly known: string[];
  /** Handed out, in estimated milliseconds by weight: the lane with the least is next. */
  spent: number;
  /** Moving average; 0 when nothing has come back. */
  msPerTrial: number;
}

export class Schedule {
  readonly #lanes: Lane[];
  readonly #range: SeedRange;
  readonly #variant: string | null;
  readonly #shard: Shard | null;
  readonly #batchMs: number;
  readonly #verdictOnly: boolean;
  readonly #real: string | null;

  constructor(
    scenarios: readonly CampaignScenario[],
    range: SeedRange,
    variant: string | null,
    { shard = null, batchMs = BATCH_MS, verdictOnly = false, real = null }: ScheduleOptions = {},
  ) {
    this.#range = range;
    this.#variant = variant;
    this.#shard = shard;
    this.#batchMs = batchMs;
    this.#verdictOnly = verdictOnly;
    this.#real = real;
    this.#lanes = scenarios.map((scenario, index) => {
      const { weight, knownSeeds, done } = scenario;
      const { seeds, wallMs } = done ?? { seeds: new Set<string>(), wallMs: 0 };
      return {
        scenario,
        index,
        next: range.from,
        known: knownSeeds.filter(
          (seed, i) => this.#isKnownMine(seed, i, index) && !seeds.has(seed),
        ),
        spent: wallMs / weight,
        msPerTrial: seeds.size === 0 ? 0 : wallMs / seeds.size,
      };
    });
  }

  /** Trials in all; null when the range is open. */
  get total(): number | null {
    const { from, to } = this.#range;
    if (to === Number.POSITIVE_INFINITY) return null;
    let total = 0;
    for (const { scenario, index } of this.#lanes) {
      total += countInShard(this.#shard, index, to - from + 1);
      const others = scenario.knownSeeds.filter(
        (seed, i) => !this.#isInRange(seed) && this.#isKnownMine(seed, i, index),
      );
      total += others.length;
    }
    return total;
  }

  /** The next batch, or null when all seeds are handed out. */
  next(): Batch | null {
    let lane: Lane | null = null;
    for (const candidate of this.#lanes) {
      if (candidate.known.length === 0 && candidate.next > this.#range.to) continue;
      if (lane === null || candidate.spent < lane.spent) lane = candidate;
    }
    if (lane === null) return null;
    const known = lane.known.shift();
    if (known !== undefined) {
      // Alone: a seed that took its worker down before must not take others with it.
      return this.#batch(lane, [{ seed: known, verify: false, known: true }]);
    }
    const { knownSeeds, done } = lane.scenario;
    const seeds: SeedTask[] = [];
    const ms = lane.msPerTrial === 0 ? FIRST_GUESS_MS : lane.msPerTrial;
    const most = this.#real === null ? BATCH_SEEDS_MAX : 1;
    const size = Math.min(most, Math.max(1, Math.round(this.#batchMs / ms)));
    while (seeds.length < size && lane.next <= this.#range.to) {
      const seed = String(lane.next);
      const place = lane.next - this.#range.from + lane.index;
      // Of a variant people ask whether it is caught.
      const verify = this.#variant === null && place % VERIFY_EVERY === FIRST_VERIFIED;
      const isMine = this.#isMine(lane.next, lane.index);
      lane.next++;
      if (!isMine) continue;
      if (knownSeeds.includes(seed) || done?.seeds.has(seed) === true) continue;
      seeds.push({ seed, verify, known: false });
    }
    return seeds.length === 0 ? this.next() : this.#batch(lane, seeds);
  }

  /** What the trials of a batch took. */
  learn(batch: Batch, wallMs: number): void {
    const lane = this.#lanes[batch.scenario] as Lane;
    const each = Math.max(0.05, wallMs / batch.seeds.length);
    lane.msPerTrial = lane.msPerTrial === 0 ? each : lane.msPerTrial * 0.8 + each * 0.2;
  }

  #batch(lane: Lane, seeds: readonly SeedTask[]): Batch {
    const ms = lane.msPerTrial === 0 ? FIRST_GUESS_MS : lane.msPerTrial;
    lane.spent += (seeds.length * ms) / lane.scenario.weight;
    const { source, overrides = [] } = lane.scenario;
    return {
      ...{ scenario: lane.index, source, variant: this.#variant, overrides, seeds },
      ...(this.#verdictOnly ? { verdictOnly: true } : {}),
      ...(this.#real === null ? {} : { real: this.#real }),
    };
  }

  #isInRange(seed: string): boolean {
    const { from, to } = this.#range;
    return /^(0|[1-9]\d*)$/.test(seed) && Number(seed) >= from && Number(seed) <= to;
  }

  /** One of the range stays in its part: other machines may not know it. */
  #isKnownMine(seed: string, place: number, lane: number): boolean {
    return this.#isInRange(seed) ? this.#isMine(Number(seed), lane) : isInShard(this.#shard, place);
  }

  /** Shards differ from scenario to scenario: each runs some of the first seeds. */
  #isMine(seed: number, lane: number): boolean {
    return isInShard(this.#shard, seed - this.#range.from + lane);
  }
}
