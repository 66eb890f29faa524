/** The batches whose outcome has not been reported, oldest first. An outage can pile up many of them. */
import { Fifo } from "../../../util/fifo.ts";
import type { ProducerBatch } from "./partition-queue.ts";

export class IncompleteBatches {
  length = 0;
  /** A batch that is done stays here until all older ones are. */
  readonly #batches = new Fifo<ProducerBatch>();

  get oldest(): ProducerBatch | undefined {
    return this.#batches.first;
  }

  add(batch: ProducerBatch): void {
    this.#batches.push(batch);
    this.length++;
  }

  replace(batch: ProducerBatch, parts: readonly ProducerBatch[]): void {
    this.#batches.replace(batch, parts);
    this.length += parts.length - 1;
  }

  /** Marks a batch as done. */
  finish(batch: ProducerBatch): void {
    batch.done = true;
    this.length--;
    while (this.#batches.first?.done === true) this.#batches.shift();
  }

  toArray(): ProducerBatch[] {
    return this.#batches.toArray().filter(({ done }) => !done);
  }
}
