/** The searches that answer a question about harm to the records of a partition. */

import type { Picture } from "../../trial/steps/pictures.ts";
import { type AnswerRow, DAMAGES, type Harm, isKnownBug } from "../engine/answer.ts";
import { USUAL_TRIALS } from "../engine/explorer.ts";
import {
  type Demand,
  type Inquiry,
  type Job,
  type Limits,
  limitsOf,
  type Results,
  UNAVAILABLE,
} from "../engine/inquiry.ts";
import type { Report, RowPlan } from "../engine/report.ts";
import type { Sought } from "../engine/sought.ts";
import { boundOfRow, conclude } from "../engine/verdict.ts";
import { isTolerated, selectedHarms } from "./fail-on.ts";
import { OUTAGES } from "./harms/outage-harms.ts";
import {
  besideTimeouts,
  mergedRow,
  mergedRows,
  timeoutRow,
  withFindingsOf,
} from "./merged-rows.ts";
import type { Answer } from "./partition-answer.ts";
import {
  demandedRows,
  factsOf,
  type InquiryContext,
  jobsBySize,
  OUTAGE_NAMES,
  outageJobs,
  rebalanceJobs,
  SMALLEST_FETCH,
  soughtClaims,
  timeoutJob,
  usualRebalanceBound,
} from "./partition-jobs.ts";
import type { SharedQuestion } from "./question.ts";
import { knownBugsBeyond, scenarioNotes } from "./reach.ts";
import type { Claim } from "./rules/claim.ts";
import { mostOfKind } from "./rules/premise.ts";
import { mostReassignments } from "./rules/reassignments.ts";
import { sampleJob } from "./sample-job.ts";

/** With four replicas, a third fault takes a minute. With reassignments, a second one takes far longer. */
function defaultFaultsOf({ replicas, premise }: Claim): number {
  if (mostReassignments(premise) > 0) return 1;
  return replicas.length > 3 ? 2 : 3;
}

/** A variant is compared with Kafka under the faults that destroy data too, unless the user excludes them. */
function rowsOf({ variant, premise }: Claim, demand: Demand): RowPlan[] {
  if (variant === null || premise.only !== null) return demandedRows(demand);
  const also = DAMAGES.filter((damage) => damage !== "none" && mostOfKind(premise, damage) > 0);
  return demandedRows({ ...demand, also });
}

export class PartitionInquiry implements Inquiry<Answer> {
  /**
   * One for each size of record, one with timeouts, and those with further rebalances. A variant also has its
   * sample, and then its outages.
   */
  readonly jobs: readonly Job[];
  readonly sought: readonly Sought[];
  readonly #question: SharedQuestion;
  readonly #context: InquiryContext;
  readonly #harms: readonly string[];
  readonly #limits: Limits;
  readonly #recordSizes: number;
  readonly #endOfRebalanceJobs: number;
  readonly #firstOutageJob: number;

