/** The claim of a failure file, in a form that a trial on real Kafka can be tested for. */

import type { Expected } from "../../../src/scenario/scenario.ts";
import { HARMS } from "../../../src/trial/failure/harms.ts";
import { failedInvariant, type PropertyFailure } from "../../../src/trial/failure/property.ts";
import {
  type PropertyCode,
  predicateFailure,
  predicateSignature,
} from "../../../src/trial/failure/property-code.ts";
import { unmetDemands } from "../../../src/trial/failure/requirements.ts";
import type { TrialFinding } from "../../../src/trial/failure/trial-finding.ts";
import type { TrialResult } from "../../../src/trial/result.ts";

const PROPERTY_FAILS = "the property fails";

export interface Claim {
  /** Completes "on real Kafka too", as in `the property fails`. */
  readonly text: string;
  /** The check that a trial must evaluate in order to refute the claim. */
  readonly check?: string;
  /** Set if a trial with a longer load or longer faults would bear it out too. A user's own claim never is. */
  readonly isGeneral?: true;
  /** Says why a trial can neither bear out the claim nor refute it, if that is so. */
  undecidedBy?(result: TrialResult): Undecided | undefined;
  /** Describes how a trial bears out the claim, or returns undefined if it does not. */
  observe(result: TrialResult): string | undefined;
}

export interface Undecided {
  readonly why: string;
  /** What the user can do about it. */
  readonly advice: string;
  /** What the trial showed nevertheless. */
  readonly observed?: string | undefined;
}

interface Source {
  readonly property?: PropertyFailure | undefined;
  readonly expected?: Expected | undefined;
  /** The copy of the property's code, if it still fails in the model. */
  readonly code?: PropertyCode | undefined;
}

/** `main` is the finding that the model's screen leads with. No claim depends on its cause. */
export function claimOf(main: TrialFinding, { property, expected, code }: Source): Claim {
  if (property !== undefined && code !== undefined) return ofProperty(property, code);
  const { kind, check, condition, harm, reported } = main;
  if (kind === "condition" || kind === "expect") {
    const demands = condition === undefined ? { expected } : { failOn: [condition] };
    return {
      text: `${check} fails`,
      observe: (result) =>
        unmetDemands(demands, result).find((unmet) => unmet.check === check)?.observed,
    };
  }
  if (kind === "harm" && harm !== undefined) {
    // Every trial has some lag, and nearly every fault causes some outage.
    const isUsual = harm === "outage" || harm === "lag";
    const limit = isUsual ? Math.floor((main.amount ?? 0) / 2) : 0;
    return {
      text: HARMS[harm].occurs,
      ...(reported && { check: reported.check }),
      ...(!isUsual && { isGeneral: true }),
      observe: (result) => HARMS[harm].observe(result, limit) ?? undefined,
    };
  }
  // A waived finding does not confirm a violation, unless `assertChecksHeld` rejects both.
  const isAsserted = property?.check !== undefined;
  const countsWaived = kind === "waived" || isAsserted;
  return {
    text: `${check} ${countsWaived ? "fails" : "is violated"}`,
    check,
    isGeneral: true,
    observe: ({ violations, outside }) =>
      [...violations, ...(countsWaived ? outside : [])].find((one) => one.check === check)
        ?.observed,
  };
}

/** The claim of a property whose code cannot run. Trials can only show what `substitute` observes. */
export function ofUnrepeatable(codePath: string, substitute: Claim): Claim {
  return {
    text: PROPERTY_FAILS,
    observe: () => undefined,
    undecidedBy(result) {
      const { why, advice } = unrepeatable(codePath);
      const observed = substitute.observe(result);
      if (observed !== undefined) return { why, advice, observed };
      return { why: `${why}. Nor did real Kafka show that ${substitute.text}`, advice };
    },
  };
}

export function unrepeatable(codePath: string): Undecided {
  return {
    why: "the property's code cannot run, so its claim is undecided",
    advice: `Make ${codePath} repeat the failure by itself, with the constants and imports that it needs, and confirm again. Or run the property with real: true.`,
  };
}

function ofProperty(recorded: PropertyFailure, { predicate, missingName }: PropertyCode): Claim {
  return {
    text: PROPERTY_FAILS,
    undecidedBy(result) {
      if (result.verdict === "unknown") return undefined;
      const failure = predicateFailure(predicate, result);
      const name = missingName?.();
      if (name !== undefined) {
        return {
          why: `the property's code uses ${name}, which its copy does not define`,
          advice: `Define or import ${name} in the saved code, and confirm again.`,
          observed: failure?.message,
        };
      }
      if (!failure || predicateSignature(failure) === predicateSignature(recorded))
        return undefined;
      return {
        why: "the predicate fails in another way than in the model",
        advice: "Run the property with real: true, which reports a failure of any kind.",
        observed: failure.message,
      };
    },
    observe(result) {
      // A predicate can fail merely because an unfinished trial lacks its figures.
      if (predicate !== undefined && result.verdict === "unknown") return undefined;
      const violation = result.violations.find(({ check }) => check === recorded.invariant);
      if (violation !== undefined) return failedInvariant(violation).message;
      const failure = predicateFailure(predicate, result);
      const isSame = failure && predicateSignature(failure) === predicateSignature(recorded);
      return isSame ? failure.message : undefined;
    },
  };
}
