/** Counts the sends of some clients while the history grows. */
import { FunctionCode, Type } from "../observe/history/table.ts";
import type { HistoryRecorder } from "./history-recorder.ts";

export interface SendCounts {
  readonly invoked: number;
  readonly acknowledged: number;
  readonly pending: number;
}

export class SendCounter {
  readonly #recorder: HistoryRecorder;
  readonly #names: readonly string[];
  readonly #counts = { invoked: 0, acknowledged: 0, pending: 0 };
  /** The position of the first op that has not been counted. */
  #next = 0;

  constructor(recorder: HistoryRecorder, names: readonly string[]) {
    this.#recorder = recorder;
    this.#names = names;
  }

  count(): SendCounts {
    const { ops, clients } = this.#recorder;
    const own = clients.filter(({ name }) => this.#names.includes(name));
    const counts = this.#counts;
    for (; this.#next < ops.length; this.#next++) {
      if (ops.functionAt(this.#next) !== FunctionCode.Send) continue;
      const process = ops.processes[ops.process[this.#next] as number] as number;
      if (!own.some(({ first, count }) => first <= process && process < first + count)) continue;
      const type = ops.typeAt(this.#next);
      counts.pending += type === Type.Invoke ? 1 : -1;
      if (type === Type.Invoke) counts.invoked++;
      if (type === Type.Ok) counts.acknowledged++;
    }
    return { ...counts };
  }
}
