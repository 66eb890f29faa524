/** The fault injector's observations, which feed logs, reports and the fingerprint. */
import type { Fault } from "./plan.ts";

/** Any observation about a fault that was injected. */
export type FaultObservation =
  /** A fault is about to take effect. It is explicit, with node names only. */
  | {
      readonly kind: "FaultStarted";
      /** The fault, with its `kind` and the fields of that kind. Its times are in microseconds. */
      readonly fault: Fault;
      /** The names of the nodes that the fault hits, such as `b1`. */
      readonly targets: readonly string[];
    }
  /** A fault is about to be reverted. Instant faults do not emit it. */
  | {
      readonly kind: "FaultEnded";
      /** The fault of `FaultStarted`. If it was ended early, `duration` is the time that it lasted. */
      readonly fault: Fault;
      /** The names of the nodes that the fault hit, such as `b1`. */
      readonly targets: readonly string[];
    };
