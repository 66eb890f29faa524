/** When the writers of a trial had work, and when they needed it. */
import type { Span } from "../../observe/spans.ts";
import type { Micros } from "../../sim/index.ts";

/** When the written faults of a trial were in force, and when its writers had work. */
export interface ClientWork {
  readonly faults: readonly FaultInForce[];
  readonly writers: readonly WriterWork[];
}

/** One time that a written fault was in force. */
export interface FaultInForce {
  /** The fault as it was written. */
  readonly fault: string;
  readonly from: Micros;
  readonly to: Micros;
  /** True if it hit only clients. */
  readonly isOnClients: boolean;
}

/** The work of one client in one topic. */
export interface WriterWork {
  readonly client: string;
  /** The topic's name, or `ZooKeeper` for one of the `zookeeperClients`. */
  readonly topic: string;
  /** True for one of the scenario's `producers`, which are the only clients that measure latency. */
  readonly isProducer: boolean;
  /** When it was running and sending. */
  readonly working: readonly Span[];
  /** When it was down or paused. */
  readonly stopped: readonly Span[];
}
