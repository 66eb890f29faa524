/** Deadlines for work that a real node does in the background, which shows only in its results. */

import { TASK_MARGIN } from "../../../src/checks/invariants/duties/deadlines.ts";
import { formatTime, MILLISECOND, type Micros } from "../../../src/sim/index.ts";

/** Work that is due now. */
export interface Chore {
  /** Completes `b1 has not ...`. It identifies the chore, so it must change with any progress. */
  readonly omission: string;
  /** The period of the task that does it. */
  readonly withinMs: number;
}

export class Chores {
  /** The working time at which each open chore was first seen, or infinity once it has been reported. */
  #since = new Map<string, Micros>();

  /** Takes all chores that are due, and describes those that have just become overdue. */
  review(due: Iterable<Chore>, workingTime: Micros): string[] {
    const before = this.#since;
    this.#since = new Map();
    const overdue: string[] = [];
    for (const { omission, withinMs } of due) {
      const since = before.get(omission) ?? workingTime;
      const isOverdue = workingTime - since > withinMs * MILLISECOND + TASK_MARGIN;
      if (isOverdue) overdue.push(`has not ${omission} for ${formatTime(workingTime - since)}`);
      this.#since.set(omission, isOverdue ? Number.POSITIVE_INFINITY : since);
    }
    return overdue;
  }
}
