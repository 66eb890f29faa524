/** From a user's scenario and options to answers. The command and the test API both use it. */
import type { Extension } from "../../campaign/extension.ts";
import type { Store } from "../../campaign/files/store.ts";
import type { ScenarioSource } from "../../campaign/library.ts";
import { prepare, prepareText, type TrialRequest } from "../../campaign/trial-request.ts";
import { TOOL } from "../../campaign/version.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import { failureFile, formatFailureFile } from "../../trial/replay/failure-file.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import type { LocatedVariant, Variant } from "../../trial/variant/variant.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Answer, Damage } from "./answer.ts";
import type { Host } from "./confirm.ts";
import { DEFAULT_FAULTS, Explorer, type ExplorerProgress, type Limits } from "./explorer.ts";
import { BothRecordSizes, withLargeRecords } from "./fetch-sizes.ts";
import { interleave } from "./interleave.ts";
import { type Question, questionsOf } from "./question.ts";
import type { QuorumAnswer } from "./quorum/quorum-answer.ts";
import { defaultFaultsOf, QuorumExplorer } from "./quorum/quorum-explorer.ts";
import { changesOnlyQuorums, needsPartition, quorumQuestionsOf } from "./quorum/quorum-question.ts";
import { scenarioDoubts } from "./reach.ts";

/** A search of one replica has no new states long before this, and no other search gets this far. */
export const MOST_FAULTS = 20;

/** The answer for a partition or for a quorum. Its `subject` says which. */
export type AnyAnswer = Answer | QuorumAnswer;

export const BUDGET_ENDED = "the search used up its budget";

export interface ExplorationRequest extends Pick<TrialRequest, "notes"> {
  /** Null for one topic with three replicas, and a producer with Kafka's defaults. */
  readonly source: ScenarioSource | null;
  readonly overrides: readonly Override[];
  readonly variant: Variant | string | null;
  /** Null for the default, or with a budget for as many as it allows. */
  readonly faults: number | null;
  readonly hasBudget: boolean;
  readonly also: readonly Damage[];
  readonly extensions: readonly Extension[];
  readonly store: Store;
}

/** A search uses only as many brokers as there are replicas. */
const DEFAULT_SCENARIO =
  "name: default\ncluster: { brokers: 9 }\ntopics: [{ name: orders }]\nproducers: [{}]\n";
/** A settings file describes the user's own cluster, whose default is Kafka's. */
const USUAL_MINIMUM: Override = { key: "min.insync.replicas", value: "2" };

export class Exploration {
  readonly #explorers: readonly (Explorer | BothRecordSizes | QuorumExplorer)[];
  readonly #caveats: Pick<Answer, "doubts" | "warnings">;

  /** Throws UsageError or ScenarioError. */
  constructor(request: ExplorationRequest) {
    const { faults, hasBudget, also } = request;
    if (faults !== null && !(Number.isInteger(faults) && faults >= 0 && faults <= MOST_FAULTS)) {
      throw new UsageError(
        `faults: expected a whole number from 0 to ${MOST_FAULTS}, found ${faults}`,
      );
    }
    const limitsOf = (usual: number): Limits => ({
      faults: faults ?? (hasBudget ? MOST_FAULTS : usual),
      requiredFaults: faults ?? usual,
      also,
    });
    const variant = locate(request);
    const resolved = resolve(request, variant);
    const quorums = quorumQuestionsOf(resolved, variant);
    const partitions = needsPartition(resolved, variant) ? questionsOf(resolved, variant) : [];
    this.#explorers = [
      ...quorums.map(
        (question) =>
          new QuorumExplorer(
            question,
            limitsOf(defaultFaultsOf(question)),
            hostOf(request, variant, ""),
          ),
      ),
      ...partitions.map((question, index) => {
        const suffix = partitions.length === 1 ? "" : `-${index + 1}`;
        const explorerOf = (own: Question, label: string): Explorer =>
          new Explorer(own, limitsOf(DEFAULT_FAULTS), hostOf(request, variant, suffix + label));
        const large = withLargeRecords(question);
        if (large === null) return explorerOf(question, "");
        return new BothRecordSizes(explorerOf(question, ""), explorerOf(large, "-large-records"));
      }),
    ];
    const warnings = (resolved.notes ?? []).flatMap(({ warning }) => warning ?? []);
    this.#caveats = { doubts: scenarioDoubts(resolved), warnings: [...new Set(warnings)] };
  }

  run(): Generator<ExplorerProgress, void, void> {
    return interleave(this.#explorers.map((explorer) => explorer.run()));
  }

  /** Worst first. `interruption` begins a sentence about why the search was stopped, if it was. */
  answers(interruption: string): AnyAnswer[] {
    const order = ["violated", "unknown", "held"];
    return this.#explorers
      .map((explorer) => explorer.answer(interruption, this.#caveats))
      .sort((a, b) => order.indexOf(a.verdict) - order.indexOf(b.verdict));
  }
}

function resolve(
  { source, overrides, notes = [], extensions }: ExplorationRequest,
  variant: LocatedVariant | null,
): ResolvedScenario {
  if (source !== null) return prepare({ source, overrides, notes, extensions }).scenarioFor("1");
  const resolveWith = (all: readonly Override[]): ResolvedScenario =>
    prepareText(DEFAULT_SCENARIO, "the default scenario", {
      overrides: all,
      notes,
      extensions,
    }).scenarioFor("1");
  const plain = resolveWith(overrides);
  const hasFile = overrides.some(({ from }) => from !== undefined) || notes.length > 0;
  const isReplicated = plain.scenario.topics.every(
    ({ replicationFactor }) => replicationFactor > 1,
  );
  return hasFile || !isReplicated || changesOnlyQuorums(variant)
    ? plain
    : resolveWith([USUAL_MINIMUM, ...overrides]);
}

function locate({ variant, extensions }: ExplorationRequest): LocatedVariant | null {
  if (variant === null) return null;
  if (typeof variant === "string" && !isVariantPath(variant)) {
    throw new UsageError(
      `the variant ${variant} is a planted bug. This search takes only your own variant, such as ./my-change.ts`,
    );
  }
  return extensions
    .find(({ locateVariant }) => locateVariant)
    ?.locateVariant?.(variant) as LocatedVariant;
}

function hostOf(
  { extensions, store }: ExplorationRequest,
  located: LocatedVariant | null,
  suffix: string,
): Host {
  return {
    variant: located?.file?.path ?? located?.variant ?? null,
    extensions,
    save(result, failsOn, label) {
      // No command could load a variant that has no file.
      if (located?.file === null) return null;
      const file = failureFile(result, TOOL, [], undefined, failsOn === null ? [] : [failsOn]);
      return store.writeFailure(
        "explore",
        `${label}${suffix}`,
        result.variant,
        formatFailureFile(file),
      );
    },
  };
}
