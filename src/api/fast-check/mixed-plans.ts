/** Generates the plans of `faultPlans({ mixed: true })` from dense faults, related faults and races. */

import { kindsLike } from "../../faults/alike.ts";
import { DENSE_KINDS } from "../../faults/dense.ts";
import { effectsOfWritten, type FaultKind, KINDS } from "../../faults/plan.ts";
import { slowsSyncs } from "../../observe/declared-effects.ts";
import { SESSION } from "../../scenario/situations/pattern.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import { formatDuration, MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import { DensePlans } from "./dense-plans.ts";
import { type FaultFields, kindOf, timeOf } from "./fault-fields.ts";
import type { MixedSetup } from "./mixed-setup.ts";
import { type Origin, originOf, withOrigin } from "./origins.ts";
import { LOAD, type Pace } from "./pace.ts";
import { quorumRace } from "./quorum-races.ts";
import { faultsOfRace, type RaceStep } from "./race-steps.ts";
import { directoryFails, LOSS, RACES, RACES_WITH_LOSS } from "./races.ts";
import { RelatedPlans, relatedLimits, usualKinds } from "./related-plans.ts";
import type { SurvivableLoss } from "./survivable-losses.ts";

type Plan = readonly FaultFields[];

const STORAGE_KINDS: readonly FaultKind[] = ["disk-stall", "disk-full", "io-error"];
/** These never make a broker shut down uncleanly. */
const GENTLE_KINDS: readonly FaultKind[] = [
  "pause",
  "partition",
  "clog",
  "delay-messages",
  "latency",
];

/** The kinds that a mixed plan can have by default. */
const MIXED_KINDS: readonly FaultKind[] = [
  ...new Set([...usualKinds(false), ...DENSE_KINDS, ...STORAGE_KINDS, ...LOSS]),
];

/** The first writes come before the faults. */
const START: Micros = SECOND;
/** By then, a broker that failed at the start has left the ISRs, even if it was the controller. */
const FENCED: Micros = START + 2 * SESSION;
/** A race and the recovery from it take about this long. */
const EPISODE: Micros = 7 * SECOND;

export class MixedPlans {
  /** The user's kinds, which may then destroy any data. */
  readonly #given: readonly FaultKind[] | undefined;
  readonly #pace: Pace;
  readonly #related: RelatedPlans;

  constructor(kinds: readonly FaultKind[] | undefined, pace: Pace) {
    this.#given = kinds;
    this.#pace = pace;
    this.#related = new RelatedPlans(relatedLimits({ ...(kinds && { kinds }) }, pace));
  }

  generate(dice: Dice): Plan {
    const { mixed } = this.#pace;
    const plan = mixed ? this.#mix(dice, mixed) : this.#related.generate(dice);
    return plan.map((fault) => withOrigin(fault, { ...originOf(fault), isMixed: true } as Origin));
  }

