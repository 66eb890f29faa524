/** A stored copy of a predicate may read the fields that results had when it was written. */

import type { PublicFinding } from "../../checks/finding.ts";
import { isWaived, lossesOf, releasedCause } from "../../trial/judge/losses.ts";
import { HARM_NAMES, HARM_OF_FIGURE } from "../../trial/outcome/harm-names.ts";
import { causesOf } from "../../trial/outcome/outages/outages.ts";
import type { Outage, Outcome } from "../../trial/outcome/outcome.ts";
import type { TrialResult } from "../../trial/result.ts";
import { lazyCopy } from "../../util/lazy-copy.ts";

/** Returns the result with those fields too. Each is computed when it is read. */
export function withFormerFields(result: TrialResult): TrialResult {
  let outcome: Outcome | undefined;
  const fields = {
    scenario: { ...result.scenario, says: result.scenario.description },
    violations: result.violations.map(formerFinding),
    outside: result.outside.map(formerFinding),
    get outcome() {
      return (outcome ??= { ...result.outcome, outages: result.outcome.outages.map(formerOutage) });
    },
    get lostRecords() {
      return lostRecordsOf(result);
    },
    get damagedRecords() {
      return damagedRecordsOf(result);
    },
    get firstHarmed() {
      return firstHarmedOf(result);
    },
  };
  return lazyCopy(result, fields);
}

function formerFinding<One extends PublicFinding>(finding: One): One {
  return { ...finding, says: finding.description, saw: finding.observed };
}

function formerOutage(outage: Outage): Outage {
  const fields = {
    get causes() {
      return causesOf(outage);
    },
  };
  return lazyCopy<Outage & Partial<typeof fields>>(outage, fields);
}

function lostRecordsOf({ harmedRecords }: TrialResult): object[] {
  return harmedRecords.flatMap(({ figure, cause, first: _, ...place }) =>
    figure === "lost" ? { ...releasedCause(cause), ...place } : [],
  );
}

function damagedRecordsOf(result: TrialResult): object[] {
  return (["skipped", "duplicated"] as const).flatMap((damage) =>
    lossesOf(result, damage)
      .filter(isWaived)
      .map((part) => ({ ...part, damage })),
  );
}

function firstHarmedOf({ harmedRecords, outcome }: TrialResult): object[] {
  const inOrder = harmedRecords
    .filter(({ figure }) => figure !== "unreadable" || outcome.lost === 0)
    .sort((a, b) => a.first.at - b.first.at);
  return HARM_NAMES.flatMap((harm) => {
    const found = inOrder.find(({ figure }) => HARM_OF_FIGURE[figure] === harm);
    return found === undefined ? [] : { harm, ...found.first };
  });
}