  constructor(question: SharedQuestion, context: InquiryContext) {
    const { demand, host, sampler, suffix } = context;
    const { claim } = question;
    const { only, atMost } = claim.premise;
    const hasVariant = claim.variant !== null;
    const limits = limitsOf(demand, defaultFaultsOf(claim));
    const harms = selectedHarms(demand.failOn, claim);
    const rows = rowsOf(claim, demand);
    const plan = { rows, limits, trials: USUAL_TRIALS, hasVariant, endsOthers: hasVariant, suffix };
    const jobs = jobsBySize(question, harms, plan, context);
    this.#question = question;
    this.#context = context;
    this.#harms = harms.map(({ name }) => name);
    this.#limits = limits;
    this.#recordSizes = jobs.length;
    jobs.push(timeoutJob(question, harms, plan, context));
    jobs.push(...rebalanceJobs(question, harms, plan, context));
    this.#endOfRebalanceJobs = jobs.length;
    // The generators of the sample choose their own kinds of fault.
    if (hasVariant && only === null && Object.keys(atMost).every((word) => word === "reassign")) {
      const sought = [...this.#harms, ...(demand.down > 0 ? [OUTAGES.writes.name] : [])];
      const request = { ...question, ...host, faults: limits.requiredFaults, harms: sought };
      jobs.push(sampleJob(sampler, request, suffix));
    }
    this.#firstOutageJob = jobs.length;
    const damages = rows.map(({ damage }) => damage);
    const asksOutages = hasVariant && demand.failOn.includes(UNAVAILABLE);
    this.sought = [
      ...this.#harms.map((harm) => ({ harm, limits, damages, inputs: question.inputs })),
      ...(asksOutages ? soughtClaims(question, demand, OUTAGE_NAMES) : []),
    ];
    this.jobs = hasVariant ? [...jobs, ...outageJobs(question, context)] : jobs;
  }

  /** A counterexample to a variant ends the other jobs by itself. */
  isViolatedBy(job: number, { rows }: Report): boolean {
    const { demand } = this.#context;
    if (this.#question.claim.variant !== null) return false;
    return rows
      .flatMap(({ counterexamples }) => counterexamples)
      .some((found) =>
        job === this.#recordSizes
          ? !isTolerated(found, demand)
          : !(demand.allowKnownBugs && isKnownBug(found)),
      );
  }

  answer(results: Results): Answer {
    const question = this.#question;
    const { demand } = this.#context;
    const bySize = results.reports.slice(0, this.#recordSizes);
    const ofRebalances = results.reports.slice(this.#recordSizes + 1, this.#endOfRebalanceJobs);
    const faultsWithRebalances =
      ofRebalances.length === 0
        ? usualRebalanceBound(question)
        : boundOfRow(mergedRow(ofRebalances.flatMap(({ rows }) => rows)));
    const ofOutages = results.reports.slice(this.#firstOutageJob);
    // A pass needs both sizes of record, and one counterexample is enough.
    const refuting = bySize.find(({ refutedAt }) => refutedAt !== null);
    const counted = refuting === undefined ? bySize : [refuting];
    const timeouts = timeoutRow((results.reports[this.#recordSizes] as Report).rows, demand);
    const outages = {
      ...mergedRow(ofOutages.flatMap(({ rows }) => rows)),
      decides: demand.failOn.includes(UNAVAILABLE),
    };
    const untimed = withFindingsOf(ofRebalances, mergedRows(counted), demand);
    const hasLargeRecords = counted[0] !== bySize[0] || ofRebalances[1]?.refutedAt != null;
    const { rows, ...conclusion } = conclude<Harm, Picture>({
      ...results,
      reports: results.reports.slice(0, this.#firstOutageJob),
      rows: [...besideTimeouts(untimed, timeouts), timeouts],
      partialBound: faultsWithRebalances,
      outages: ofOutages.length === 0 ? undefined : { row: outages, reports: ofOutages },
      notes: [...results.notes, ...question.alike.flatMap(scenarioNotes)],
      limits: this.#limits,
      variantName: question.claim.variant?.variant.name ?? null,
      // After the last fault, a search skips the states from which no decision can do harm.
      unmodified: "Kafka before the last fault",
    });
    const causes = rows
      .flatMap((row) => [...row.counterexamples, ...row.ofKafka])
      .map(({ cause }) => cause)
      .concat(conclusion.sample?.harms.map(({ cause }) => cause) ?? []);
    const facts = factsOf(question, this.#context, results.reports);
    return {
      ...facts,
      ...conclusion,
      harms: this.#harms,
      claims: [],
      rows: rows.slice(0, -1),
      timeouts: rows.at(-1) as AnswerRow,
      hasBothRecordSizes: counted.length > 1,
      settings: { ...facts.settings, ...(hasLargeRecords && SMALLEST_FETCH) },
      faultsWithRebalances,
      knownBugs: knownBugsBeyond(question, this.#harms as Harm[], causes),
    };
  }
}
