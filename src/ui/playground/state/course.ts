/** The simulated history of a run so far, which can be queried at any moment. */

import { firstNot } from "../../../util/binary-search.ts";
import type { Answer, Flight, Frame, News, NewsKind } from "../engine/tape.ts";

export type Of<K extends NewsKind> = Extract<News, { readonly kind: K }>;

/** Index of the last element at or before a time; -1 before the first. */
export function lastAt<T>(list: readonly T[], at: number, timeOf: (one: T) => number): number {
  return firstNot(0, list.length, (i) => timeOf(list[i] as T) <= at) - 1;
}

export class Course {
  now = 0;
  frames: Frame[] = [];
  flights: Flight[] = [];
  news: News[] = [];
  /** When each action has finished. */
  ends: readonly number[] = [];

  take({ anew, reel }: Answer): void {
    if (reel === null) return;
    if (anew) {
      this.frames = [];
      this.flights = [];
      this.news = [];
    }
    this.now = reel.now;
    this.ends = reel.ends;
    this.frames.push(...reel.frames);
    this.flights.push(...reel.flights);
    this.news.push(...reel.news);
    for (const [id, arrived] of reel.arrivals) {
      this.flights[id] = { ...(this.flights[id] as Flight), arrived };
    }
  }

  frameAt(t: number): Frame | null {
    const index = lastAt(this.frames, t, (frame) => frame.t);
    return this.frames[Math.max(0, index)] ?? null;
  }

  newsUntil(t: number): readonly News[] {
    return this.news.slice(0, lastAt(this.news, t, (one) => one.t) + 1);
  }

  of<K extends NewsKind>(kind: K, t = this.now): Of<K>[] {
    return this.newsUntil(t).filter((one): one is Of<K> => one.kind === kind);
  }
}
