/** The operator's list of operations, which grows while the load runs, and how far each has got. */
import { type AdminOperation, describeOperation } from "./admin.ts";

/** Its fields are options of `adminWorkload`, and outlive the operator's process. */
export class Agenda {
  readonly operations: AdminOperation[];
  readonly begun: Set<AdminOperation> = new Set();
  readonly unfinished: Map<string, Set<AdminOperation>> = new Map();
  #schedule: (added: readonly AdminOperation[]) => void = () => {};

  constructor(timed: readonly AdminOperation[]) {
    this.operations = timed.toSorted((a, b) => a.at - b.at);
  }

  /** Each process of the operator replaces the listener of the one before it. */
  readonly onAdded = (schedule: (added: readonly AdminOperation[]) => void): void => {
    this.#schedule = schedule;
  };

  /** Moves that are added together, and have the same time, are one plan. */
  add(operations: readonly AdminOperation[]): void {
    this.operations.push(...operations);
    this.#schedule(operations);
  }

  isAnswered(operation: AdminOperation): boolean {
    if (!this.begun.has(operation)) return false;
    return this.unfinished.get(describeOperation(operation))?.has(operation) !== true;
  }
}
