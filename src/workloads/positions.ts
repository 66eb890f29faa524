/**
 * Records a consumer's position when it has moved without records, as it does after a reset. Otherwise
 * the history would not show that the consumer has skipped the last records of a partition.
 */
import type { TopicPartition } from "../model/clients/api.ts";
import type { StartOffset } from "../model/clients/consumer/position-keeper.ts";
import type { NextOffset } from "../observe/history/history.ts";
import type { Micros } from "../sim/index.ts";
import { type HistoryRecorder, PartitionNames } from "./history-recorder.ts";
import { type PolledConsumer, reachedOffset } from "./reader-progress.ts";

/** What a reader needs to know about the topics' existing data. */
export interface ExistingReads {
  readonly startOffset: StartOffset;
  /** The offset after that data. */
  endOf(place: TopicPartition): number;
}

/** Every fetch of existing data moves the position. This is often enough to tell that from an outage. */
const EXISTING_INTERVAL: Micros = 200_000;

export class Positions {
  readonly #recorder: HistoryRecorder;
  readonly #process: number;
  readonly #names = new PartitionNames();
  /** The position that the history implies so far, by partition. */
  readonly #implied = new Map<string, number>();
  #hasSettled = false;
  readonly #existing: ExistingReads | undefined;
  /** When the position within existing data was last recorded, by partition. */
  readonly #recordedAt = new Map<string, Micros>();

  constructor(recorder: HistoryRecorder, process: number, existing?: ExistingReads) {
    this.#existing = existing;
    this.#recorder = recorder;
    this.#process = process;
  }

  /** True once it has had a position within existing data, which also moves in polls that are not empty. */
  get isInExisting(): boolean {
    return this.#recordedAt.size > 0;
  }

  /** Notes that the record before `next` was processed. */
  reached(topic: string, partition: number, next: number): void {
    this.reachedIn(this.#names.of(topic, partition), next);
  }

  reachedIn(key: string, next: number): void {
    this.#implied.set(key, next);
  }

  /**
   * Call this after an empty poll, and after every poll if `isSettling`. Only then does a real library's
   * fetch offset count, because during a rebalance it may hold back records that it has fetched. Returns
   * true if it has recorded progress through existing data.
   */
  record(consumer: PolledConsumer, at: Micros, isSettling: boolean): boolean {
    // New records may have replaced those below an unchanged position, so state it once more.
    if (isSettling && !this.#hasSettled) this.#implied.clear();
    this.#hasSettled ||= isSettling;
    const offsets: NextOffset[] = [];
    let hasPassed = false;
    for (const place of consumer.assignment()) {
      const key = this.#names.of(place.topic, place.partition);
      const offset = isSettling ? reachedOffset(consumer, place) : consumer.position(place);
      if (offset === null || offset === (this.#implied.get(key) ?? 0)) continue;
      const end = this.#existing?.endOf(place) ?? 0;
      if (offset < end) {
        if (at < (this.#recordedAt.get(key) ?? -Infinity) + EXISTING_INTERVAL) continue;
        this.#recordedAt.set(key, at);
      }
      hasPassed ||= (this.#implied.get(key) ?? offset) < Math.min(offset, end);
      this.#implied.set(key, offset);
      offsets.push({ key, offset });
    }
    if (offsets.length > 0)
      this.#recorder.instant(this.#process, "ok", "position", at, { offsets });
    return hasPassed;
  }
}
