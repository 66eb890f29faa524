/** Generates fault plans for a user's scenario: in its names, within its load, and within `maxDown`. */

import { KINDS } from "../../../faults/plan.ts";
import type { Dice } from "../../../scenario/situations/schedule.ts";
import { formatDuration, type Micros } from "../../../sim/index.ts";
import { type FaultFields, kindOf, TIME_STEP, timeOf } from "../fault-fields.ts";
import type { FaultPlanOptions } from "../fault-plan-options.ts";
import { type Origin, originOf, withOrigin } from "../origins.ts";
import type { Pace } from "../pace.ts";
import { aimAtNodes, RelatedPlans, relatedLimits } from "../related-plans.ts";
import { drawOutages, type OutageLimits } from "./outages.ts";
import { isRollingKind, PlanLimit } from "./plan-limit.ts";
import { inNamesOf, placesOf, type Site } from "./site.ts";

type Plan = readonly FaultFields[];

export interface PlanGenerator {
  generate(dice: Dice): Plan;
}

/** A plan is generated again if all of its faults had to be left out. */
const MAX_ATTEMPTS = 50;

export class ScenarioPlans implements PlanGenerator {
  readonly #usual: PlanGenerator;
  readonly #related: RelatedPlans;
  readonly #limits: OutageLimits;
  /** Of 6 plans, this many are outages. */
  readonly #outageShare: number;

  /** `usual` generates the plans that a generated cluster would get. Throws RangeError. */
  constructor(usual: PlanGenerator, given: FaultPlanOptions, pace: Pace, site: Site) {
    const { maxDown, dense, targets = [] } = given;
    const limit = maxDown === undefined ? null : new PlanLimit(site.layout, maxDown);
    const related = relatedLimits(given, pace);
    this.#usual = usual;
    this.#related = new RelatedPlans({ ...related, given });
    this.#limits = { site, given, limit, load: pace.load, maxFaults: related.maxFaults };
    this.#outageShare = dense || pace.offer || pace.longFault ? 0 : limit === null ? 2 : 4;
    const canRoll = related.kinds.some((kind) => isRollingKind({ [kind]: "" }));
    const excessive = targets.find((target) => limit?.allowsTargets([target]) === false);
    if (excessive !== undefined && !(canRoll && Array.isArray(given.kinds)))
      throw new RangeError(`targets: "${excessive}" can have more nodes than maxDown allows`);
  }

  generate(dice: Dice): Plan {
    const { mixed, dense, maxDown } = this.#limits.given;
    const marks = { ...(mixed && { isMixed: mixed }), ...(dense && { dense }), maxDown };
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const isOutage = dice.between(1, 6) <= this.#outageShare || attempt >= MAX_ATTEMPTS / 2;
      const drawn = isOutage ? this.#outages(dice) : this.#inOwnNames(this.#usual.generate(dice));
      const plan = this.#withinLimit(
        drawn.flatMap((fault) => withinLoad(fault, this.#limits.load)),
        dice,
      );
      if (plan.some((fault) => fault["when"] === undefined))
        return plan.map((fault) => withOrigin(fault, { ...originOf(fault), ...marks } as Origin));
    }
    throw new RangeError("faultPlans: its options allow no fault in this scenario");
  }

  #outages(dice: Dice): Plan {
    const { limit, given, site } = this.#limits;
    const { targets = [] } = given;
    // Only a rolling restart can have a target that exceeds the limit.
    if (targets.length > 0 && !targets.some((one) => limit?.allowsTargets([one]) ?? true))
      return this.#usual.generate(dice);
    const plan = this.#related.placeWhole(dice, drawOutages(this.#limits, dice));
    if (targets.length > 0 || site.layout.brokers.length === 0) return plan;
    // A rolling restart of one server would be a plain restart.
    return plan.map((fault) => {
      if (!isRollingKind(fault)) return fault;
      const brief = Math.ceil(site.layout.session / 4 / TIME_STEP) * TIME_STEP;
      const length = formatDuration(Math.min(timeOf(fault["for"]), brief));
      const whole = { ...fault, [kindOf(fault)]: "brokers", for: length };
      return withOrigin(whole, originOf(fault) as Origin);
    });
  }

  /** The targets and triggers that the user listed are already in the scenario's names. */
  #inOwnNames(plan: Plan): Plan {
    const { site, given } = this.#limits;
    const written: readonly unknown[] = [...(given.targets ?? []), ...(given.triggers || [])];
    return aimAtNodes(plan, site.clients).flatMap((fault) => {
      const fields = Object.entries(fault).map(([name, value]) => [
        name,
        typeof value === "string" && !written.includes(value) ? inNamesOf(site, value) : value,
      ]);
      if (fields.some(([, value]) => value === null)) return [];
      const { target: _target, peers: _peers, ...origin } = originOf(fault) as Origin;
      return withOrigin(Object.fromEntries(fields), origin);
    });
  }

  /** Keeps each fault in the first of its forms that fits in with the earlier faults, if there is one. */
  #withinLimit(plan: Plan, dice: Dice): Plan {
    const { limit, given, site } = this.#limits;
    if (limit === null) return plan;
    const hitsServer = (fault: FaultFields): boolean =>
      limit
        .select(String(fault[kindOf(fault)]))
        .some(({ among }) => among.some((name) => site.layout.servers.includes(name)));
    const kept: FaultFields[] = [];
    for (const fault of plan) {
      const fitting = this.#formsOf(fault, limit, dice).find(
        (form) => (given.targets || hitsServer(form)) && limit.allowsPlan([...kept, form]),
      );
      if (fitting !== undefined) kept.push(withOrigin(fitting, originOf(fault) as Origin));
    }
    return kept;
  }

  /** The fault itself comes first, and then the same fault on fewer or other nodes. */
  #formsOf(given: FaultFields, { recovery }: PlanLimit, dice: Dice): FaultFields[] {
    const { site, given: options } = this.#limits;
    const kind = kindOf(given);
    const fault = isRollingKind(given) ? { ...given, by: formatDuration(recovery) } : given;
    // Kafka might not survive the same loss of data on another node.
    if (options.targets !== undefined || originOf(given)?.loss !== undefined) return [fault];
    const { brokers, quorum } = site.layout;
    const others = KINDS[kind].needsBroker ? brokers : [...placesOf(site), ...brokers, ...quorum];
    const first = dice.between(0, others.length - 1);
    const own = String(fault[kind]);
    const isGroup = !/^(all|any\(.*|.*clients.*|[a-z-]+\d+)$/.test(own);
    const targets = [isGroup ? `any(${own})` : [], others.slice(first), others.slice(0, first)];
    const { shape: _shape, peers, ...plain } = fault;
    const aimedAt = (target: string): FaultFields => ({
      ...plain,
      [kind]: target,
      ...(peers !== undefined && peers !== target && { peers }),
    });
    return [fault, ...targets.flat().map(aimedAt)];
  }
}

/** All faults end with the load, so a plan says no more than what can happen. */
function withinLoad(fault: FaultFields, load: Micros): Plan {
  const left = load - (fault["at"] === undefined ? 0 : timeOf(fault["at"]));
  if (left <= 0) return [];
  if (fault["for"] === undefined || timeOf(fault["for"]) <= left) return [fault];
  return [withOrigin({ ...fault, for: formatDuration(left) }, originOf(fault) as Origin)];
}
