/** The results of the operator's actions and procedures. Types only. */
import type { Micros } from "../../../sim/index.ts";
import type { CopyProgress } from "../../progress/copies.ts";

/** One action of the operator. The moves that have the same time are one action. */
export interface ActionResult {
  /** Such as `reassign` or `delete-topic`. */
  readonly kind: string;
  /** Such as `reassign orders-0 to 2,3,4`, or `reassign 50 partitions of orders`. */
  readonly operation: string;
  /** When the operator started it. */
  readonly from: Micros;
  /**
   * When it ended, or null if it ended only after the load, or never. A reassignment ends when its last
   * partition has stopped moving, a deletion when its topic is gone, and any other action with its response.
   */
  readonly to: Micros | null;
  /** The time until its end, or until the end of the load. If it never ended, that of the trial. */
  readonly duration: Micros;
  /** When it ended, if that was only after the load, and so sooner than under load. */
  readonly endedAfterLoad?: Micros;
  /** How far its unfinished moves were when the load ended. Absent if they had nothing left to copy. */
  readonly progress?: CopyProgress;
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
  /** The moves that had not ended by the end of `duration`. */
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

/** How long a rolling restart, a plan of moves or a chain of waits took under load. */
export interface ProcedureTime {
  /** A chain is an entry of `faults` or `admin`, and those below it that wait for the one above. */
  readonly kind: "restart" | "moves" | "chain";
  /** Such as `"rolling-restart brokers"`, with the quotes. */
  readonly description: string;
  /** When its first step began. */
  readonly from: Micros;
  /** Until its last step had ended and its brokers were in sync, or else until the end of the load. */
  readonly time: Micros;
  /** `endless` means that it waited for a copy that never ends at this load, or for a lost broker. */
  readonly state: "ended" | "unfinished" | "endless";
  /** How many of its restarts, moves or entries had ended under load. */
  readonly steps: number;
  /** How far its copies were when the load ended. Absent if it had nothing left to copy. */
  readonly progress?: CopyProgress;
}
