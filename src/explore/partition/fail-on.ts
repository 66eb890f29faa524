/** Reads `--fail-on` for a search: the harms to look for, and the known bugs that must fail it. */

import { bugsThatDo, isBugName } from "../../checks/bugs/catalog.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type FailOn, harmOf, parseFailOn } from "../../trial/failure/conditions.ts";
import { conditionsFor, conditionsIn } from "../../trial/failure/requirements.ts";
import { UsageError } from "../../util/usage-error.ts";
import { isKnownBug, isOutage } from "../engine/answer.ts";
import { type Demand, UNAVAILABLE } from "../engine/inquiry.ts";
import type { Found } from "../engine/report.ts";
import type { RecordHarmRule } from "./harms/harm-rule.ts";
import { RECORD_HARMS } from "./harms/record-harms.ts";
import { SEARCHED_BUGS } from "./reach.ts";
import { oneOf } from "./read-premise.ts";
import type { Claim } from "./rules/claim.ts";

const ANY_BUG = "known-bug";
/** An ordinary trial may show any bug that does one of these. */
const ASKED_HARMS = ["loss", "reorder", "duplicate", "quorum"] as const;

/** Splits lists. Throws UsageError. */
export function readFailOn(values: readonly string[]): string[] {
  const words: readonly string[] = [
    ...RECORD_HARMS.map(({ name }) => name),
    UNAVAILABLE,
    ANY_BUG,
    ...SEARCHED_BUGS,
  ];
  return conditionsIn(values).map((written) => {
    const word = written === "outage" ? UNAVAILABLE : written;
    if (bugsThatDo(ASKED_HARMS).some(([name]) => name === word)) return word;
    if (!words.includes(word) && parseFailOn(word) !== null)
      throw new UsageError(
        `--fail-on ${word}: the search cannot measure this, but trial run and trial campaign can. Here, expected one of ${words.join(", ")}`,
      );
    return oneOf(words, word, "--fail-on");
  });
}

/**
 * Returns what the search can look for among the scenario's own conditions. An outage that never ends exceeds any
 * limit. The search takes all topics, so a condition that is limited to one of several is left to the trials.
 */
export function searchedConditions(scenario: Scenario): string[] {
  const topics = scenario.topics.map(({ name }) => name);
  return conditionsFor(scenario).flatMap((text) => {
    const condition = parseFailOn(text) as FailOn;
    if (topics.some((topic) => topic !== (condition.scope ?? topic))) return [];
    const harm = harmOf(condition);
    if (harm === "outage") return UNAVAILABLE;
    return RECORD_HARMS.find(({ name }) => name === harm)?.name ?? (text === ANY_BUG ? text : []);
  });
}

/** The known bugs that need a timeout reorder and duplicate the records of an idempotent producer. */
export function selectedHarms(
  failOn: readonly string[],
  { producer }: Claim,
): readonly RecordHarmRule[] {
  const named = RECORD_HARMS.filter(({ name }) => failOn.includes(name));
  const namesBug = failOn.some((word) => word === ANY_BUG || isBugName(word));
  return named.length === 0 || (namesBug && producer["enable.idempotence"]) ? RECORD_HARMS : named;
}

export type BugDemand = Pick<Demand, "failOn" | "allowKnownBugs">;

/** A known bug's loss always counts, and its other harm counts if a condition names it, as one does for any outage. */
export function isTolerated(
  found: Pick<Found, "harm" | "cause">,
  { failOn, allowKnownBugs = false }: BugDemand,
): boolean {
  const isNamed = failOn.some((word) => [ANY_BUG, found.harm, found.cause].includes(word));
  const counts = found.harm === "loss" || isOutage(found) || isNamed;
  return isKnownBug(found) && (allowKnownBugs || !counts);
}
