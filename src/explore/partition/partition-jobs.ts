/** What the inquiries about a partition have in common: their searches, and the facts in their answers. */
import { type SearchPlan, searchJob, type Trials, USUAL_TRIALS } from "../engine/explorer.ts";
import { type Demand, type Job, type Limits, limitsOf, UNAVAILABLE } from "../engine/inquiry.ts";
import type { Report, RowPlan } from "../engine/report.ts";
import type { Sought } from "../engine/sought.ts";
import type { Host } from "../engine/subject.ts";
import { SEARCHED } from "./configurations.ts";
import { quorumClause, quorumHolders } from "./failure-domains.ts";
import type { HarmRule } from "./harms/harm-rule.ts";
import { OUTAGES, outageHarms } from "./harms/outage-harms.ts";
import type { Answer } from "./partition-answer.ts";
import { PartitionSubject } from "./partition-subject.ts";
import {
  type Question,
  questionOf,
  releaseOf,
  type SharedQuestion,
  searchedSettings,
  withTimeouts,
} from "./question.ts";
import { leftOut, provisosOf } from "./reach.ts";
import { mostFaultsWithRebalances } from "./row-search.ts";
import type { Claim } from "./rules/claim.ts";
import { RECORDS } from "./rules/client-rules.ts";
import { fetchesOneRecord } from "./rules/leader-rules.ts";
import { mostReassignments } from "./rules/reassignments.ts";
import type { Sampler } from "./sample-job.ts";

/** With this setting, every record is large, and a fetch copies only one. */
export const SMALLEST_FETCH = { "replica.fetch.max.bytes": 1 };

/** A third fault makes the search with timeouts ten times as long as the other. */
const USUAL_FAULTS_WITH_TIMEOUTS = 2;

/** Each of its trials takes minutes of simulated time. */
const TRIALS_WITH_TIMEOUTS: Trials = { attempts: 2, comparedPaths: 1 };

export interface InquiryContext {
  readonly demand: Demand;
  readonly host: Host;
  readonly sampler: Sampler;
  /** Keeps the failure files of several questions apart. */
  readonly suffix: string;
  /** The settings that the user has not given, and that do not have Kafka's default. */
  readonly assumed: readonly string[];
}

export function partitionJob(
  question: Question,
  harms: readonly HarmRule[],
  plan: SearchPlan,
  host: Host,
): Job {
  return searchJob(plan, () => new PartitionSubject(question, harms, host));
}

/** The first row, and those that the user has asked for. */
export function demandedRows({ also }: Demand): RowPlan[] {
  return ["none" as const, ...also].map((damage) => ({ damage, decides: true }));
}

/** A variant gets a second search with large records. */
export function jobsBySize(
  question: Question,
  harms: readonly HarmRule[],
  plan: SearchPlan,
  { host }: InquiryContext,
): Job[] {
  const large = withLargeRecords(question);
  return [
    partitionJob(question, harms, plan, host),
    ...(large === null
      ? []
      : [partitionJob(large, harms, { ...plan, suffix: `${plan.suffix}-large-records` }, host)]),
  ];
}

export function timeoutJob(
  question: Question,
  harms: readonly HarmRule[],
  plan: SearchPlan,
  { demand, host }: InquiryContext,
): Job {
  const own = {
    ...plan,
    rows: demandedRows(demand),
    limits: limitsOf(demand, Math.min(plan.limits.usualFaults, USUAL_FAULTS_WITH_TIMEOUTS)),
    cheapFaults: USUAL_FAULTS_WITH_TIMEOUTS,
    trials: TRIALS_WITH_TIMEOUTS,
    suffix: `${plan.suffix}-timeouts`,
  };
  return partitionJob(withTimeouts(question), harms, own, host);
}

/** The bound up to which `jobsBySize` lets the leadership move back by itself, or null if it never does. */
export function usualRebalanceBound({ claim }: Question): number | null {
  return claim.rebalances && claim.replicas.length > 1 ? mostFaultsWithRebalances(claim) : null;
}

/** These go on from that bound, if `--faults` or a budget asks for more. */
export function rebalanceJobs(
  question: Question,
  harms: readonly HarmRule[],
  plan: SearchPlan,
  context: InquiryContext,
): Job[] {
  const usual = usualRebalanceBound(question);
  if (usual === null) return [];
  const limits = limitsOf(context.demand, usual);
  if (limits.faults <= usual) return [];
  const own = {
    ...plan,
    limits,
    firstFaults: usual + 1,
    cheapFaults: usual,
    trials: { ...plan.trials, comparedPaths: 0 },
    suffix: `${plan.suffix}-rebalances`,
  };
  const claim = { ...question.claim, hasAllRebalances: true };
  return jobsBySize({ ...question, claim }, harms, own, context);
}

