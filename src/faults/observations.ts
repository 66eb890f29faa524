/** The fault injector's observations, which feed logs, reports and the fingerprint. */
import type { Fault } from "./plan.ts";

/** Any observation about a fault that was injected. */
export type FaultObservation =
  /** Emitted before the fault takes effect. The fault is explicit, with node names only. */
  | { readonly kind: "FaultStarted"; readonly fault: Fault; readonly targets: readonly string[] }
  /** Emitted before the fault is reverted. Instant faults do not emit it. */
  | { readonly kind: "FaultEnded"; readonly fault: Fault; readonly targets: readonly string[] };
