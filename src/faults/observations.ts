/** The fault injector's observations, which feed logs, reports and the fingerprint. */
import type { Stall } from "../observe/declared-effects.ts";
import type { Fault } from "./plan.ts";

/** Any observation about a fault that was injected. */
export type FaultObservation = {
  /**
   * The fault, with its `kind` and the fields of that kind. Its times are in microseconds. If it
   * was ended early, `FaultEnded` has the `duration` that it lasted.
   */
  readonly fault: Fault;
  /** The names of the nodes that the fault hits, such as `b1`. */
  readonly targets: readonly string[];
  /**
   * Set if the fault blocks a running process. `syncs` blocks only the work that waits for a sync,
   * and `threads` can block any work.
   */
  readonly stalls?: Stall;
} & (
  | {
      /** A fault is about to take effect. It is explicit, with node names only. */
      readonly kind: "FaultStarted";
    }
  | {
      /** A fault is about to be reverted. Instant faults do not emit it. */
      readonly kind: "FaultEnded";
    }
);
