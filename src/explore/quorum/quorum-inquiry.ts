/** The searches that answer a question about a quorum. */

import { FEWEST_SERVERS, type Quorum } from "../../scenario/steps/quorum-steps.ts";
import type { QuorumPicture } from "../../trial/steps/quorum/quorum-pictures.ts";
import { UsageError } from "../../util/usage-error.ts";
import { type SearchPlan, searchJob, USUAL_TRIALS } from "../engine/explorer.ts";
import {
  type Demand,
  type Inquiry,
  type Limits,
  limitsOf,
  type Results,
  UNAVAILABLE,
} from "../engine/inquiry.ts";
import type { RowReport } from "../engine/report.ts";
import type { Sought } from "../engine/sought.ts";
import type { Host } from "../engine/subject.ts";
import { conclude } from "../engine/verdict.ts";
import { QUORUM_HARMS, WRITES } from "./ledger.ts";
import { outageSearch } from "./outages/outage-search.ts";
import { WRITE_OUTAGE } from "./outages/outage-system.ts";
import type { QuorumAnswer, QuorumCounterexample } from "./quorum-answer.ts";
import type { QuorumQuestion } from "./quorum-question.ts";
import { quorumBugsBeyond, quorumLeftOut } from "./quorum-reach.ts";
import { QuorumSubject } from "./quorum-subject.ts";

/** For three, four and five servers. Each takes less than a minute. */
const DEFAULT_FAULTS: { readonly [Name in Quorum]: readonly number[] } = {
  zookeeper: [3, 2, 1],
  kraft: [4, 2, 2],
};

const NO_POWER_LOSS = "a controller syncs before it responds, so a restart stands for a power loss";

interface Searched extends Pick<QuorumAnswer, "harms" | "outageScope"> {
  readonly limits: Limits;
}

/** Availability gets its own answer, except that a variant's outages are a part of its usual one. */
export function quorumInquiries(
  question: QuorumQuestion,
  demand: Demand,
  host: Host,
): Inquiry<QuorumAnswer>[] {
  const asksAvailability = demand.failOn.includes(UNAVAILABLE) && question.variant === null;
  return [
    ...(!asksAvailability || namesOtherHarm(demand) ? [commitInquiry(question, demand, host)] : []),
    ...(asksAvailability ? [availabilityInquiry(question, demand, host)] : []),
  ];
}

function namesOtherHarm({ failOn }: Pick<Demand, "failOn">): boolean {
  return failOn.some((condition) => condition !== UNAVAILABLE);
}

function availabilityInquiry(
  question: QuorumQuestion,
  demand: Demand,
  host: Host,
): Inquiry<QuorumAnswer> {
  if (question.isEnlarged && demand.down > 0)
    throw new UsageError(
      `--fail-on unavailable: the search takes at least ${FEWEST_SERVERS} servers. A smaller quorum cannot commit while any server is down`,
    );
  const { job, scope, limits } = outageSearch(question, demand, host);
  const searched = { limits, harms: [WRITE_OUTAGE], outageScope: scope };
  return {
    jobs: [job],
    sought: soughtIn(question, [WRITE_OUTAGE], limits),
    answer: (results) => answerOf(question, demand, searched, results),
  };
}

function commitInquiry(
  question: QuorumQuestion,
  demand: Demand,
  host: Host,
): Inquiry<QuorumAnswer> {
  const { quorum, size, variant } = question;
  const limits = limitsOf(demand, DEFAULT_FAULTS[quorum][size - FEWEST_SERVERS] as number);
  const plan: SearchPlan = {
    rows: [{ damage: "none", decides: true }],
    limits,
    trials: USUAL_TRIALS,
    hasVariant: variant !== null,
    endsOthers: variant !== null,
    suffix: "",
  };
  const outages = variant && outageSearch(question, demand, host);
  const searched = { limits, harms: QUORUM_HARMS, outageScope: outages?.scope ?? null };
  return {
    jobs: [searchJob(plan, () => new QuorumSubject(question, host))].concat(outages?.job ?? []),
    sought: [
      ...soughtIn(question, QUORUM_HARMS, limits),
      ...(outages && demand.failOn.includes(UNAVAILABLE)
        ? soughtIn(question, [WRITE_OUTAGE], outages.limits)
        : []),
    ],
    answer: (results) => answerOf(question, demand, searched, results),
  };
}

/** A power loss is one of a quorum's faults. */
function soughtIn(
  { scenario }: QuorumQuestion,
  harms: readonly string[],
  limits: Limits,
): Sought[] {
  const damages = ["none", "power-off"] as const;
  return scenario === null ? [] : harms.map((harm) => ({ harm, limits, damages, inputs: null }));
}

function answerOf(
  question: QuorumQuestion,
  { also, failOn, premiseFlags }: Demand,
  { limits, harms, outageScope }: Searched,
  results: Results,
): QuorumAnswer {
  const { quorum, size, kafka, variant } = question;
  const row = results.reports[0]?.rows[0] as RowReport;
  const ofOutages = results.reports[1];
  const doubts = [...results.doubts, ...question.doubts];
  const notes = [...results.notes, ...question.notes];
  if (also.includes("wipe-disk")) doubts.push({ kind: "no-lost-disks" });
  if (quorum === "kraft" && also.includes("power-off")) notes.push(NO_POWER_LOSS);
  if (namesOtherHarm({ failOn }))
    notes.push("the search of a quorum fails on any harm, whatever --fail-on names");
  if (premiseFlags.length > 0)
    notes.push(`the search of a quorum does not use ${premiseFlags.join(", ")}`);
  const shown = [...row.counterexamples, ...row.ofKafka, ...(results.fileSample?.findings ?? [])];
  return {
    subject: "quorum",
    ...conclude<QuorumCounterexample["harm"], QuorumPicture>({
      ...results,
      doubts,
      notes,
      reports: results.reports.slice(0, 1),
      rows: [row],
      outages: ofOutages && { row: ofOutages.rows[0] as RowReport, reports: [ofOutages] },
      limits,
      variantName: variant?.variant.name ?? null,
      unmodified: `${quorum === "kraft" ? "Kafka" : "ZooKeeper"} with ${size} servers`,
    }),
    kafka,
    mode: quorum,
    harms,
    outageScope,
    servers: size,
    writes: WRITES,
    leftOut: quorumLeftOut(quorum, size),
    knownBugs: quorumBugsBeyond(
      question,
      harms,
      row.exhausted,
      shown.map(({ cause }) => cause),
    ),
  };
}
