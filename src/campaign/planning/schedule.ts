/**
 * Decides which seeds run next. Scenarios take turns, and each starts with its stored failures.
 *
 * Time is shared by weight, so a slow scenario cannot starve the others. Scenarios with a nemesis
 * get more, because each seed gives them different faults. The order of batches may vary between
 * campaigns, but a closed seed range always runs the same trials.
 */

import { randomUUID } from "node:crypto";
import type { RealKafka } from "../../cluster/backend.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import type { ScenarioSource } from "../library.ts";
import type { Batch, SeedTask, StoredTrial } from "../workers/task.ts";
import { isInRange, type SeedRange } from "./seeds.ts";
import { countInShard, isInShard, type Shard } from "./shard.ts";

export interface CampaignScenario {
  readonly name: string;
  readonly source: ScenarioSource;
  readonly weight: number;
  /** Seeds that failed before; they run first. */
  readonly knownSeeds: readonly string[];
  /** The failure files of those seeds. A seed without one runs its present trial. */
  readonly stored?: readonly StoredTrial[];
  /** The seeds of this shard's enumerated crashes, which run before the range. */
  readonly crashSeeds?: readonly string[];
  /** Values from `--set` and `--config`. */
  readonly overrides?: readonly Override[];
  /** The notes from reading the settings files. */
  readonly notes?: readonly SettingNote[];
  /** Seeds that ran before the campaign was interrupted. */
  readonly done?: { readonly seeds: ReadonlySet<string>; readonly wallMs: number };
}

/** Target duration of a batch: long enough to amortize messaging, short enough for smooth progress. */
const BATCH_MS = 20;
/** Target duration of a batch for remote workers, where messaging costs more. */
export const REMOTE_BATCH_MS = 500;
const BATCH_SEEDS_MAX = 200;
/** Estimated duration of a trial before any has run. */
const FIRST_GUESS_MS = 50;
/**
 * One trial in this many runs twice to verify determinism. The position differs by scenario to keep
 * the first round short, and it is never the very first trial.
 */
export const VERIFY_EVERY = 50;
const FIRST_VERIFIED = 1;

export interface ScheduleOptions {
  /** Run only this shard. */
  readonly shard?: Shard | null;
  readonly batchMs?: number;
  /** The values of `--fail-on`. */
  readonly failOn?: readonly string[];
  readonly allowKnownBugs?: boolean;
  /** End each trial at its first violation. */
  readonly verdictOnly?: boolean;
  /** The real Kafka to run on, or null for the model. */
  readonly real?: (RealKafka & Pick<Batch, "firstDifference">) | null;
}

interface Lane {
  readonly scenario: CampaignScenario;
  readonly index: number;
  next: number;
  /** Previously failing seeds, and then enumerated crashes, that have not run yet. */
  readonly known: string[];
  /** Estimated milliseconds scheduled so far, divided by weight. The lane with the least runs next. */
  spent: number;
  /** Moving average, or 0 before the first result. */
  msPerTrial: number;
}

export class Schedule {
  readonly #lanes: Lane[];
  readonly #twinKey = randomUUID();
  readonly #range: SeedRange;
  readonly #variant: string | null;
  readonly #shard: Shard | null;
  readonly #batchMs: number;
  readonly #verdictOnly: boolean;
  readonly #failOn: readonly string[];
  readonly #allowKnownBugs: boolean;
  readonly #real: ScheduleOptions["real"];

