/** A twin is the same trial with something changed. It is plain data, so that any worker can run it. */

import type { FaultInjector } from "../../faults/injector.ts";
import type { FaultPlan } from "../../faults/plan.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Micros, World } from "../../sim/index.ts";
import type { OptionsOf } from "../../trial/options.ts";
import type { RerunEnding } from "../../trial/variant/report.ts";
import type { Variant } from "../../trial/variant/variant.ts";
import { type Delivery, InputScript } from "../../workloads/input-script.ts";

/** From this time on, latencies, backoffs and other random choices follow the timing's number. */
export interface Timing {
  readonly from: Micros;
  readonly number: number;
}

export function applyTiming(world: World, timing: Timing | undefined): void {
  if (timing !== undefined) world.at(timing.from, () => world.random.branch(timing.number));
}

export interface Twin extends RerunEnding {
  readonly scenario: Scenario;
  readonly seed: string;
  /** Only a twin that stays in its thread may have a value here. */
  readonly variant: Variant | string | null;
  /** True if it is conclusive without any write, because the finding that it looks for needs none. */
  readonly allowIdle?: boolean;
  readonly startDate?: number;
  /** Faults at absolute times, which replace those of the scenario. */
  readonly plan?: FaultPlan;
  readonly timing?: Timing;
  /** At this time, all faults are healed and the later ones are dropped. */
  readonly faultsEndAt?: Micros;
  /** The inputs to deliver, in this order, and the seed of the trial that generated them. */
  readonly load?: Delivery & { readonly seed: string };
}

export type TwinOptions = OptionsOf<{ readonly world: World; readonly injector: FaultInjector }>;

/** Returns the options of the trial that runs a twin. */
export function twinOptions(
  { scenario, timing, faultsEndAt, load, ...twin }: Twin,
  backend: Pick<TwinOptions, "cluster" | "extensions">,
): TwinOptions {
  return {
    ...backend,
    ...twin,
    allowUnchanged: true,
    ...(load && { script: new InputScript(load.seed, load) }),
    scenario: { scenario, drawn: [] },
    onWorld({ world, injector }) {
      applyTiming(world, timing);
      if (faultsEndAt !== undefined) injector.healAt(faultsEndAt);
    },
  };
}
