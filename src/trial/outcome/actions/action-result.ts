/** The results of the operator's actions. Types only. */
import type { Micros } from "../../../sim/index.ts";

/** One action of the operator. The moves that have the same time are one action. */
export interface ActionResult {
  /** Such as `reassign` or `delete-topic`. */
  readonly kind: string;
  /** Such as `reassign orders-0 to 2,3,4`, or `reassign 50 partitions of orders`. */
  readonly operation: string;
  /** When the operator started it. */
  readonly from: Micros;
  /**
   * When it ended, or null if it had not by the end of the trial. A reassignment ends when its last
   * partition has stopped moving, a deletion when its topic is gone, and any other action with its response.
   */
  readonly to: Micros | null;
  /** The time until its end, or until the end of the trial. */
  readonly duration: Micros;
  /** Kafka's name for the first error with which it or one of its moves ended, or null. */
  readonly error: string | null;
  /** Absent unless it is a reassignment. */
  readonly moves?: MoveCounts;
  /** What it waited for, longest first. It is empty if the action ended within two seconds. */
  readonly waits: readonly ActionWait[];
}

/** The moves of a reassignment, by how they ended. */
export interface MoveCounts {
  readonly completed: number;
  /** The moves that were canceled or replaced, or whose topic was deleted. */
  readonly superseded: number;
  /** The moves whose request failed, and that did not start. */
  readonly failed: number;
  /** The moves that had not ended when the trial did. */
  readonly unfinished: number;
}

/** A state that held up an action. */
export interface ActionWait {
  /** The state as a clause, such as `waiting for b3, which is down`. */
  readonly description: string;
  /** When it first held up the action. */
  readonly from: Micros;
  /** For how long it held up at least one part of the action. Several moves can wait for different things. */
  readonly duration: Micros;
  /** How many moves it held up. Absent unless the action is a reassignment. */
  readonly moves?: number;
}
