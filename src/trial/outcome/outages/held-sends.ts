/**
 * An application's transactional send completes with its transaction, but does not wait for Kafka all that
 * time. It waits until it is written, and again from the application's request to commit or abort.
 */
import type { HistoryTable } from "../../../observe/history/table.ts";
import type { Micros } from "../../../sim/index.ts";
import type { Readers } from "../records/readers.ts";
import type { WriteStalls } from "./write-stalls.ts";

interface Step {
  readonly at: Micros;
  readonly kind: "acknowledged" | "sent";
  readonly client: number;
  readonly partition: number;
}

export class HeldSends {
  readonly #writes: WriteStalls;
  readonly #steps: Step[] = [];
  #next = 0;

  constructor(ops: HistoryTable, readers: Readers, writes: WriteStalls) {
    this.#writes = writes;
    for (let position = 0; position < ops.length; position++) {
      const extras = ops.extrasAt(position);
      if (extras?.writtenAt === undefined) continue;
      const client = readers.clientIndex(ops.process[position] as number);
      if (client < 0) continue;
      const partition = ops.values.keys[ops.rowValue[ops.rowStart(position)] as number] as number;
      const resumedAt = extras.endRequestedAt ?? (ops.time[position] as number);
      this.#steps.push(
        { at: extras.writtenAt, kind: "acknowledged", client, partition },
        { at: Math.max(extras.writtenAt, resumedAt), kind: "sent", client, partition },
      );
    }
    this.#steps.sort((a, b) => a.at - b.at);
  }

  /** Tells the write stalls which sends have stopped or resumed waiting by this time. */
  advance(to: Micros): void {
    for (; this.#next < this.#steps.length; this.#next++) {
      const { at, kind, client, partition } = this.#steps[this.#next] as Step;
      if (at > to) return;
      this.#writes[kind](client, partition, at);
    }
  }
}
