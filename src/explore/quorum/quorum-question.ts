/** Decides which quorums a search takes, and with how many servers. */

import type { DecisionName } from "../../model/variants/custom/adapter.ts";
import { DECISION_NAMES } from "../../model/variants/custom/adapters.ts";
import { brokerDefaultsOf, releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import type { ResolvedScenario, Scenario } from "../../scenario/scenario.ts";
import { quorumOf } from "../../scenario/steps/quorum-step-complaints.ts";
import {
  FEWEST_SERVERS,
  MOST_SERVERS,
  QUORUMS,
  type Quorum,
} from "../../scenario/steps/quorum-steps.ts";
import type { LocatedVariant } from "../../trial/variant/variant.ts";
import { plural } from "../../util/numbers.ts";
import { UsageError } from "../../util/usage-error.ts";
import { isQuorumDecision, QUORUM_DECISIONS } from "../engine/decision-owners.ts";
import type { Doubt } from "../engine/doubts.ts";
import { changedKeys, replacedFieldsNote } from "../engine/unused-input.ts";

export interface QuorumQuestion {
  readonly quorum: Quorum;
  readonly size: number;
  /** True if the scenario has fewer servers than the search takes. */
  readonly isEnlarged: boolean;
  readonly kafka: string;
  /** Null if the scenario has the other kind of quorum. */
  readonly scenario: Scenario | null;
  /** The scenario's `feature.*` settings, and its `kraft.version`. */
  readonly features: { readonly [key: string]: unknown };
  readonly variant: LocatedVariant | null;
  /** The ways in which the searched quorum is not the scenario's. */
  readonly notes: readonly string[];
  /** Why an exhausted bound is no pass. */
  readonly doubts: readonly Doubt[];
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
  return scenario.topics.length > 0 && !changesOnlyQuorums(variant);
}

export function changesOnlyQuorums(variant: LocatedVariant | null): boolean {
  const replaced = decisionsOf(variant);
  return replaced.length > 0 && replaced.every(isQuorumDecision);
}

function decisionsOf(variant: LocatedVariant | null): DecisionName[] {
  return DECISION_NAMES.filter((decision) => variant?.variant[decision] !== undefined);
}

function questionOf(
  resolved: ResolvedScenario,
  quorum: Quorum,
  variant: LocatedVariant | null,
): QuorumQuestion {
  const { scenario } = resolved;
  const { name: kafka, modes } = releaseOfScenario(scenario);
  if (quorum === "kraft" && !modes.includes(quorum))
    throw new UsageError(
      `the model of Kafka ${kafka} has no KRaft quorum. Add --kafka 3.9 or a later release`,
    );
  const { size, note, enlarged } = sizeOf(resolved, quorum);
  const unused = unusedSettings(scenario, quorum, needsPartition(resolved, variant));
  const notes = [
    note,
    unused.length > 0 && `the search of a quorum does not use ${unused.join(", ")}`,
    scenario.cluster.combined === true && "the controllers run apart from the brokers",
    replacedFieldsNote(scenario),
  ].filter((text) => text !== false);
  const uncalled = decisionsOf(variant).filter((name) => !isQuorumDecision(name));
  const isUncalled = scenario.topics.length === 0 && uncalled.length > 0;
  const doubts: Doubt[] = isUncalled ? [{ kind: "uncalled-decisions", decisions: uncalled }] : [];
  if (enlarged !== undefined && quorumOf(scenario).quorum === quorum) doubts.push(enlarged);
  const features = Object.entries(scenario.cluster.config).filter(([key]) => isFeature(key));
  return {
    quorum,
    size,
    isEnlarged: enlarged !== undefined,
    kafka,
    scenario: quorumOf(scenario).quorum === quorum ? scenario : null,
    features: Object.fromEntries(features),
    variant,
    notes,
    doubts,
  };
}

function sizeOf(
  { scenario, drawn }: ResolvedScenario,
  quorum: Quorum,
): { size: number; note: string | false; enlarged?: Doubt } {
  const own = quorumOf(scenario);
  const field = SIZE_FIELDS[own.quorum];
  if (drawn.some(({ path }) => path === field)) {
    const size = FEWEST_SERVERS;
    return {
      size,
      note: `the scenario chooses ${field} at random, and the search takes ${size}`,
    };
  }
  const voters = scenario.cluster.voters ?? own.size;
  const size = Math.max(voters, FEWEST_SERVERS);
  if (size > MOST_SERVERS) {
    throw new UsageError(
      `the cluster has ${serversIn(own.quorum, size)}, and the search takes at most ${MOST_SERVERS}. Add --set ${field}=${MOST_SERVERS}, or use a property`,
    );
  }
  const isOther = size !== voters || (own.quorum !== quorum && size !== FEWEST_SERVERS);
  const servers = serversIn(own.quorum, voters);
  const note = `the scenario has ${servers}, and the search takes ${serversIn(quorum, size)}`;
  const enlarged: Doubt = { kind: "larger-quorum", own: servers, field, size };
  return { size, note: isOther && note, ...(size > voters && { enlarged }) };
}

function isFeature(key: string): boolean {
  return key.startsWith("feature.") || key === "kraft.version";
}

/** The search of a partition reports on the settings that are not a quorum's. */
function unusedSettings(scenario: Scenario, quorum: Quorum, hasPartition: boolean): string[] {
  const { cluster, topics, producers } = scenario;
  const release = releaseOfScenario(scenario);
  const ofServers = [
    ...changedKeys(cluster.config, brokerDefaultsOf({ release, from: null })),
    ...Object.values(cluster.brokerConfig).flatMap((own) => Object.keys(own)),
  ].filter((key) => quorum === "zookeeper" || !isFeature(key));
  const ofRecords = [
    ...topics.flatMap(({ config }) => Object.keys(config)),
    ...producers.flatMap(({ config }) => changedKeys(config, release.producer)),
  ];
  const ofKafka = hasPartition
    ? ofServers.filter((key) => /^(controller\.quorum|metadata)\./.test(key))
    : [...ofServers, ...ofRecords];
  return [...new Set([...Object.keys(cluster.zookeeperConfig), ...ofKafka])];
}
