/** Validates the options of `faultPlans`, and selects the generator that they ask for. */

import type * as fc from "fast-check";
import { LAYER_NAMES } from "../../faults/dense-layers.ts";
import { NO_LIMIT, UNITS } from "../../faults/max-down.ts";
import { FAULT_KINDS, type FaultKind } from "../../faults/plan.ts";
import { parseTarget } from "../../faults/targets.ts";
import { checkTrigger } from "../../faults/triggers/index.ts";
import type { WrittenFault } from "../../faults/written.ts";
import { type FaultFields, hasFixedDuration } from "./fault-fields.ts";
import type { FaultPlanOptions, MaxDown } from "./fault-plan-options.ts";
import { checkCount, checkList, checkNames, checkOptions } from "./options.ts";
import { Paced } from "./paced.ts";
import { type Adapter, densePlans, mixedPlans, relatedPlans } from "./plan-arbitraries.ts";
import {
  exercisedOptions,
  kindsOf,
  MAX_FAULTS,
  relatedLimits,
  timeLimitOf,
} from "./related-plans.ts";
import { type PlanGenerator, ScenarioPlans } from "./scenario/scenario-plans.ts";

const LIMITS = ["dense", "targets", "triggers", "maxFaults", "within", "maxDuration"] as const;

const givenOptions = new WeakMap<object, FaultPlanOptions>();

/** Returns undefined unless the generator is the result of `faultPlans`, with nothing around it. */
export function optionsOfPlans(plans: object): FaultPlanOptions | undefined {
  return givenOptions.get(plans);
}

/**
 * Generates lists of faults. Most lists contain related faults, such as isolating a leader and then killing
 * it. Every list has at least one fault with a fixed time, so that something fires. Plans shrink toward
 * fewer, earlier and shorter faults with default fields.
 *
 * @throws RangeError if an option is invalid or cannot take effect.
 * @example
 * faultPlans({ mixed: true });
 * faultPlans({ maxDown: { zones: 1 } });
 * faultPlans({ kinds: ["kill", "partition", "loss"], maxFaults: 6 });
 */
export function faultPlans(options: FaultPlanOptions = {}): fc.Arbitrary<readonly WrittenFault[]> {
  checkPlanOptions(options);
  const { mixed, dense, targets, maxFaults } = options;
  const kinds = kindsOf(options);
  const plans = new Paced<readonly FaultFields[]>((pace) => {
    const adapt: Adapter = (usual) =>
      pace.site
        ? new ScenarioPlans(usual, options, pace, pace.site)
        : withoutScenario(usual, options);
    if (mixed) return mixedPlans(options.kinds && kinds, pace, adapt);
    if (!dense) return relatedPlans(relatedLimits(options, pace), adapt);
    const limits = {
      dense,
      kinds,
      targets,
      maxFaults,
      within: timeLimitOf(options, "within"),
      maxDuration: timeLimitOf(options, "maxDuration"),
      optionsOf: (kind: FaultKind, target: string) => exercisedOptions(options, kind, target),
    };
    return densePlans(limits, pace, adapt);
  });
  givenOptions.set(plans, options);
  return plans as fc.Arbitrary<unknown> as fc.Arbitrary<readonly WrittenFault[]>;
}

/** Only a scenario file says which nodes there are. */
function withoutScenario(plans: PlanGenerator, { maxDown }: FaultPlanOptions): PlanGenerator {
  if (maxDown === undefined) return plans;
  return {
    generate() {
      throw new RangeError(
        'maxDown: needs a property with a scenario, as in scenario: "shop.yaml"',
      );
    },
  };
}

function checkMaxDown(maxDown: MaxDown): void {
  checkOptions("maxDown limit", maxDown, UNITS);
  const limits = Object.entries(maxDown).filter(([, count]) => count !== undefined);
  if (limits.length === 0) throw new RangeError(`maxDown: ${NO_LIMIT}`);
  for (const [unit, count] of limits) checkCount(`maxDown.${unit}`, count, 1);
}

function checkPlanOptions(options: FaultPlanOptions): void {
  checkOptions("faultPlans option", options, ["mixed", "kinds", "maxDown", ...LIMITS]);
  if (options.maxDown !== undefined) checkMaxDown(options.maxDown);
  const { mixed = false, dense = false, targets, maxFaults = MAX_FAULTS } = options;
  if (typeof mixed !== "boolean")
    throw new RangeError(`mixed: expected true or false, not ${JSON.stringify(mixed)}`);
  const limit = LIMITS.find((name) => options[name] !== undefined);
  if (mixed && limit !== undefined)
    throw new RangeError(
      `${limit}: cannot be combined with mixed, which takes only kinds and maxDown`,
    );
  if (typeof dense !== "boolean") checkNames("layer", [String(dense)], LAYER_NAMES);
  const kinds = kindsOf(options);
  checkList("kinds", kinds, "kind of fault");
  checkNames("fault kind", kinds, FAULT_KINDS);
  checkCount("maxFaults", maxFaults, 1);
  const triggers = options.triggers === false ? [] : (options.triggers ?? []);
  if (!Array.isArray(triggers)) throw new RangeError("triggers: expected a list, or false");
  for (const trigger of triggers) checkTrigger(trigger);
  if (maxFaults === 1 && triggers.length > 0) {
    throw new RangeError("triggers: one fault has a fixed time, so maxFaults must be at least 2");
  }
  if (dense && options.triggers)
    throw new RangeError("triggers: has no effect on dense faults, which all have a fixed time");
  if (options.maxDuration !== undefined && kinds.every(hasFixedDuration)) {
    throw new RangeError(`maxDuration: has no effect on ${kinds.join(", ")}`);
  }
  if (targets !== undefined) checkList("targets", targets, "target");
  // A plain word can be a node of a `Simulation`. The code that runs the plan rejects it if it is not.
  for (const target of targets ?? []) if (!/^[a-z][a-z0-9-]*$/.test(target)) parseTarget(target);
}
