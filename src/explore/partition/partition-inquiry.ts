/** The searches that answer a question about harm to the records of a partition. */

import type { Picture } from "../../trial/steps/pictures.ts";
import { type AnswerRow, DAMAGES, type Harm } from "../engine/answer.ts";
import { USUAL_TRIALS } from "../engine/explorer.ts";
import {
  type Inquiry,
  type Job,
  type Limits,
  limitsOf,
  type Results,
  UNAVAILABLE,
} from "../engine/inquiry.ts";
import type { Report } from "../engine/report.ts";
import type { Sought } from "../engine/sought.ts";
import { conclude } from "../engine/verdict.ts";
import { selectedHarms } from "./fail-on.ts";
import { OUTAGES } from "./harms/outage-harms.ts";
import { besideTimeouts, mergedRow, mergedRows, timeoutRow } from "./merged-rows.ts";
import type { Answer } from "./partition-answer.ts";
import {
  factsOf,
  type InquiryContext,
  jobsBySize,
  OUTAGE_NAMES,
  outageJobs,
  SMALLEST_FETCH,
  soughtClaims,
  timeoutJob,
} from "./partition-jobs.ts";
import type { SharedQuestion } from "./question.ts";
import { knownBugsBeyond, scenarioNotes } from "./reach.ts";
import { mostFaultsWithRebalances } from "./row-search.ts";
import type { Claim } from "./rules/claim.ts";
import { mostReassignments } from "./rules/reassignments.ts";
import { sampleJob } from "./sample-job.ts";

/** With four replicas, a third fault takes a minute. With reassignments, a second one takes far longer. */
function defaultFaultsOf({ replicas, premise }: Claim): number {
  if (mostReassignments(premise) > 0) return 1;
  return replicas.length > 3 ? 2 : 3;
}

export class PartitionInquiry implements Inquiry<Answer> {
  /**
   * One for each size of record, and one with timeouts. A variant also has its sample, and then its
   * outages.
   */
  readonly jobs: readonly Job[];
  readonly sought: readonly Sought[];
  readonly #question: SharedQuestion;
  readonly #context: InquiryContext;
  readonly #harms: readonly string[];
  readonly #limits: Limits;
  readonly #recordSizes: number;
  readonly #firstOutageJob: number;

  constructor(question: SharedQuestion, context: InquiryContext) {
    const { demand, host, sampler, suffix } = context;
    const { claim } = question;
    const { only, atMost } = claim.premise;
    const hasVariant = claim.variant !== null;
    const limits = limitsOf(demand, defaultFaultsOf(claim));
    const harms = selectedHarms(demand.failOn, claim);
    const rows = DAMAGES.map((damage) => ({
      damage,
      decides: damage === "none" || (hasVariant && only === null) || demand.also.includes(damage),
    }));
    const plan = { rows, limits, trials: USUAL_TRIALS, hasVariant, endsOthers: hasVariant, suffix };
    const jobs = jobsBySize(question, harms, plan, context);
    this.#question = question;
    this.#context = context;
    this.#harms = harms.map(({ name }) => name);
    this.#limits = limits;
    this.#recordSizes = jobs.length;
    jobs.push(timeoutJob(question, harms, plan, context));
    // The generators of the sample choose their own kinds of fault.
    if (hasVariant && only === null && Object.keys(atMost).every((word) => word === "reassign")) {
      const sought = [...this.#harms, ...(demand.down > 0 ? [OUTAGES.writes.name] : [])];
      const request = { ...question, ...host, faults: limits.requiredFaults, harms: sought };
      jobs.push(sampleJob(sampler, request, suffix));
    }
    this.#firstOutageJob = jobs.length;
    const damages = rows.flatMap(({ damage, decides }) => (decides ? damage : []));
    const asksOutages = hasVariant && demand.failOn.includes(UNAVAILABLE);
    this.sought = [
      ...this.#harms.map((harm) => ({ harm, limits, damages, inputs: question.inputs })),
      ...(asksOutages ? soughtClaims(question, demand, OUTAGE_NAMES) : []),
    ];
    this.jobs = hasVariant ? [...jobs, ...outageJobs(question, context)] : jobs;
  }

  answer(results: Results): Answer {
    const question = this.#question;
    const { demand } = this.#context;
    const bySize = results.reports.slice(0, this.#recordSizes);
    const ofOutages = results.reports.slice(this.#firstOutageJob);
    // A pass needs both sizes of record, and one counterexample is enough.
    const refuting = bySize.find(({ refutedAt }) => refutedAt !== null);
    const counted = refuting === undefined ? bySize : [refuting];
    const timeouts = timeoutRow((results.reports[this.#recordSizes] as Report).rows, demand);
    const outages = {
      ...mergedRow(ofOutages.flatMap(({ rows }) => rows)),
      decides: demand.failOn.includes(UNAVAILABLE),
    };
    const { rows, ...conclusion } = conclude<Harm, Picture>({
      ...results,
      reports: results.reports.slice(0, this.#firstOutageJob),
      rows: [...besideTimeouts(mergedRows(counted), timeouts), timeouts],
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
    const mayRebalance = question.claim.rebalances && question.claim.replicas.length > 1;
    const facts = factsOf(question, this.#context, results.reports);
    return {
      ...facts,
      ...conclusion,
      harms: this.#harms,
      claims: [],
      rows: rows.slice(0, -1),
      timeouts: rows.at(-1) as AnswerRow,
      hasBothRecordSizes: counted.length > 1,
      settings: { ...facts.settings, ...(counted[0] !== bySize[0] && SMALLEST_FETCH) },
      faultsWithRebalances: mayRebalance ? mostFaultsWithRebalances(question.claim) : null,
      knownBugs: knownBugsBeyond(question, this.#harms as Harm[], causes),
    };
  }
}