/**
 * A search for a claim skips no settled states, so it gets one fault fewer than a search for harm to
 * records.
 */
export function claimLimits({ replicas, premise }: Claim, demand: Demand): Limits {
  const isLarge = replicas.length > 3 || mostReassignments(premise) > 0;
  const usual = isLarge && premise.only === null ? 1 : 2;
  return limitsOf(demand, Math.max(usual, Math.min(demand.down, replicas.length)));
}

export const OUTAGE_NAMES: readonly string[] = Object.values(OUTAGES).map(({ name }) => name);

/** What the ordinary trials look for, if a claim is searched for these harms. */
export function soughtClaims(
  { claim, inputs }: SharedQuestion,
  demand: Demand,
  harms: readonly string[],
): Sought[] {
  const damages = demandedRows(demand).map(({ damage }) => damage);
  return harms.map((harm) => ({ harm, limits: claimLimits(claim, demand), damages, inputs }));
}

/** One for writes and one for reads. Unless the user has asked for them, they search one fault. */
export function outageJobs(question: Question, { demand, host, suffix }: InquiryContext): Job[] {
  const { claim } = question;
  const isAsked = demand.failOn.includes(UNAVAILABLE);
  const faults = Math.max(1, Math.min(demand.down, claim.replicas.length));
  const plan = {
    rows: demandedRows(demand),
    limits: isAsked
      ? claimLimits(claim, demand)
      : { faults, requiredFaults: faults, usualFaults: faults },
    trials: { ...USUAL_TRIALS, comparedPaths: isAsked ? 2 : 0 },
    hasVariant: claim.variant !== null,
    endsOthers: false,
    endsLargeOthers: claim.variant === null && !demand.hasBudget,
    suffix,
  };
  const jobsWith = (down: number, own: SearchPlan): Job[] =>
    outageHarms(down).map((harm) => partitionJob(question, [harm], own, host));
  // A sequence ends at an outage of Kafka's own, which would hide that a variant's goes on after the restarts.
  const mayBlockKafka =
    isAsked || faults > claim.replicas.length - claim.topicConfig["min.insync.replicas"];
  const searchesRestarts = plan.hasVariant && mayBlockKafka && demand.down > 0;
  return [
    ...jobsWith(demand.down, plan),
    ...(searchesRestarts ? jobsWith(0, { ...plan, suffix: `${suffix}-after-restarts` }) : []),
  ];
}

type Facts =
  | "subject"
  | "kafka"
  | "mode"
  | "topic"
  | "inputs"
  | "replicas"
  | "reducedFrom"
  | "records"
  | "settings"
  | "premise"
  | "racks"
  | "down"
  | "assumed"
  | "provisos"
  | "quorumAtRisk"
  | "leftOut";

export function factsOf(
  question: SharedQuestion,
  { demand, assumed }: InquiryContext,
  reports: readonly Report[],
): Pick<Answer, Facts> {
  const { scenario, claim, inputs, reducedFrom } = question;
  const holders = quorumHolders(scenario, claim.premise.added.includes("rack"));
  const differing = SEARCHED.broker.filter((key) =>
    [...Object.values(scenario.cluster.brokerConfig), ...scenario.admin.map(({ set }) => set)].some(
      (own) => own?.[key] !== undefined,
    ),
  );
  return {
    subject: "partition",
    kafka: releaseOf(question),
    mode: claim.isKRaft ? "kraft" : "zookeeper",
    topic: claim.topic,
    inputs,
    replicas: claim.replicas.length,
    ...(reducedFrom !== undefined && { reducedFrom }),
    records: RECORDS,
    settings: {
      ...searchedSettings(claim),
      ...Object.fromEntries(differing.map((key) => [key, claim.broker[key]])),
    },
    premise: claim.premise,
    racks: claim.racks,
    down: demand.down,
    assumed,
    provisos: [
      ...new Set([...provisosOf(question), ...reports.flatMap(({ provisos = [] }) => provisos)]),
    ],
    quorumAtRisk: holders.length === 0 ? null : quorumClause(scenario, holders),
    leftOut: leftOut(claim.premise),
  };
}

/** Returns null if the question has no variant or no follower, or has such fetches already. */
function withLargeRecords({ scenario, topic, producerSettings, claim }: Question): Question | null {
  if (claim.variant === null || claim.replicas.length === 1 || fetchesOneRecord(claim)) return null;
  const cluster = {
    ...scenario.cluster,
    config: { ...scenario.cluster.config, ...SMALLEST_FETCH },
  };
  const large = questionOf({ ...scenario, cluster }, topic, producerSettings, claim.variant);
  return { ...large, claim: { ...claim, broker: large.claim.broker } };
}