  constructor(
    scenarios: readonly CampaignScenario[],
    range: SeedRange,
    variant: string | null,
    {
      shard = null,
      batchMs = BATCH_MS,
      verdictOnly = false,
      real = null,
      failOn = [],
      allowKnownBugs = false,
    }: ScheduleOptions = {},
  ) {
    this.#range = range;
    this.#variant = variant;
    this.#shard = shard;
    this.#batchMs = batchMs;
    this.#verdictOnly = verdictOnly;
    this.#real = real;
    this.#failOn = failOn;
    this.#allowKnownBugs = allowKnownBugs;
    this.#lanes = scenarios.map((scenario, index) => {
      const { weight, knownSeeds, crashSeeds = [], done } = scenario;
      const { seeds, wallMs } = done ?? { seeds: new Set<string>(), wallMs: 0 };
      return {
        scenario,
        index,
        next: range.from,
        known: [...new Set([...knownSeeds, ...crashSeeds])].filter(
          (seed) => this.#isKnownMine(seed, index) && !seeds.has(seed),
        ),
        spent: wallMs / weight,
        msPerTrial: seeds.size === 0 ? 0 : wallMs / seeds.size,
      };
    });
  }

  /** Total number of trials, or null if the range is open. */
  get total(): number | null {
    const { from, to } = this.#range;
    if (to === Number.POSITIVE_INFINITY) return null;
    let total = 0;
    for (const { scenario, index } of this.#lanes) {
      total += countInShard(this.#shard, index, to - from + 1);
      const others = scenario.knownSeeds.filter((seed) => !isInRange(seed, this.#range));
      total += new Set([...others, ...(scenario.crashSeeds ?? [])]).size;
    }
    return total;
  }

  /** Returns the next batch, or null if all seeds have been scheduled. */
  next(): Batch | null {
    let lane: Lane | null = null;
    for (const candidate of this.#lanes) {
      if (candidate.known.length === 0 && candidate.next > this.#range.to) continue;
      if (lane === null || candidate.spent < lane.spent) lane = candidate;
    }
    if (lane === null) return null;
    const known = lane.known.shift();
    if (known !== undefined) {
      const stored = lane.scenario.stored?.filter(({ seed }) => seed === known) ?? [];
      const isPlanned = isInRange(known, this.#range) || lane.scenario.crashSeeds?.includes(known);
      const files = stored.length > 0 && { stored, storedOnly: !isPlanned };
      const hasFailed = lane.scenario.knownSeeds.includes(known);
      // Run it alone, in case it crashes its worker again.
      return this.#batch(lane, [{ seed: known, verify: false, known: hasFailed, ...files }]);
    }
    const { knownSeeds, done } = lane.scenario;
    const seeds: SeedTask[] = [];
    const ms = lane.msPerTrial === 0 ? FIRST_GUESS_MS : lane.msPerTrial;
    const most = this.#real === null ? BATCH_SEEDS_MAX : 1;
    const size = Math.min(most, Math.max(1, Math.round(this.#batchMs / ms)));
    while (seeds.length < size && lane.next <= this.#range.to) {
      const seed = String(lane.next);
      const place = lane.next - this.#range.from + lane.index;
      // With a planted bug, the only question is whether it is caught, so skip verification.
      const verify =
        (this.#variant === null || isVariantPath(this.#variant)) &&
        place % VERIFY_EVERY === FIRST_VERIFIED;
      const isMine = this.#isMine(lane.next, lane.index);
      lane.next++;
      if (!isMine) continue;
      if (knownSeeds.includes(seed) || done?.seeds.has(seed) === true) continue;
      seeds.push({ seed, verify, known: false });
    }
    return seeds.length === 0 ? this.next() : this.#batch(lane, seeds);
  }

  /** Updates the cost estimate with the measured duration of a batch. */
  learn(batch: Batch, wallMs: number): void {
    const lane = this.#lanes[batch.scenario] as Lane;
    const each = Math.max(0.05, wallMs / batch.seeds.length);
    lane.msPerTrial = lane.msPerTrial === 0 ? each : lane.msPerTrial * 0.8 + each * 0.2;
  }

  #batch(lane: Lane, seeds: readonly SeedTask[]): Batch {
    const ms = lane.msPerTrial === 0 ? FIRST_GUESS_MS : lane.msPerTrial;
    lane.spent += (seeds.length * ms) / lane.scenario.weight;
    const { source, overrides = [], notes = [] } = lane.scenario;
    return {
      ...{ scenario: lane.index, source, variant: this.#variant, overrides, seeds },
      ...(notes.length === 0 ? {} : { notes }),
      ...(this.#verdictOnly ? { verdictOnly: true } : {}),
      ...(this.#failOn.length === 0 ? {} : { failOn: this.#failOn }),
      ...(this.#allowKnownBugs && { allowKnownBugs: true }),
      ...(seeds.some(({ seed }) => lane.scenario.crashSeeds?.includes(seed)) && {
        twinKey: this.#twinKey,
      }),
      ...this.#real,
    };
  }

  /**
   * A remembered seed inside the range stays in its normal shard, since other machines may not
   * remember it. For the same reason, every shard runs those outside the range.
   */
  #isKnownMine(seed: string, lane: number): boolean {
    return !isInRange(seed, this.#range) || this.#isMine(Number(seed), lane);
  }

  /** The assignment is offset by scenario, so that every shard gets some of the first seeds. */
  #isMine(seed: number, lane: number): boolean {
    return isInShard(this.#shard, seed - this.#range.from + lane);
  }
}
