/** Decides which quorums a search takes, and with how many servers. */
import type { DecisionName } from "../../../model/variants/custom/adapter.ts";
import { DECISION_NAMES } from "../../../model/variants/custom/adapters.ts";
import { brokerDefaultsOf, releaseOfScenario } from "../../../scenario/cluster/kafka-release.ts";
import type { ResolvedScenario, Scenario } from "../../../scenario/scenario.ts";
import { quorumOf } from "../../../scenario/steps/quorum-step-complaints.ts";
import {
  FEWEST_SERVERS,
  MOST_SERVERS,
  QUORUMS,
  type Quorum,
} from "../../../scenario/steps/quorum-steps.ts";
import type { LocatedVariant } from "../../../trial/variant/variant.ts";
import { plural } from "../../../util/numbers.ts";
import { UsageError } from "../../../util/usage-error.ts";
import { changedKeys, replacedFieldsWarning } from "../reach.ts";
import { isQuorumDecision, QUORUM_DECISIONS } from "./quorum-tables.ts";

export interface QuorumQuestion {
  readonly quorum: Quorum;
  readonly size: number;
  readonly kafka: string;
  /** The scenario's `feature.*` settings, and its `kraft.version`. */
  readonly features: { readonly [key: string]: unknown };
  readonly variant: LocatedVariant | null;
  /** The ways in which the searched quorum is not the scenario's. */
  readonly warnings: readonly string[];
  /** Why an exhausted bound is no pass. */
  readonly doubts: readonly string[];
}

export const SIZE_FIELDS: { readonly [Name in Quorum]: string } = {
  zookeeper: "cluster.zookeeper",
  kraft: "cluster.controllers",
};

const SERVER_WORDS: { readonly [Name in Quorum]: string } = {
  zookeeper: "ZooKeeper server",
  kraft: "controller",
};

export function serversIn(quorum: Quorum, size: number): string {
  return plural(size, SERVER_WORDS[quorum]);
}

/** Those whose decisions the variant replaces, and that of a scenario without a topic. Throws UsageError. */
export function quorumQuestionsOf(
  resolved: ResolvedScenario,
  variant: LocatedVariant | null,
): QuorumQuestion[] {
  const { scenario } = resolved;
  const isChanged = (quorum: Quorum): boolean =>
    decisionsOf(variant).some((decision) => QUORUM_DECISIONS[quorum].includes(decision));
  const changed = QUORUMS.filter(isChanged);
  if (changed.length > 0) return changed.map((quorum) => questionOf(resolved, quorum, variant));
  return scenario.topics.length > 0
    ? []
    : [questionOf(resolved, quorumOf(scenario).quorum, variant)];
}

/** False if only the decisions of a quorum have changed, or if the scenario has no topic. */
export function needsPartition(
  { scenario }: ResolvedScenario,
  variant: LocatedVariant | null,
): boolean {
  const replaced = decisionsOf(variant);
  return scenario.topics.length > 0 && (replaced.length === 0 || !replaced.every(isQuorumDecision));
}

function decisionsOf(variant: LocatedVariant | null): DecisionName[] {
  return DECISION_NAMES.filter((decision) => variant?.variant[decision] !== undefined);
}

function questionOf(
  { scenario, drawn }: ResolvedScenario,
  quorum: Quorum,
  variant: LocatedVariant | null,
): QuorumQuestion {
  const own = quorumOf(scenario);
  const voters = scenario.cluster.voters ?? own.size;
  const field = SIZE_FIELDS[own.quorum];
  const isDrawn = drawn.some(({ path }) => path === field);
  const size = isDrawn ? FEWEST_SERVERS : Math.max(voters, FEWEST_SERVERS);
  if (size > MOST_SERVERS) {
    throw new UsageError(
      `the cluster has ${serversIn(own.quorum, size)}, and the search takes at most ${MOST_SERVERS}. Add --set ${field}=${MOST_SERVERS}, or use a property`,
    );
  }
  const config = Object.entries(scenario.cluster.config);
  const features = config.filter(([key]) => key.startsWith("feature.") || key === "kraft.version");
  const unused = unusedSettings(scenario, quorum);
  const warnings = [
    isDrawn && `the scenario chooses ${field} at random, and the search takes ${size}`,
    !isDrawn &&
      voters < size &&
      `the scenario has ${serversIn(own.quorum, voters)}, and the search takes ${size}`,
    unused.length > 0 &&
      `the search of a quorum has its own timeouts and limits, and does not use ${unused.join(", ")}`,
    replacedFieldsWarning(scenario),
  ].filter((warning) => warning !== false);
  const uncalled =
    scenario.topics.length > 0
      ? []
      : decisionsOf(variant).filter((name) => !isQuorumDecision(name));
  const doubts =
    uncalled.length === 0
      ? []
      : [`the scenario has no topic, so the search never calls your ${uncalled.join(", ")}`];
  const kafka = releaseOfScenario(scenario).name;
  return { quorum, size, kafka, features: Object.fromEntries(features), variant, warnings, doubts };
}

function unusedSettings(scenario: Scenario, quorum: Quorum): string[] {
  const { config, zookeeperConfig } = scenario.cluster;
  if (quorum === "zookeeper") return Object.keys(zookeeperConfig);
  const defaults = brokerDefaultsOf({ release: releaseOfScenario(scenario), from: null });
  return changedKeys(config, defaults).filter((key) =>
    /^(controller\.quorum|metadata)\./.test(key),
  );
}
