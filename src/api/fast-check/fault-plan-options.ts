/** The options of a fault plan. */
import type { LayerName } from "../../faults/dense-layers.ts";
import type { MaxDown } from "../../faults/max-down.ts";
import type { FaultKind } from "../../faults/plan.ts";

export type { MaxDown };

/** The options of `faultPlans`. */
export interface FaultPlanOptions {
  /**
   * Mixes dense and related faults, adds faults of disks, and destroys data wherever Kafka promises to
   * survive that. Use it unless your claim is about particular faults. The only other options that it takes
   * are `kinds` and `maxDown`.
   */
  readonly mixed?: boolean;
  /**
   * Generates about 35 short faults on one layer, so that each lands in the recovery from the last. With
   * true, each run chooses a layer. `maxFaults`, `within` and `maxDuration` then apply only if you set them.
   */
  readonly dense?: boolean | LayerName;
  /**
   * The kinds to generate, or `"all"`. The default leaves out the kinds that only a broker can have and,
   * without `mixed`, those that can destroy data on a disk. A kind that you name may destroy any data.
   */
  readonly kinds?: readonly FaultKind[] | "all";
  /** Target expressions, simplest first. The default covers roles, brokers, the quorum and clients. */
  readonly targets?: readonly string[];
  /** The triggers that some faults wait for, such as `"isr(orders-0) shrinks"`, or false for none. */
  readonly triggers?: readonly string[] | false;
  /** The maximum number of faults in a plan. Defaults to 4. */
  readonly maxFaults?: number;
  /**
   * With the part `scenario`: the most that may be down at once, such as `{ zones: 1 }`. A server counts from
   * the start of any fault on it until it is back.
   */
  readonly maxDown?: MaxDown;
  /** Faults start within this time after the load starts. Defaults to `"6s"`, scaled to the timeouts. */
  readonly within?: string;
  /**
   * The longest that a fault lasts. By default, that is `"6s"`, scaled to the timeouts, except for the
   * occasional fault that outlasts a client's timeout.
   */
  readonly maxDuration?: string;
}
