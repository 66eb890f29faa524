/** The simulated history of a run so far, which can be queried at any moment. */

import { firstNot } from "../../../util/binary-search.ts";
import type { Answer, Flight, Frame, News, NewsKind, Partition, Replica } from "../engine/tape.ts";

export type Outcome =
  | { readonly is: "waiting" }
  | {
      readonly is: "acknowledged";
      readonly offset: number;
      readonly acks: number;
      readonly took: number;
    }
  | { readonly is: "failed"; readonly code: string; readonly took: number };

export interface RecordOnBoard {
  readonly word: string;
  readonly at: number;
  /** The partition, such as `orders-0`, or empty until the producer has chosen one. */
  readonly partition: string;
  /** 0 if the record has not left the producer. */
  readonly attempts: number;
  readonly outcome: Outcome;
}

export interface Processed {
  readonly member: string;
  readonly partition: string;
  readonly offset: number;
  readonly word: string;
}

type Of<K extends NewsKind> = Extract<News, { readonly kind: K }>;

/** Index of the last element at or before a time; -1 before the first. */
export function lastAt<T>(list: readonly T[], at: number, timeOf: (one: T) => number): number {
  return firstNot(0, list.length, (i) => timeOf(list[i] as T) <= at) - 1;
}

export class Course {
  now = 0;
  /** Incremented on each engine response to invalidate derived data. */
  version = 0;
  frames: Frame[] = [];
  flights: Flight[] = [];
  news: News[] = [];

  take({ anew, reel }: Answer): void {
    if (reel === null) return;
    this.version++;
    if (anew) {
      this.frames = [];
      this.flights = [];
      this.news = [];
    }
    this.now = reel.now;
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

  /** Returns the records sent up to time `t`, in order, with their outcomes. */
  sentAt(t: number): RecordOnBoard[] {
    const sent = new Map<string, RecordOnBoard>();
    for (const news of this.newsUntil(t)) {
      if (news.kind === "sent") {
        const { word, partition, attempt, t: now } = news;
        const at = attempt === 0 ? now : (sent.get(word)?.at ?? now);
        sent.set(word, { word, at, partition, attempts: attempt, outcome: { is: "waiting" } });
      } else if (news.kind === "acknowledged" || news.kind === "failed") {
        const known = sent.get(news.word) ?? {
          word: news.word,
          at: news.t,
          partition: "",
          attempts: 0,
        };
        const took = news.t - known.at;
        const outcome: Outcome =
          news.kind === "failed"
            ? { is: "failed", code: news.code, took }
            : { is: "acknowledged", offset: news.offset, acks: news.acks, took };
        sent.set(news.word, { ...known, outcome });
      }
    }
    return [...sent.values()];
  }

  processedAt(t: number): Processed[] {
    return this.of("processed", t);
  }
}

export function replicaOn(partition: Partition, broker: number): Replica | null {
  return partition.replicas.find((replica) => replica.broker === broker) ?? null;
}

/** True if the record was acknowledged, and the partition's current leader does not have it. */
export function isLost({ word, partition: name, outcome }: RecordOnBoard, frame: Frame): boolean {
  if (outcome.is !== "acknowledged" || outcome.offset < 0) return false;
  const partition = frame.partitions.find((one) => `${one.topic}-${one.partition}` === name);
  const leader = partition === undefined ? null : replicaOn(partition, partition.leader);
  if (leader?.role !== "leader") return false;
  if (outcome.offset >= leader.end) return true;
  // An offset without an entry was deleted or compacted, or is no longer shown.
  return leader.log.some(([offset, value]) => offset === outcome.offset && value !== word);
}

export function brokersOf(frame: Frame): number[] {
  return Object.keys(frame.lives)
    .filter((name) => /^b\d+$/.test(name))
    .map((name) => Number(name.slice(1)));
}