  #mix(dice: Dice, setup: MixedSetup): Plan {
    const { scale, load } = this.#pace;
    const start = Math.min(scale * START, load / 8);
    if (setup.style === "quorum") return withQuickFlushes(this.#onQuorum(dice, setup, start));
    const canLoseOne = this.#given
      ? kindsLike(LOSS, this.#given).length > 0
      : setup.losses.has("eligible");
    if (setup.style === "races" && canLoseOne && dice.pick([true, false]))
      return this.#withOneLoss(dice, start);
    const hasOpening =
      !this.#given && setup.losses.has("alone") && load >= scale * LOAD && dice.between(1, 5) === 1;
    const from = hasOpening ? scale * FENCED : start;
    const faults = [
      ...(hasOpening ? this.#loseAlone(dice, setup) : []),
      ...this.#background(dice, setup, from),
      ...(setup.style === "races"
        ? this.#episodes(dice, setup, from)
        : this.#dense(dice, setup, from)),
    ];
    return withQuickFlushes(faults);
  }

  #onQuorum(dice: Dice, setup: MixedSetup, start: Micros): Plan {
    if (dice.between(1, 3) === 1) return this.#dense(dice, setup, start);
    const clients = setup.brokers.length > 0 ? "brokers" : "clients";
    const race = (at: Micros): Plan => {
      const faults = this.#place(
        quorumRace(dice, setup, clients),
        dice,
        at,
        this.#given ?? MIXED_KINDS,
      );
      if (this.#given) return faults;
      const canLosePower = setup.losses.has("quorum");
      return faults.flatMap((fault): Plan => {
        if (!effectsOfWritten(fault).disk?.loses) return [fault];
        return canLosePower ? [asLoss(fault, "quorum")] : [];
      });
    };
    const half = Math.floor(this.#pace.load / 2);
    const [first, second] = [race(start), dice.pick([true, false]) ? race(half) : []];
    const isComplete = first.length > 0 && second.length > 0;
    return [...first, ...(isComplete ? second : this.#dense(dice, setup, half))];
  }

  /** Only the first episode destroys data, and no other fault ends a process. */
  #withOneLoss(dice: Dice, start: Micros): Plan {
    const race = dice.pick(RACES_WITH_LOSS)(dice);
    if (this.#given) return this.#place(race, dice, start, this.#given);
    const place = (steps: RaceStep[], at: Micros): FaultFields[] =>
      steps.flatMap((step) =>
        step.kinds === LOSS
          ? this.#place([step], dice, at, LOSS).map((fault) => asLoss(fault, "eligible"))
          : this.#place([step], dice, at, GENTLE_KINDS),
      );
    return [
      ...place(race, start),
      ...place(dice.pick(RACES)(dice), start + this.#pace.scale * EPISODE),
    ];
  }

  #loseAlone(dice: Dice, { brokers }: MixedSetup): Plan {
    const step = { kinds: LOSS, target: dice.pick(brokers), at: 0, duration: FENCED - START };
    return this.#place([step], dice, this.#pace.scale * START, LOSS).map((fault) =>
      asLoss(fault, "alone"),
    );
  }

  /** With a slow link, some replicas always lack records. With slow disks, a flush is always in progress. */
  #background(dice: Dice, { brokers }: MixedSetup, from: Micros): Plan {
    const throughout = { at: 0, duration: (this.#pace.load - from) / this.#pace.scale };
    const steps: RaceStep[] = [
      {
        kinds: ["latency"],
        target: dice.pick(brokers),
        by: dice.between(20, 150) * MILLISECOND,
        fields: { peers: "brokers" },
        ...throughout,
      },
      {
        kinds: ["slow-disk"],
        target: "brokers",
        by: dice.between(100, 1_500) * MILLISECOND,
        ...throughout,
      },
    ];
    return this.#place(
      steps.filter(() => dice.between(1, 3) === 1),
      dice,
      from,
    );
  }

  #episodes(dice: Dice, setup: MixedSetup, from: Micros): Plan {
    const { scale, load } = this.#pace;
    const faults: FaultFields[] = [];
    for (let at = from; at === from || at < load - (scale * EPISODE) / 2; at += scale * EPISODE) {
      // A directory must not fail while its broker starts, or Kafka refuses to start again.
      const canFail = at === from && setup.directories.length > 1 && dice.between(1, 3) === 1;
      const steps = canFail ? directoryFails(dice, setup.directories) : dice.pick(RACES)(dice);
      const race = dice.between(1, 5) === 1 ? [] : this.#place(steps, dice, at);
      const hasTime = race.some((fault) => fault["when"] === undefined);
      faults.push(...(hasTime ? race : this.#relatedFrom(dice, at)));
    }
    return faults;
  }

  #relatedFrom(dice: Dice, start: Micros): Plan {
    return this.#related.generate(dice).map((fault) => {
      const at = start + (fault["at"] === undefined ? 0 : timeOf(fault["at"]));
      return withOrigin({ ...fault, at: formatDuration(at) }, originOf(fault) as Origin);
    });
  }

  #dense(dice: Dice, setup: MixedSetup, start: Micros): Plan {
    const storage = dice.pick([[], [], STORAGE_KINDS]);
    const kinds = this.#given ?? [...DENSE_KINDS, ...storage];
    const dense = setup.style === "races" ? true : setup.style;
    const plans = new DensePlans({ dense, kinds, start, optionsOf: () => [] }, this.#pace);
    const plan = plans.generate(dice);
    return this.#given ? plan : plan.map((fault) => this.#survivable(fault, setup));
  }

  /** Where Kafka does not promise to survive a power loss, the process is killed instead. */
  #survivable(fault: FaultFields, { style, losses }: MixedSetup): FaultFields {
    const kind = kindOf(fault);
    const losesPower = KINDS[kind].effects.disk?.loses !== undefined;
    if (!losesPower && fault["by"] !== "power-off") return fault;
    const { members = [], whole } = this.#pace.dense?.layer ?? {};
    const isOnQuorum = style === "quorum" && [...members, whole].includes(String(fault[kind]));
    const loss = isOnQuorum ? "quorum" : "flushed";
    if (losses.has(loss)) return asLoss(fault, loss);
    const { [kind]: target, by: _by, ...rest } = fault;
    return withOrigin({ [losesPower ? "kill" : kind]: target, ...rest }, originOf(fault) as Origin);
  }

  #place(
    steps: readonly RaceStep[],
    dice: Dice,
    start: Micros,
    allowed = this.#given ?? MIXED_KINDS.filter((kind) => !KINDS[kind].losesData),
  ): FaultFields[] {
    return faultsOfRace(steps, dice, { start, scale: this.#pace.scale, allowed });
  }
}

function asLoss(fault: FaultFields, loss: SurvivableLoss): FaultFields {
  return withOrigin(fault, { ...(originOf(fault) as Origin), loss });
}

/**
 * Followers fetch a record while its leader is still flushing it, and consumers may then read it. So flushing
 * protects what consumers have seen only if it is quick.
 */
function withQuickFlushes(plan: Plan): Plan {
  if (!plan.some((fault) => originOf(fault)?.loss === "flushed")) return plan;
  return plan.filter((fault) => !slowsSyncs(effectsOfWritten(fault)));
}
