/** The events that a result tells. Types only. */
import type { Micros } from "../sim/index.ts";
import type { BlamedFault } from "./outcome/outages/root-causes.ts";

/** A fault, an operator action or an election. */
export interface TimelineEvent {
  readonly at: Micros;
  readonly description: string;
}

/** One event in the story of a loss or a violation. */
export interface StoryLine extends TimelineEvent {
  /** The faults that this line describes and blames. It is empty for a fault that is only context. */
  readonly faults: readonly BlamedFault[];
  /** If the line describes the acknowledgment of lost records, this is their number. */
  readonly lost?: number;
  /** If the line shows where your variant differed from Kafka, this names the decision. */
  readonly decision?: string;
}

/** One observed event in a trial's narrative. */
export interface NarratedEvent extends StoryLine {
  /** What the event is about. Later releases may add kinds. */
  readonly kind:
    | "fault"
    | "repair"
    | "operation"
    | "custom"
    | "node"
    | "quorum"
    | "session"
    | "controller"
    | "election"
    | "isr"
    | "log"
    | "record"
    | "client"
    | "rejection"
    | "harm"
    | "finding";
  /** The event's place in order of importance, from 0. A short story has the events with the lowest ranks. */
  readonly rank: number;
  /** Set for a fault that the scenario lists. */
  readonly isWritten?: true;
  /** Set for a step of the harm that the story is about, and for a fault that it blames. */
  readonly isEssential?: true;
  /**
   * Set for a further event that a short story shows, such as a written fault, its election or a lasting
   * error.
   */
  readonly isRelevant?: true;
  /** Replaces the description in a short story. It is empty if another event's `brief` includes this one. */
  readonly brief?: string;
  /** True if only `--verbose` shows the event. */
  readonly isMinor: boolean;
}
