/** From a user's scenario and options to the inquiries that answer them. */

import type { Extension } from "../campaign/extension.ts";
import { parseSource, type ScenarioSource } from "../campaign/library.ts";
import { type PreparedRequest, prepare, type TrialRequest } from "../campaign/trial-request.ts";
import { VARIANT_FILES } from "../campaign/variants/variant-files.ts";
import { isInternal } from "../model/protocol/internal-topics.ts";
import { brokerIndex } from "../scenario/cluster/broker-ids.ts";
import type { Fields } from "../scenario/fields.ts";
import { ASSUMED, type Override } from "../scenario/overrides.ts";
import type { ResolvedScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { withDescribedParts } from "../scenario/settings/described-parts.ts";
import type { NamedProperty, PartitionProperty } from "../trial/steps/checks/snapshot.ts";
import { findProperty } from "../trial/steps/checks/step-check.ts";
import { isVariantPath } from "../trial/variant/names.ts";
import type { LocatedVariant, Variant } from "../trial/variant/variant.ts";
import { UsageError } from "../util/usage-error.ts";
import { type Demand, type Inquiry, type Job, UNAVAILABLE } from "./engine/inquiry.ts";
import type { Host } from "./engine/subject.ts";
import { availabilityInquiry, propertyInquiry } from "./partition/claim-inquiry.ts";
import type { Answer } from "./partition/partition-answer.ts";
import { PartitionInquiry } from "./partition/partition-inquiry.ts";
import type { InquiryContext } from "./partition/partition-jobs.ts";
import { questionsOf, type SharedQuestion, withOneReassignment } from "./partition/question.ts";
import { rejectTooManyReplicas } from "./partition/reduced-topic.ts";
import type { Premise } from "./partition/rules/premise.ts";
import type { Sampler } from "./partition/sample-job.ts";
import type { QuorumAnswer } from "./quorum/quorum-answer.ts";
import { quorumInquiries } from "./quorum/quorum-inquiry.ts";
import { changesOnlyQuorums, needsPartition, quorumQuestionsOf } from "./quorum/quorum-question.ts";
import type { Deadline } from "./running/deadline.ts";
import { watched } from "./running/decision-watch.ts";
import { fileSampleJobs } from "./sample/file-sample-job.ts";

/** The answer for a partition or for a quorum. Its `subject` says which. */
export type AnyAnswer = Answer | QuorumAnswer;

export interface ScenarioRequest extends Pick<TrialRequest, "notes"> {
  /** Null for the topics and clients of the settings files, or else for one topic and one producer. */
  readonly source: ScenarioSource | null;
  readonly overrides: readonly Override[];
  readonly extensions: readonly Extension[];
}

interface SearchedScenario {
  readonly resolved: ResolvedScenario;
  /** The settings that the user has not given, and that do not have Kafka's default. */
  readonly assumed: readonly string[];
  /** True if the user has given neither a scenario, nor a settings file, nor a number of brokers. */
  readonly isInvented: boolean;
  /** True if the user has given a scenario that has producers. */
  readonly hasOwnLoad: boolean;
}

/**
 * It is plain data unless it has a variant or a property as a value, so that a worker thread can
 * derive the same inquiries.
 */
export interface ExplorationPlan extends Demand, SearchedScenario {
  readonly premise: Premise;
  /** The name of a check, the path of a file, or a function. */
  readonly property: PartitionProperty | string | null;
  readonly variant: Variant | string | null;
  readonly hasTrials: boolean;
}

export interface PlannedWork {
  readonly inquiries: readonly Inquiry<AnyAnswer>[];
  /** The ordinary trials of the whole scenario, which the inquiries share. */
  readonly sample: readonly Job[];
  /** Those, and then the jobs of each inquiry. */
  readonly jobs: readonly Job[];
}

/** A search uses only as many brokers as there are replicas. */
const DEFAULT_SCENARIO = "name: default\ncluster: { brokers: 9 }\nproducers: [{}]\n";
const DEFAULT_SOURCE: ScenarioSource = {
  argument: "the default scenario",
  file: "the default scenario",
  text: DEFAULT_SCENARIO,
};
/** It is searched only if neither a scenario nor a settings file has a topic. */
const INVENTED_TOPIC = { name: "orders" };
/** With settings files, their reader supplies the usual values. */
const USUAL_MINIMUM: Override = { key: "min.insync.replicas", value: "2" };

/** The first load of a file may compile it. */
const LOADING_GRACE_MS = 5000;

const GIVES_REPLICAS = /replicationFactor|default\.replication\.factor|(?<!insync\.)replicas"/;

/** `watch` shows which decision is running. Throws UsageError or VariantError. */
export function workOf(plan: ExplorationPlan, watch: Int32Array, sampler: Sampler): PlannedWork {
  const { resolved, assumed } = plan;
  const located = locate(plan.variant);
  const variant = located && watched(located, watch);
  const property = propertyOf(plan.property);
  const host: Host = {
    variant: variant?.file?.path ?? variant?.variant ?? null,
    extensions: [
      { ...(variant && { locateVariant: () => variant }), locateProperty: () => property },
    ],
  };
  const quorums = quorumQuestionsOf(resolved, variant);
  const partitions = needsPartition(resolved, variant)
    ? questionsOf(resolved, variant, plan.premise, property !== null)
    : [];
  if (property !== null && partitions.length === 0)
    throw new UsageError("--property: applies to a partition, and this search has only a quorum");
  if (plan.premiseFlags.length > 0 && partitions.length === 0)
    throw new UsageError(
      `${plan.premiseFlags[0]}: applies to a partition, and this search has only a quorum`,
    );
  const inquiries = [
    ...quorums.flatMap((question) => quorumInquiries(question, plan, host)),
    ...partitions.flatMap((question, index) => {
      const suffix = partitions.length === 1 ? "" : `-${index + 1}`;
      return partitionInquiries(question, property, {
        demand: plan,
        host,
        sampler,
        assumed,
        suffix,
      });
    }),
  ];
  const sought = inquiries.map((inquiry) => inquiry.sought);
  const { scenario } = resolved;
  // The trials would have the model's clients in place of a library's, which makes the answer inconclusive.
  const hasSample = plan.hasTrials && scenario.clients === undefined && sought.flat().length > 0;
  const request = { ...plan, ...host, scenario, property: property?.name ?? null, sought };
  const written = resolved.isShipped ? undefined : resolved.written;
  const sample = hasSample ? fileSampleJobs({ ...request, written }) : [];
  const jobs = [...sample, ...inquiries.flatMap((own) => own.jobs)];
  return { inquiries, sample, jobs };
}

/** A user who names a claim asks only about that. The outages of a variant are a part of its usual answer. */
function partitionInquiries(
  question: SharedQuestion,
  property: NamedProperty | null,
  context: InquiryContext,
): Inquiry<Answer>[] {
  const { failOn } = context.demand;
  const asksAvailability = failOn.includes(UNAVAILABLE) && question.claim.variant === null;
  const asksRecords =
    failOn.length === 0 ? property === null : failOn.length > Number(asksAvailability);
  const smaller = withOneReassignment(question);
  const isLarge = question.claim.variant !== null || question.claim.replicas.length > 3;
  return [
    ...(asksRecords ? [new PartitionInquiry(isLarge ? smaller : question, context)] : []),
    ...(asksAvailability ? [availabilityInquiry(smaller, context)] : []),
    ...(property === null ? [] : [propertyInquiry(smaller, property, context)]),
  ];
}

/** Loads the user's files, and ends one that loops meanwhile. Throws UsageError or ScenarioError. */
export function loadCode(
  { variant, property }: Pick<ExplorationPlan, "variant" | "property">,
  deadline: Deadline,
): LocatedVariant | null {
  const located = deadline.enforce(() => {
    propertyOf(property);
    return locate(variant);
  }, LOADING_GRACE_MS);
  if (located !== undefined) return located;
  const files = [variant, property].filter(isVariantPath).join(" or ");
  throw new UsageError(`${files} was still loading when the budget ended`);
}

function propertyOf(given: ExplorationPlan["property"]): NamedProperty | null {
  if (typeof given === "function") return { name: "your property", holds: given };
  return given === null ? null : findProperty(given, [VARIANT_FILES]);
}

/** Throws UsageError or ScenarioError. */
export function scenarioOf(
  { source, overrides, notes = [], extensions }: ScenarioRequest,
  variant: LocatedVariant | null,
): SearchedScenario {
  const written =
    source === null
      ? parseScenarioFile(DEFAULT_SCENARIO, DEFAULT_SOURCE.file)
      : parseSource(source, extensions);
  const described = withDescribedParts(written.value, overrides);
  const value = source === null ? withClientTopic(described) : described;
  const request = { source: source ?? DEFAULT_SOURCE, notes, extensions };
  const prepareWith = (all: readonly Override[]): PreparedRequest =>
    prepare({ ...request, overrides: all }, { ...written, value });
  const { file, scenarioFor } = prepareWith(overrides);
  const plain = scenarioFor("1");
  const hasFile =
    source !== null || overrides.some(({ from }) => from !== undefined) || notes.length > 0;
  if (!hasFile) rejectTooManyReplicas(plain.scenario);
  const isReplicated = plain.scenario.topics.every(
    ({ replicationFactor }) => replicationFactor > 1,
  );
  const getsMinimum = !hasFile && isReplicated && !changesOnlyQuorums(variant);
  const given = JSON.stringify([file.value, overrides.filter(({ name }) => name !== ASSUMED)]);
  const assumesMinimum =
    getsMinimum ||
    overrides.some(({ key, name }) => name === ASSUMED && key.endsWith(USUAL_MINIMUM.key));
  const defaults = [
    ...(getsMinimum ? [USUAL_MINIMUM] : []),
    ...(source === null ? fewestBrokers(plain) : []),
  ];
  return {
    resolved:
      defaults.length > 0 ? prepareWith([...defaults, ...overrides]).scenarioFor("1") : plain,
    hasOwnLoad: source !== null && plain.scenario.producers.length > 0,
    isInvented: !hasFile && !overrides.some(({ key }) => key.endsWith("brokers")),
    assumed: [
      ...(isReplicated && !GIVES_REPLICAS.test(given) ? ["replicationFactor"] : []),
      ...(assumesMinimum && !given.includes(USUAL_MINIMUM.key) ? [USUAL_MINIMUM.key] : []),
    ],
  };
}

function withClientTopic(fields: Fields): Fields {
  const topics = (fields["topics"] ?? []) as { readonly name: string }[];
  const isLacking = topics.every(({ name }) => isInternal(name));
  return isLacking ? { ...fields, topics: [INVENTED_TOPIC, ...topics] } : fields;
}

/** Brokers that the user never asked for would need trials, and with racks allow other placements. */
function fewestBrokers({ scenario }: ResolvedScenario): Override[] {
  const { cluster, topics, faults, admin, zones } = scenario;
  const namesBrokers = faults.length + admin.length > 0 || zones !== undefined;
  if (cluster.racks === undefined && namesBrokers) return [];
  const needed = topics.flatMap(
    ({ replicas, replicationFactor }) =>
      replicas?.flat().map((id) => brokerIndex(cluster, id) + 1) ?? replicationFactor,
  );
  const internal = Object.entries(cluster.config).flatMap(([key, value]) =>
    key.endsWith("replication.factor") ? Number(value) : [],
  );
  const count = Math.max(
    cluster.racks?.length ?? 3,
    cluster.brokerIds?.length ?? 0,
    cluster.combined ? (cluster.controllers ?? 0) : 0,
    ...needed,
    ...internal,
  );
  return Object.keys(cluster.brokerConfig).length > 0
    ? []
    : [{ key: "cluster.brokers", value: String(count) }];
}

/** Throws UsageError or VariantError. */
function locate(variant: Variant | string | null): LocatedVariant | null {
  if (variant === null) return null;
  if (typeof variant === "string" && !isVariantPath(variant)) {
    throw new UsageError(
      `the variant ${variant} is a planted bug. This search takes only your own variant, such as ./my-change.ts. To find a planted bug, run: trial campaign swarm --variant ${variant}`,
    );
  }
  return VARIANT_FILES.locateVariant?.(variant) as LocatedVariant;
}
