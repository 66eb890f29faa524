/**
 * Tells a group's account which offsets hold records, and which incarnation of a topic they belong to.
 * Transaction markers, aborted records and compacted records take up offsets that no member processes.
 */
import type { LogAppended } from "../../model/kafka/observations.ts";
import { readMarker } from "../../model/protocol/transaction-marker.ts";
import type { Observers } from "../../sim/index.ts";

interface Offsets {
  readonly hidden: Set<number>;
  /** The offsets in each open transaction, by producer id. */
  readonly open: Map<number, number[]>;
}

export class RecordOffsets {
  /** The ids that each topic has had, in order. */
  readonly #topicIds = new Map<string, string[]>();
  /** The incarnation that a consumer last polled, by consumer and topic. Absent for the first. */
  readonly #polled = new Map<string, number>();
  readonly #offsets = new Map<string, Offsets>();

  watch(observers: Observers): void {
    observers.on("BecameLeader", ({ topic, topicId }) => {
      const ids = this.#topicIds.get(topic) ?? [];
      if (!ids.includes(topicId)) this.#topicIds.set(topic, [...ids, topicId]);
    });
    observers.on("RecordsPolled", ({ consumer, topic }) => {
      const incarnation = this.incarnationOf(topic);
      if (incarnation > 1) this.#polled.set(`${consumer} ${topic}`, incarnation);
    });
    observers.on("LogAppended", (o) => {
      if (o.asLeader && o.batch.isTransactional) this.#appended(o);
    });
    observers.on("LogCleaned", ({ topic, partition, removed }) => {
      const { hidden } = this.#of(topic, partition);
      for (const { batch, positions } of removed) {
        for (const position of positions) hidden.add(batch.baseOffset + position);
      }
    });
  }

  /** Starts at 1, and increases each time the topic is recreated. */
  incarnationOf(topic: string): number {
    return this.#topicIds.get(topic)?.length ?? 1;
  }

  /** Returns the incarnation of the records that a consumer is processing. */
  polledIn(consumer: string, topic: string): number {
    return this.#polled.size === 0 ? 1 : (this.#polled.get(`${consumer} ${topic}`) ?? 1);
  }

  /** Counts the records in an inclusive range of offsets. */
  count(range: {
    topic: string;
    incarnation?: number;
    partition: number;
    from: number;
    to: number;
  }) {
    const { hidden } = this.#of(range.topic, range.partition, range.incarnation ?? 1);
    let count = 0;
    for (let offset = range.from; offset <= range.to; offset++) if (!hidden.has(offset)) count++;
    return count;
  }

  #of(topic: string, partition: number, incarnation = this.incarnationOf(topic)): Offsets {
    const key = `${topic}@${incarnation}-${partition}`;
    let offsets = this.#offsets.get(key);
    if (offsets === undefined) {
      this.#offsets.set(key, (offsets = { hidden: new Set(), open: new Map() }));
    }
    return offsets;
  }

  #appended({ topic, partition, batch }: LogAppended): void {
    const { hidden, open } = this.#of(topic, partition);
    const { producerId, baseOffset, lastOffsetDelta } = batch;
    const own = open.get(producerId) ?? [];
    if (!batch.isControl) {
      for (let delta = 0; delta <= lastOffsetDelta; delta++) own.push(baseOffset + delta);
      open.set(producerId, own);
      return;
    }
    open.delete(producerId);
    hidden.add(baseOffset);
    if (readMarker(batch)?.committed === false) for (const offset of own) hidden.add(offset);
  }
}
