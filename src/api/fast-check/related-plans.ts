/**
 * Generates fault plans in the notation of scenario files: a pattern of related faults, plus independent
 * ones. A new kind of fault needs no code here.
 */

import { actsLike, kindsLike } from "../../faults/alike.ts";
import { DENSE_KINDS } from "../../faults/dense.ts";
import { type FaultKind, KINDS, MODEL_FAULT_KINDS } from "../../faults/plan.ts";
import { TRIGGERS } from "../../faults/triggers/index.ts";
import { stepOfTrigger } from "../../faults/triggers/rollouts.ts";
import type { WrittenFault } from "../../faults/written.ts";
import { WORK_IN_FLIGHT } from "../../scenario/situations/library/patterns.ts";
import { CUT, DOWN, EFFECTS, type Step } from "../../scenario/situations/pattern.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import { formatDuration, type Micros, SECOND } from "../../sim/index.ts";
import {
  type FaultFields,
  hasFixedDuration,
  kindOf,
  TIME_STEP,
  timeOf,
  valuesOf,
} from "./fault-fields.ts";
import { generatePattern, leadUpTo, longOutage } from "./fault-patterns.ts";
import type { FaultPlanOptions } from "./fault-plan-options.ts";
import { readDuration } from "./options.ts";
import {
  nameOfInput,
  type Origin,
  originOf,
  type WorkloadNodes,
  type WorkloadRole,
  withOrigin,
} from "./origins.ts";
import { FAULT_WINDOW, type Pace, windowOf } from "./pace.ts";
import { placesOf, type Site } from "./scenario/site.ts";
import type { Workload } from "./workloads.ts";

/** These use ZooKeeper's terms. `trialProperty` translates them for a KRaft cluster. */
export const TARGETS = [
  "leader(orders-0)",
  "b1",
  "any(brokers)",
  "controller",
  "any(followers(orders-0))",
  "followers(orders-0)",
  "zk-leader",
  "any(zookeeper)",
  "isr(orders-0)",
  "brokers",
  "zookeeper",
  "coordinator",
];
const ENSEMBLE_TARGETS = [
  "zk-leader",
  "any(zookeeper)",
  "zk-followers",
  "zookeeper",
  "any(clients)",
];
const QUORUM_OUTAGES: readonly FaultKind[] = [
  "kill",
  "stop",
  "power-off",
  "pause",
  "partition",
  "clog",
];
/** Twice the longest of the quorum's timeouts, with `timeouts: fast`. */
const LONGEST_QUORUM_OUTAGE: Micros = 4 * SECOND;
/** The default of `maxFaults`, unless the plan is dense or mixed. */
export const MAX_FAULTS = 4;
const PEERS = ["brokers", "servers", "zookeeper", "clients"];

/** The target of each role until `aimAtWorkload` knows better. These exist in every scenario. */
const ROLES: { readonly [Role in WorkloadRole]: string } = {
  consumer: "any(clients)",
  producer: "any(clients)",
  coordinator: "any(brokers)",
};

