/**
 * Records a group member's work on the records of a poll. It lives outside the member's process, so that
 * the op can be completed after a crash.
 */
import { FunctionCode, Type } from "../observe/history/table.ts";
import type { Micros } from "../sim/index.ts";
import type { HistoryRecorder } from "./history-recorder.ts";

/** The error of work that was still going on. The rest of its records were not skipped. */
export const TRIAL_ENDED = "TRIAL_ENDED";

export class Processing {
  readonly #recorder: HistoryRecorder;
  /** The process that is at work, or null. */
  #process: number | null = null;
  /** How many of the poll's records are done. */
  count = 0;

  constructor(recorder: HistoryRecorder) {
    this.#recorder = recorder;
    recorder.onEnd((at) => this.interrupt(at, TRIAL_ENDED));
  }

  begin(process: number, at: Micros): void {
    if (this.#recorder.closed) return;
    this.#process = process;
    this.count = 0;
    this.#recorder.ops.plain(process, Type.Invoke, FunctionCode.Process, at);
  }

  end(at: Micros): void {
    if (this.#process === null) return;
    this.#recorder.ops.plain(this.#process, Type.Ok, FunctionCode.Process, at);
    this.#process = null;
  }

  interrupt(at: Micros, error: string): void {
    if (this.#process === null) return;
    this.#recorder.record(this.#process, "info", "process", at, [], { count: this.count, error });
    this.#process = null;
  }
}
