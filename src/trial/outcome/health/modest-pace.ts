/** Works out how long the work that no rate limited would have run on a modest machine. */
import { type Micros, SECOND } from "../../../sim/index.ts";

export const MODEST_BYTES_PER_SECOND = 100_000_000;

/** Less takes under a tenth of a second, by which a restart varies anyway. */
const FEWEST_BYTES_TO_OVERTAKE = 10_000_000;
/** A follower that has waited for its disk appends again within this time, unless it has caught up. */
const NEXT_APPEND: Micros = SECOND;

/** The start of a fault or an action that the user wrote, or of one step of it. */
export interface PlanStep {
  readonly at: Micros;
  /** Such as `"wipe-disk b1"`, with the quotes. */
  readonly description: string;
  /** True if it waited for the copies and recoveries before it. */
  readonly hasWaited: boolean;
}

export function modestTime(bytes: number): Micros {
  return (bytes * SECOND) / MODEST_BYTES_PER_SECOND;
}

/** The work that one broker would have done without a break. Each of its parts belongs to a `Work`. */
export class Stretch<Work> {
  readonly from: Micros;
  /** When the last part was done in the trial. */
  to: Micros;
  /** When it would have ended on a modest machine. */
  until: Micros;
  /** The bytes that the broker's own disk did not limit. */
  unlimitedBytes = 0;
  readonly #parts = new Map<Work, number>();
  #bytes = 0;
  /** The end of the last wait for the disk. */
  #blockedUntil: Micros | null = null;

  constructor(from: Micros) {
    this.from = from;
    this.to = from;
    this.until = from;
  }

  lastsUntil(time: Micros): boolean {
    return time <= Math.max(this.until, (this.#blockedUntil ?? -Infinity) + NEXT_APPEND);
  }

  add(work: Work, bytes: number, now: Micros): void {
    this.#parts.set(work, (this.#parts.get(work) ?? 0) + bytes);
    this.#bytes += bytes;
    this.unlimitedBytes += bytes;
    this.to = now;
    this.until = Math.max(this.until, now) + modestTime(bytes);
  }

  /**
   * Call it if the last part waits for the broker's disk. The disk has then set the pace so far. That limits
   * the bytes that it has written, and those that a modest network would have delivered in the same time.
   */
  awaitDisk(time: Micros, bytesPerSecond: number): void {
    const since = this.#blockedUntil ?? this.from;
    const end = Math.max(since, this.to + time);
    const limited = ((end - since) * Math.max(bytesPerSecond, MODEST_BYTES_PER_SECOND)) / SECOND;
    this.unlimitedBytes = Math.max(0, this.unlimitedBytes - limited);
    this.#blockedUntil = end;
    this.until = end + modestTime(this.unlimitedBytes);
  }

  unlimitedParts(): [work: Work, bytes: number][] {
    const share = this.unlimitedBytes / this.#bytes;
    return share > 0 ? [...this.#parts].map(([work, bytes]) => [work, bytes * share]) : [];
  }
}

/**
 * Returns the work that would still have run when a step on a timetable began, with the first such step.
 * A step that waits would have begun later instead, and so would the work that follows it.
 */
export function overtakenWork<Work>(
  stretches: readonly Stretch<Work>[],
  steps: readonly PlanStep[],
): Map<Work, string> {
  const large = stretches.filter((one) => one.unlimitedBytes >= FEWEST_BYTES_TO_OVERTAKE);
  const ends = new Map<Stretch<Work>, Micros>();
  const overtaken = new Map<Work, string>();
  let delay = 0;
  for (const { at, description, hasWaited } of steps.toSorted((a, b) => a.at - b.at)) {
    for (const stretch of large)
      if (stretch.from <= at && !ends.has(stretch)) ends.set(stretch, stretch.until + delay);
    const running = [...ends].filter(([, end]) => end > at);
    delay = hasWaited ? Math.max(delay, ...running.map(([, end]) => end - at)) : 0;
    if (hasWaited) continue;
    for (const [work] of running.flatMap(([stretch]) => stretch.unlimitedParts()))
      if (!overtaken.has(work)) overtaken.set(work, description);
  }
  return overtaken;
}