/** Every trigger that needs no application, transactions, rollout or particular control plane. */
const USUAL_TRIGGERS = [
  ...new Set(TRIGGERS.flatMap(({ when, danger }) => (danger?.only ? [] : (when?.form ?? [])))),
].filter((form) => !/^(app|transaction)\(/.test(form) && stepOfTrigger(form) === null);

export interface RelatedLimits {
  readonly kinds: readonly FaultKind[];
  readonly triggers: readonly string[];
  readonly maxFaults: number;
  readonly within: Micros;
  readonly maxDuration: Micros;
  readonly pace: Pace;
  readonly given: FaultPlanOptions;
}

/** The kinds that a plan has unless the user names others. */
export function usualKinds(isDense: boolean): FaultKind[] {
  return (isDense ? DENSE_KINDS : MODEL_FAULT_KINDS).filter(
    (kind) => !KINDS[kind].losesData && !KINDS[kind].needsBroker,
  );
}

export function kindsOf({ kinds, dense }: FaultPlanOptions): readonly FaultKind[] {
  return kinds === "all" ? MODEL_FAULT_KINDS : (kinds ?? usualKinds(Boolean(dense)));
}

export function timeLimitOf(
  options: FaultPlanOptions,
  name: "within" | "maxDuration",
): Micros | undefined {
  return options[name] == null ? undefined : readDuration(name, options[name]);
}

/** Fills in the defaults of valid options. */
export function relatedLimits(given: FaultPlanOptions, pace: Pace): RelatedLimits {
  const limits = {
    kinds: kindsOf(given),
    triggers: given.triggers === false ? [] : (given.triggers ?? USUAL_TRIGGERS),
    maxFaults: given.maxFaults ?? MAX_FAULTS,
    within: timeLimitOf(given, "within") ?? windowOf(pace),
    maxDuration: timeLimitOf(given, "maxDuration") ?? pace.scale * FAULT_WINDOW,
    pace,
    given,
  };
  return pace.isEnsemble ? withoutBrokers(limits) : limits;
}

/** Replaces the defaults that need Kafka. */
function withoutBrokers({ given, ...limits }: RelatedLimits): RelatedLimits {
  const kinds = limits.kinds.filter(
    (kind) => !KINDS[kind].needsBroker && !KINDS[kind].untilExpired,
  );
  return {
    ...limits,
    kinds: Array.isArray(given.kinds) ? limits.kinds : kinds,
    triggers: given.triggers || [],
    given: { ...given, targets: given.targets ?? ENSEMBLE_TARGETS },
  };
}

type Plan = readonly FaultFields[];

export class RelatedPlans {
  readonly #limits: RelatedLimits;

  constructor(limits: RelatedLimits) {
    this.#limits = limits;
  }

  generate(dice: Dice): Plan {
    const { maxFaults, pace } = this.#limits;
    const offered = pace.offer?.take("faults", (faults) =>
      this.#objection(faults as Plan),
    ) as Plan | null;
    if (offered)
      return offered.map((one) => this.#fault(kindOf(one), String(one[kindOf(one)]), one));
    const plan = this.#long(dice) ?? this.#place(dice, this.#pattern(dice)).slice(0, maxFaults);
    const hasPattern = plan.length > 0;
    plan.push(...this.#surroundings(dice).slice(0, maxFaults - plan.length));
    // Further faults can spoil a pattern, so half of the patterns get none.
    const isComplete = hasPattern && dice.pick([false, true]);
    const length = isComplete ? plan.length : dice.between(Math.max(1, plan.length), maxFaults);
    while (plan.length < length) plan.push(this.#independent(dice, plan.length > 0));
    return plan;
  }

  /** Turns steps into faults that keep their lengths, unless the user set `maxDuration`. */
  placeWhole(dice: Dice, steps: readonly Step[]): Plan {
    const { given, pace } = this.#limits;
    if (given.maxDuration !== undefined) return this.#place(dice, steps);
    return new RelatedPlans({ ...this.#limits, maxDuration: pace.load }).#place(dice, steps);
  }

  /** Returns why the options rule out a situation's faults, or null. */
  #objection(plan: Plan): string | null {
    const { kinds, triggers, maxFaults, within, maxDuration, pace, given } = this.#limits;
    if (given.maxDown !== undefined) return "Its faults may exceed maxDown.";
    if (plan.length > maxFaults) return "It has more faults than maxFaults.";
    if (plan.every(({ when }) => when)) return "None of its faults has a fixed time.";
    for (const fault of plan) {
      const [kind, { peers, when, at }] = [kindOf(fault), fault];
      const target = [fault[kind], peers].find(
        (one) => one && given.targets?.includes(String(one)) === false,
      );
      if (!kinds.includes(kind)) return `kinds lacks ${kind}.`;
      if (target !== undefined) return `targets lacks ${target}.`;
      if (when && given.triggers !== undefined && !triggers.includes(String(when)))
        return `triggers lacks ${when}.`;
      if (
        timeOf(at) > Math.min(within, pace.load) ||
        (!hasFixedDuration(kind) && timeOf(fault["for"]) > maxDuration)
      )
        return "Its faults are too late or too long.";
    }
    return null;
  }

  /** Returns null unless the pace calls for a long fault, and the options and the load allow it. */
  #long(dice: Dice): FaultFields[] | null {
    const { within, maxDuration, pace, given } = this.#limits;
    if (pace.longFault === null) return null;
    const { duration } = pace.longFault;
    if (within / 2 + duration > pace.load || (given.maxDuration && duration > maxDuration))
      return null;
    const [fault] = this.#place(dice, [longOutage(pace.longFault, dice)]) as [FaultFields];
    if (hasFixedDuration(kindOf(fault))) return null;
    const origin = { ...(originOf(fault) as Origin), isLong: true };
    return [withOrigin({ ...fault, for: inSteps(duration, duration) }, origin)];
  }

  /** The patterns concern partitions and clients. These faults add a failing quorum and a lossy network. */
  #surroundings(dice: Dice): FaultFields[] {
    const { kinds, within, maxDuration, pace, given } = this.#limits;
    if (given.targets !== undefined) return [];
    const faults: FaultFields[] = [];
    const outages = kinds.filter((kind) => actsLike(kind, ...QUORUM_OUTAGES));
    if (outages.length > 0 && dice.between(1, 3) === 1) {
      const kind = dice.pick(outages);
      const lasting = this.#for(kind, dice.between(0, pace.scale * LONGEST_QUORUM_OUTAGE));
      const target = dice.pick(["zk-leader", "zk-leader", "majority(zookeeper)"]);
      faults.push(this.#fault(kind, target, { ...this.#at(dice.between(0, within)), ...lasting }));
    }
    const [lossy] = kindsLike(["loss"], kinds);
    if (lossy !== undefined && dice.between(1, 3) === 1) {
      const rate = dice.pick(["1%", "3%", "10%"]);
      faults.push(
        this.#fault(lossy, "all", { ...this.#at(0), ...this.#for(lossy, maxDuration), rate }),
      );
    }
    return faults;
  }

  #pattern(dice: Dice): Step[] {
    const { kinds, pace } = this.#limits;
    const steps = generatePattern(dice);
    const canDegrade = steps.length > 0 && kindsLike(EFFECTS.degrade, kinds).length > 0;
    if (canDegrade && dice.pick([true, false])) steps.push(leadUpTo(dice.pick(steps), dice));
    return steps.map((step) => ({
      ...step,
      at: step.at * pace.scale,
      duration: step.duration * pace.scale,
    }));
  }

  /** Turns steps into faults that keep to the options. */
  #place(dice: Dice, steps: readonly Step[]): FaultFields[] {
    const { kinds, triggers, within, given } = this.#limits;
    const span = Math.max(1, ...steps.map(({ at }) => at));
    const scale = Math.min(1, Math.max(0, within - TIME_STEP) / span);
    // An early start leaves the cluster time to react before the load ends.
    const start = dice.between(0, (within - span * scale) / 2);
    const isAllowed = (target: string) => given.targets?.includes(target) ?? true;
    // A role that the user's targets lack gets the same substitute in every step.
    const substitutes = new Map(
      steps.map(({ target }) => [target, dice.pick(given.targets ?? [target])]),
    );
    return steps.map(({ effect, target, peers, direction, at, duration, when, isArmedLate }) => {
      const fitting = [
        ...[EFFECTS[effect], [...DOWN, ...CUT]].map((wanted) => [
          ...new Set(kindsLike(wanted, kinds)),
        ]),
        kinds,
      ].find(({ length }) => length > 0);
      const kind = dice.pick(fitting as FaultKind[]);
      const time = this.#at(start + at * scale);
      const timing = when && triggers.includes(when) ? { ...(isArmedLate && time), when } : time;
      const sides = { peers: peers && isAllowed(peers) ? peers : undefined, direction };
      const isCut = effect !== "any" && actsLike(kind, ...CUT);
      const fields = isCut ? sides : { ...this.#fields(dice, kind), shape: undefined };
      const aimed = isAllowed(target) ? target : (substitutes.get(target) as string);
      return this.#withReceiver(kind, aimed, {
        ...timing,
        ...this.#for(kind, duration),
        ...fields,
      });
    });
  }

  #independent(dice: Dice, mayWait: boolean): FaultFields {
    const { kinds, triggers, within, maxDuration, given, pace } = this.#limits;
    const kind = dice.pick(kinds);
    const waits = mayWait && triggers.length > 0 && dice.between(1, 3) === 1;
    const timing = waits ? { when: dice.pick(triggers) } : this.#at(dice.between(0, within));
    const lasting = this.#for(kind, dice.between(0, maxDuration));
    const target = dice.pick(given.targets ?? (pace.site ? targetsOf(pace.site) : TARGETS));
    const { shape, ...fields } = this.#fields(dice, kind);
    // A shaped partition divides the brokers among themselves, so it has no peers.
    return shape === undefined || (given.targets !== undefined && target !== "brokers")
      ? this.#withReceiver(kind, target, { ...timing, ...lasting, ...fields })
      : this.#fault(kind, "brokers", { ...timing, ...lasting, shape });
  }

  /** Two nodes that were picked at random rarely exchange a given type of message, and some never do. */
  #withReceiver(kind: FaultKind, target: string, fields: FaultFields): FaultFields {
    const isForAll = fields["type"] !== undefined && this.#limits.given.targets === undefined;
    return isForAll
      ? this.#fault(kind, "all", { ...fields, peers: undefined })
      : this.#fault(kind, target, fields);
  }

  #at(time: Micros): FaultFields {
    return { at: inSteps(time, this.#limits.within) };
  }

  #for(kind: FaultKind, time: Micros): FaultFields {
    return hasFixedDuration(kind) ? {} : { for: inSteps(time, this.#limits.maxDuration) };
  }

  /** A field's default is as likely as all of its other values together. */
  #fields(dice: Dice, kind: FaultKind): FaultFields {
    const entries = KINDS[kind].fields.map((field) => {
      if (field.isRare) return [field.written, undefined];
      const values =
        field.type === "target" ? (this.#limits.given.targets ?? PEERS) : valuesOf(kind, field);
      const isDefault = field.fallback !== undefined && dice.pick([true, values.length === 0]);
      return [field.written, isDefault ? undefined : dice.pick(values)];
    });
    return Object.fromEntries(entries);
  }

  #fault(kind: FaultKind, target: string, fields: FaultFields): FaultFields {
    const { given, within, maxDuration } = this.#limits;
    const roleOf = (name: unknown) =>
      given.targets === undefined && Object.hasOwn(ROLES, String(name))
        ? (name as WorkloadRole)
        : undefined;
    const peers = fields["peers"] === target ? undefined : fields["peers"];
    const roles = { target: roleOf(target), peers: roleOf(peers) };
    const entries = Object.entries({
      [kind]: roles.target ? ROLES[roles.target] : target,
      ...fields,
      peers: roles.peers ? ROLES[roles.peers] : peers,
    });
    const options = exercisedOptions(given, kind, target, fields["when"]);
    const fault = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
    return withOrigin(fault, {
      options,
      within: given.within ? within : undefined,
      maxDuration: given.maxDuration ? maxDuration : undefined,
      ...roles,
    });
  }
}

