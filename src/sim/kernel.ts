/**
 * The parts of the world that timers, processes and connections need: time, the event queue,
 * randomness and observers.
 *
 * This is separate from `World` so that they can be written and tested without importing it.
 */
import type { EventQueue } from "./event-queue.ts";
import type { Limits } from "./limits.ts";
import type { Observation } from "./observation.ts";
import type { RandomStreams } from "./random.ts";
import type { Micros } from "./time.ts";

/** Kinds of kernel events; an integer switch dispatches them. */
export const EventKind = {
  /** `target` is a Timer. */
  Timer: 1,
  /** `target` is the receiving Endpoint, `arg` the sequence number, `data` the message. */
  Deliver: 2,
  /** `target` is an Endpoint, and `arg` is a lifecycle step. */
  Connection: 3,
  /** `target` is a process that can now work on its backlog. */
  Gate: 4,
  /** `target` is a disk operation that completes. */
  Disk: 5,
  /** `target` is a path whose oldest message has passed the limits of its nodes. */
  Transfer: 6,
} as const;

export interface Kernel {
  readonly now: Micros;
  readonly queue: EventQueue;
  readonly random: RandomStreams;
  readonly limits: Limits;
  /** Checked mode: messages are deep-frozen when sent. */
  readonly checked: boolean;
  /** Whether a failed process assertion ends the run. */
  readonly asserts: boolean;
  /** Decides how far the timers of each node's first process have run. At 0, they have just started. */
  readonly phase: number;
  observe(observation: Observation, node: number): void;
  observeStep(step: Observation, node: number): void;
}

/** Work that a process runs as one turn, such as a timer, a delivery or a disk completion. */
export interface Task {
  run(arg: number, data: unknown): void;
}
