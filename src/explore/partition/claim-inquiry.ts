/** The searches that answer a claim about availability, or a property. */

import type { NamedProperty } from "../../trial/steps/checks/snapshot.ts";
import type { Picture } from "../../trial/steps/pictures.ts";
import type { AnswerRow, BrokenClaim } from "../engine/answer.ts";
import { bugsOfCluster, CLIENT_OUTAGES } from "../engine/bugs-beyond.ts";
import { USUAL_TRIALS } from "../engine/explorer.ts";
import type { Inquiry, Results } from "../engine/inquiry.ts";
import { emptyReport, type Report } from "../engine/report.ts";
import { boundOfRow, conclude } from "../engine/verdict.ts";
import { OUTAGES } from "./harms/outage-harms.ts";
import { misfitOf, propertyHarm } from "./harms/property-harm.ts";
import { besideTimeouts, mergedRow, mergedRows } from "./merged-rows.ts";
import type { Answer, ClaimResult } from "./partition-answer.ts";
import {
  claimLimits,
  demandedRows,
  factsOf,
  type InquiryContext,
  jobsBySize,
  OUTAGE_NAMES,
  outageJobs,
  soughtClaims,
  timeoutJob,
} from "./partition-jobs.ts";
import type { SharedQuestion } from "./question.ts";
import { addedActionsOf, scenarioNotes } from "./reach.ts";

const NO_TIMEOUTS = emptyReport([{ damage: "none", decides: false }]);

interface ClaimEvidence extends Results {
  /** Each claim with the reports of its searches, apart from the one with timeouts. */
  readonly claims: readonly (Omit<ClaimResult, "exhausted"> & {
    readonly reports: readonly Report[];
  })[];
  readonly timeouts: Report;
}

export function availabilityInquiry(
  question: SharedQuestion,
  context: InquiryContext,
): Inquiry<Answer> {
  return {
    jobs: outageJobs(question, context),
    sought: soughtClaims(question, context.demand, OUTAGE_NAMES),
    answer(results) {
      const claims = Object.entries(OUTAGES).map(([name, outage], index) => ({
        name,
        harm: outage.name,
        reports: results.reports.slice(index, index + 1),
      }));
      const answer = answerOf(question, context, { ...results, claims, timeouts: NO_TIMEOUTS });
      const found = answer.rows.flatMap(({ counterexamples }) => counterexamples);
      const shown = [...found, ...(answer.sample?.harms ?? [])].map(({ cause }) => cause);
      const bugs = bugsOfCluster(question.scenario, CLIENT_OUTAGES, addedActionsOf(question.claim));
      return { ...answer, knownBugs: bugs.filter((name) => !shown.includes(name)) };
    },
  };
}

export function propertyInquiry(
  question: SharedQuestion,
  property: NamedProperty,
  context: InquiryContext,
): Inquiry<Answer> {
  const { demand, suffix } = context;
  const harms = [propertyHarm(property)];
  const limits = claimLimits(question.claim, demand);
  const plan = {
    rows: demandedRows(demand),
    limits,
    trials: USUAL_TRIALS,
    hasVariant: false,
    endsOthers: true,
    suffix,
  };
  const misfit = misfitOf(property, question.claim);
  const claim = { name: property.name, harm: "property" } as const;
  return {
    jobs: misfit
      ? []
      : [...jobsBySize(question, harms, plan, context), timeoutJob(question, harms, plan, context)],
    sought: misfit ? [] : soughtClaims(question, demand, [claim.harm]),
    answer: (results) =>
      answerOf(question, context, {
        ...results,
        doubts: results.doubts.concat(misfit ?? []),
        claims: [
          { ...claim, reports: misfit ? [emptyReport(plan.rows)] : results.reports.slice(0, -1) },
        ],
        timeouts: results.reports.at(-1) ?? NO_TIMEOUTS,
      }),
  };
}

function answerOf(
  question: SharedQuestion,
  context: InquiryContext,
  evidence: ClaimEvidence,
): Answer {
  const { claim, alike } = question;
  const timeouts = mergedRow(evidence.timeouts.rows);
  const usual = mergedRows(evidence.claims.flatMap(({ reports }) => reports));
  const { rows, ...conclusion } = conclude<BrokenClaim, Picture>({
    ...evidence,
    rows: [...besideTimeouts(usual, timeouts), timeouts],
    notes: [...evidence.notes, ...alike.flatMap(scenarioNotes)],
    limits: claimLimits(claim, context.demand),
    variantName: claim.variant?.variant.name ?? null,
    unmodified: "Kafka",
  });
  return {
    ...factsOf(question, context, evidence.reports),
    ...conclusion,
    harms: evidence.claims.map(({ harm }) => harm),
    claims: evidence.claims.map(({ reports, ...own }) => ({
      ...own,
      exhausted: boundOfRow(mergedRow(reports.flatMap((report) => report.rows))),
    })),
    rows: rows.slice(0, -1),
    timeouts: rows.at(-1) as AnswerRow,
    hasBothRecordSizes: evidence.claims.some(({ reports }) => reports.length > 1),
    faultsWithRebalances: null,
    knownBugs: [],
  };
}