/** Any broker can take the place of `b1`, and racks and zones fail too. */
function targetsOf(site: Site): string[] {
  return [...TARGETS.map((one) => (one === "b1" ? (site.broker ?? one) : one)), ...placesOf(site)];
}

/** Names the user's options that a fault exercises. */
export function exercisedOptions(
  given: FaultPlanOptions,
  kind: FaultKind,
  target: string,
  when?: unknown,
): string[] {
  return [
    Array.isArray(given.kinds) ? nameOfInput("fault kind", kind) : [],
    given.targets ? nameOfInput("target", target) : [],
    given.triggers && when ? nameOfInput("trigger", when) : [],
  ].flat();
}

/** Rounds a time to at least one whole step, without exceeding `most`. */
function inSteps(time: Micros, most: Micros): string {
  return formatDuration(Math.min(most, Math.max(1, Math.round(time / TIME_STEP)) * TIME_STEP));
}

/** Aims generated faults at the workload's own clients and group coordinator, where it has them. */
export function aimAtWorkload(plan: readonly WrittenFault[], workload: Workload): WrittenFault[] {
  const { producers = [], consumers = [], transfers } = workload;
  const exists = (clients?: { readonly count?: unknown }) => clients && clients.count !== 0;
  const group = consumers.find((one) => exists(one) && one.group !== undefined)?.group;
  const writer = exists(transfers) ? "t1" : undefined;
  return aimAtNodes(plan, {
    consumer: consumers.some(exists) ? "c1" : undefined,
    producer: producers.some(exists) ? "p1" : writer,
    coordinator: group === undefined ? undefined : `coordinator(${group})`,
  });
}

export function aimAtNodes<Fault extends { readonly when?: unknown }>(
  plan: readonly Fault[],
  nodes: WorkloadNodes,
): Fault[] {
  return plan.map((fault) => {
    const origin = originOf(fault);
    const [target, peers] = [origin?.target, origin?.peers].map((role) => role && nodes[role]);
    if (origin === undefined || (!target && !peers)) return fault;
    const kind = kindOf(fault);
    const isInTransaction =
      /^t\d+$/.test(target ?? "") &&
      fault.when === WORK_IN_FLIGHT &&
      !origin.options.some((one) => one.includes(WORK_IN_FLIGHT));
    const when = isInTransaction && { when: `transaction(${target}) is decided` };
    return withOrigin(
      { ...fault, ...(target && { [kind]: target }), ...(peers && { peers }), ...when },
      origin,
    );
  });
}
