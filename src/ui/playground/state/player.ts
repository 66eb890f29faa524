/**
 * Controls playback time. Messages are slowed down thousands of times, idle periods are skipped,
 * and repeated messages are shown once. The timeline is scaled by activity, not by duration.
 */
import type { Action, Flight, News } from "../engine/tape.ts";
import { type Course, lastAt } from "./course.ts";

/** Virtual microseconds per real millisecond in slow motion. */
const SLOW = 0.42;
export const SLOWER_BY = Math.round(1000 / SLOW);
export const SPEEDS = [0.5, 1, 2, 4];
/** How long a lost message stays in flight. */
const LOST_AFTER = 300;
const READING = 900;

/** Playback pauses after these events so that the status sentence can be read. */
const TELLING: readonly News["kind"][] = [
  "node",
  "fenced",
  "unfenced",
  "leads",
  "controller",
  "failed",
  "truncated",
  "lost",
];

export function endOf({ sent, arrived }: Flight): number {
  return arrived ?? sent + LOST_AFTER;
}

/** The noteworthy events of one or more runs. */
export class Sights {
  readonly flights: readonly Flight[];
  /** The sorted times at which something starts. */
  readonly moments: readonly number[];
  readonly #longest: number;

  constructor(courses: readonly Course[], actions: readonly Action[]) {
    this.flights = courses.flatMap((course) => course.flights).sort((a, b) => a.sent - b.sent);
    const news = courses.flatMap((course) => course.news);
    const times = [
      ...this.flights.map(({ sent }) => sent),
      ...news.filter(({ kind }) => kind !== "printed").map(({ t }) => t),
      ...actions.flatMap(([at]) => (at < 0 ? [] : at)),
    ];
    this.moments = [...new Set(times)].sort((a, b) => a - b);
    this.#longest = Math.max(LOST_AFTER, ...this.flights.map((one) => endOf(one) - one.sent));
  }

  flyingAt(t: number): Flight[] {
    const first = lastAt(this.flights, t - this.#longest - 1, ({ sent }) => sent) + 1;
    const last = lastAt(this.flights, t, ({ sent }) => sent);
    return this.flights.slice(first, last + 1).filter((flight) => t < endOf(flight));
  }

  after(t: number): number | null {
    return this.moments[lastAt(this.moments, t, (at) => at) + 1] ?? null;
  }

  before(t: number): number | null {
    return this.moments[lastAt(this.moments, t - 0.5, (at) => at)] ?? null;
  }
}

interface Jump {
  readonly from: number;
  readonly to: number;
  readonly lasts: number;
  passed: number;
}

export class Player {
  t = 0;
  playing = false;
  /** The time to stop at, or null to play while there is activity. */
  stopAt: number | null = null;
  #jump: Jump | null = null;
  #reads = 0;

  /** Microseconds currently being skipped, or 0 in slow motion. */
  get skips(): number {
    return this.#jump === null ? 0 : this.#jump.to - this.#jump.from;
  }

  go(t: number): void {
    this.t = Math.max(0, t);
    this.#jump = null;
    this.#reads = 0;
  }

  play(stopAt: number | null): void {
    this.playing = true;
    this.stopAt = stopAt;
    this.#jump = null;
  }

  /**
   * Advances by `dt` milliseconds of playback. Returns true once everything up to `now` has been
   * shown.
   */
  tick(dt: number, now: number, course: Course, sights: Sights): boolean {
    const limit = Math.min(now, this.stopAt ?? Number.POSITIVE_INFINITY);
    if (this.t >= limit) return true;
    if (this.#reads > 0) {
      this.#reads -= dt;
      return false;
    }
    if (sights.flyingAt(this.t).length > 0) {
      this.#jump = null;
      this.t = Math.min(limit, this.t + dt * SLOW);
    } else this.#skip(dt, Math.min(sights.after(this.t) ?? limit, limit), course);
    return this.t >= limit;
  }

  #skip(dt: number, to: number, course: Course): void {
    if (this.#jump?.to !== to) {
      const magnitude = Math.max(0, Math.log10((to - this.t) / 100));
      this.#jump = { from: this.t, to, lasts: Math.min(1700, 90 + 260 * magnitude), passed: 0 };
    }
    const jump = this.#jump as Jump;
    jump.passed += dt;
    const part = Math.min(1, jump.passed / jump.lasts);
    this.t = jump.from + (jump.to - jump.from) * part * part * (3 - 2 * part);
    if (part < 1) return;
    this.t = jump.to;
    this.#jump = null;
    if (course.news.some(({ t, kind }) => t === to && TELLING.includes(kind)))
      this.#reads = READING;
  }
}

/** Maps between times and timeline positions from 0 to 1. */
export class Line {
  readonly #times: readonly number[];
  readonly #places: readonly number[];

  constructor({ moments }: Sights, now: number) {
    this.#times = [...new Set([0, ...moments.filter((t) => t > 0 && t < now), Math.max(1, now)])];
    const places = [0];
    for (let i = 1; i < this.#times.length; i++) {
      const passed = (this.#times[i] as number) - (this.#times[i - 1] as number);
      places.push((places[i - 1] as number) + Math.log10(1 + passed / 60));
    }
    const whole = places.at(-1) || 1;
    this.#places = places.map((place) => place / whole);
  }

  placeOf(t: number): number {
    return between(this.#times, this.#places, t);
  }

  timeAt(place: number): number {
    return between(this.#places, this.#times, Math.min(1, Math.max(0, place)));
  }
}

function between(from: readonly number[], to: readonly number[], value: number): number {
  const i = lastAt(from, value, (one) => one);
  if (i < 0) return to[0] as number;
  const [a, b] = [from[i] as number, from[i + 1]];
  const [x, y] = [to[i] as number, to[i + 1]];
  if (b === undefined || y === undefined) return x;
  return x + ((value - a) / (b - a || 1)) * (y - x);
}
