/**
 * Turns the generators of fault plans into arbitraries that shrink. The generators themselves do not import
 * fast-check, because `trial explore` uses them where it is not installed.
 */
import * as fc from "fast-check";
import { READABLE_PLAN } from "../../analysis/shrink/timings.ts";
import type { FaultKind } from "../../faults/plan.ts";
import { type DenseLimits, DensePlans } from "./dense-plans.ts";
import type { FaultFields } from "./fault-fields.ts";
import { MixedPlans } from "./mixed-plans.ts";
import { originOf } from "./origins.ts";
import type { Pace } from "./pace.ts";
import { type RelatedLimits, RelatedPlans, relatedLimits, TARGETS } from "./related-plans.ts";
import type { PlanGenerator } from "./scenario/scenario-plans.ts";
import { shorterLists } from "./shrink-list.ts";
import { simplerFields, simplerPlans } from "./shrink-plan.ts";
import { diceOf } from "./situations.ts";
import { type Shrinks, shrinksOf } from "./versions.ts";

type Plan = readonly FaultFields[];
type Shrinker = fc.Arbitrary<Plan>["shrink"];

/** Adapts a generator to the trial's scenario file. */
export type Adapter = (plans: PlanGenerator) => PlanGenerator;

class PlanArbitrary extends fc.Arbitrary<Plan> {
  readonly #plans: PlanGenerator;
  readonly shrink: Shrinker;

  constructor(plans: PlanGenerator, shrink: Shrinker) {
    super();
    this.#plans = plans;
    this.shrink = shrink;
  }

  generate(random: fc.Random): fc.Value<Plan> {
    return new fc.Value(this.#plans.generate(diceOf(random)), undefined);
  }

  canShrinkWithoutContext(_plan: unknown): _plan is Plan {
    return false;
  }
}

export function relatedPlans(limits: RelatedLimits, adapt: Adapter): fc.Arbitrary<Plan> {
  return new PlanArbitrary(adapt(new RelatedPlans(limits)), (plan, context) =>
    shrinkShortPlan(plan, context, limits),
  );
}

export function densePlans(limits: DenseLimits, pace: Pace, adapt: Adapter): fc.Arbitrary<Plan> {
  return new PlanArbitrary(adapt(new DensePlans(limits, pace)), shrinkLongPlan);
}

export function mixedPlans(
  kinds: readonly FaultKind[] | undefined,
  pace: Pace,
  adapt: Adapter,
): fc.Arbitrary<Plan> {
  const limits = relatedLimits({ ...(kinds && { kinds }) }, pace);
  return new PlanArbitrary(adapt(new MixedPlans(kinds, pace)), (plan, context) => {
    // Another target or time could make a loss of data one that Kafka does not survive.
    const isShort = plan.length <= READABLE_PLAN && !plan.some((fault) => originOf(fault)?.loss);
    return isShort ? shrinkShortPlan(plan, context, limits) : shrinkLongPlan(plan, context);
  });
}

/** The context is the position of the last successful reduction. Earlier ones go last. */
function shrinkShortPlan(
  plan: Plan,
  context: unknown,
  { given, maxDuration, pace }: RelatedLimits,
): Shrinks<Plan> {
  // A scenario file may lack the topic `orders`.
  const [simplest] = given.targets ?? pace.site?.layout.servers ?? TARGETS;
  const values = simplerPlans(plan, simplest as string, maxDuration).map(
    (simpler, i) => new fc.Value(simpler, i),
  );
  const from = typeof context === "number" ? context : 0;
  return shrinksOf(values.slice(from), values.slice(0, from));
}

/** The context is the last removal, or else the position of the last simplification. */
function shrinkLongPlan(plan: Plan, context: unknown): Shrinks<Plan> {
  const shorter = shorterLists(plan, context, 1);
  const from = typeof context === "number" ? context : 0;
  const values = simplerFields(plan).map((simpler, i) => new fc.Value(simpler, i));
  const simpler = values.slice(from);
  return typeof context === "number" ? shrinksOf(simpler, shorter) : shrinksOf(shorter, simpler);
}
