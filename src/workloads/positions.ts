/**
 * Records a consumer's position when it has moved without records, as it does after a reset. Otherwise
 * the history would not show that the consumer has skipped the last records of a partition.
 */
import type { Consumer } from "../model/clients/api.ts";
import type { NextOffset } from "../observe/history/history.ts";
import type { Micros } from "../sim/index.ts";
import { type HistoryRecorder, PartitionNames } from "./history-recorder.ts";

export class Positions {
  readonly #recorder: HistoryRecorder;
  readonly #process: number;
  readonly #names = new PartitionNames();
  /** The position that the history implies so far, by partition. */
  readonly #implied = new Map<string, number>();

  constructor(recorder: HistoryRecorder, process: number) {
    this.#recorder = recorder;
    this.#process = process;
  }

  /** Notes that the record before `next` was processed. */
  reached(topic: string, partition: number, next: number): void {
    this.reachedIn(this.#names.of(topic, partition), next);
  }

  reachedIn(key: string, next: number): void {
    this.#implied.set(key, next);
  }

  /** Call this after an empty poll. */
  record(consumer: Pick<Consumer<unknown, unknown>, "assignment" | "position">, at: Micros): void {
    const offsets: NextOffset[] = [];
    for (const place of consumer.assignment()) {
      const key = this.#names.of(place.topic, place.partition);
      const offset = consumer.position(place);
      if (offset === null || offset === (this.#implied.get(key) ?? 0)) continue;
      this.#implied.set(key, offset);
      offsets.push({ key, offset });
    }
    if (offsets.length > 0)
      this.#recorder.instant(this.#process, "ok", "position", at, { offsets });
  }
}
