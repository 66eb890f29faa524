/** Schedules a grid. An ordinary schedule forms the batches, and cells replace its seeds. */
import { type CampaignScenario, Schedule, type ScheduleOptions } from "../planning/schedule.ts";
import type { Batch, SeedTask } from "../workers/task.ts";
import type { CellQueue } from "./cell-queue.ts";

export class GridSchedule {
  readonly total: number;
  readonly #batches: Schedule;
  readonly #queue: CellQueue;
  /** The cells that run first, together with their stored failures. */
  readonly #known: ReadonlySet<string>;

  /** The queue has only this shard's cells. */
  constructor(
    { done, ...scenario }: CampaignScenario,
    queue: CellQueue,
    variant: string | null,
    options: ScheduleOptions,
  ) {
    for (const seed of done?.seeds ?? []) queue.remove(seed);
    const knownSeeds = scenario.knownSeeds.filter((seed) => done?.seeds.has(seed) !== true);
    this.#known = new Set(knownSeeds.filter((seed) => queue.remove(seed)));
    this.#queue = queue;
    // No stored seed can be mistaken for a negative one.
    const range = { from: -queue.size, to: -1 };
    this.#batches = new Schedule([{ ...scenario, knownSeeds }], range, variant, {
      ...options,
      shard: null,
    });
    this.total = queue.size + knownSeeds.length + (done?.seeds.size ?? 0);
  }

  next(): Batch | null {
    const batch = this.#batches.next();
    const named = (task: SeedTask): SeedTask => {
      if (!task.known) return { ...task, seed: this.#queue.take() };
      return this.#known.has(task.seed) ? { ...task, storedOnly: false } : task;
    };
    return batch && { ...batch, seeds: batch.seeds.map(named) };
  }

  learn(batch: Batch, wallMs: number): void {
    this.#batches.learn(batch, wallMs);
  }
}
