/** Records when the records of a scenario's producers were due, and when they were acknowledged. */
import type { Micros } from "../sim/index.ts";

export class LoadMeter {
  /** When each record was due, in order. */
  readonly dueAt: Micros[] = [];
  /** When each acknowledgment arrived, in order. */
  readonly acknowledgedAt: Micros[] = [];
  /** For each acknowledgment, the time since its record was due. */
  readonly latencies: Micros[] = [];
  /** The sends that ended without an acknowledgment. */
  failed = 0;

  due(at: Micros): void {
    this.dueAt.push(at);
  }

  acknowledged(dueAt: Micros, at: Micros): void {
    this.acknowledgedAt.push(at);
    this.latencies.push(at - dueAt);
  }
}
