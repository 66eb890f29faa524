/** What an answer does not cover: parts of Kafka, known bugs, and what the user gave that is not varied. */

import { hasDiskLimit } from "../../scenario/cluster/disks.ts";
import { brokerDefaultsOf, releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import { hasThrottles } from "../../scenario/cluster/traffic-limits.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import type { Harm } from "../engine/answer.ts";
import { bugsOfCluster } from "../engine/bugs-beyond.ts";
import type { Doubt } from "../engine/doubts.ts";
import { unknownValues } from "../engine/unknown-values.ts";
import { changedKeys, replacedFieldsNote, unrunFields } from "../engine/unused-input.ts";
import { ownReplicasOf } from "./broker-names.ts";

import { SEARCHED_ON_BROKERS } from "./configurations.ts";
import { isSearchedSetting, type Question } from "./question.ts";

import type { Claim } from "./rules/claim.ts";
import type { Premise } from "./rules/premise.ts";
import { hasReassignments, mostReassignments } from "./rules/reassignments.ts";
import type { UnvariedInput, VariantTables } from "./rules/variant-tables.ts";

const BEYOND_REASSIGNMENTS: readonly string[] = [
  "moving more than one of the replicas, or changing the replication factor",
  "a controller that fails between two of its writes to ZooKeeper",
];

export function leftOut(premise: Premise): string[] {
  return [
    "faults of the controller's quorum, and a former controller that keeps running",
    ...(mostReassignments(premise) > 0 ? BEYOND_REASSIGNMENTS : []),
    `${unsearchedReassignments(premise)}retention, compaction and transactions`,
    "batches of several records",
    "while writes time out: metadata that is delayed except to a new leader, controlled shutdowns unless kills are limited, preferred elections, and followers that lag one at a time",
    "losing only a part of the unflushed log, losing data within a session, or a power loss together with a lost disk",
    "a delayed response to an ISR proposal",
    "without a variant, fetches that copy only a part of the log",
    "consumers that read from followers",
  ];
}

function unsearchedReassignments(premise: Premise): string {
  return mostReassignments(premise) > 0 ? "" : "reassignments, ";
}

type Fix =
  | "feature.missedElectionsCount"
  | "feature.knownStateIsNoNews"
  | "feature.onlyReplicasAreEligible";

interface ReplicationBug {
  readonly name: string;
  needs(claim: Claim): string;
  /** The setting that turns on its fix, if the model has one. */
  readonly fix?: Fix;
}

/** The known bugs that need only one partition, its producer and these kinds of fault. */
const BUGS: readonly ReplicationBug[] = [
  {
    name: "missed-deposition",
    // With ZooKeeper, a broker misses an election only if the controller changes too.
    needs: ({ isKRaft }) => `${isKRaft ? "five" : "six"} faults or more`,
    fix: "feature.missedElectionsCount",
  },
  {
    name: "proposal-forgotten",
    needs: () => "four faults or more",
    fix: "feature.knownStateIsNoNews",
  },
  {
    name: "follower-without-broker-epoch",
    needs: () => "a loss of data just after a restart",
  },
  {
    name: "producer-state-lost",
    needs: () => "a timeout, and a leader that changes or restarts",
  },
  {
    name: "renumbered-after-timeout",
    needs: () => "delayed requests, and a batch that expires",
  },
  {
    name: "restart-unnoticed",
    needs: () => "a loss of data while the controller fails over",
  },
  {
    name: "former-replica-eligible",
    needs: () => "two reassignments, and a leader that fails while the ISR is too small",
    fix: "feature.onlyReplicasAreEligible",
  },
  {
    name: "deleted-replica-in-isr",
    needs: () => "two reassignments, and three faults or more",
  },
  {
    name: "nobody-left-to-elect",
    needs: () => "two faults or more, and --fail-on unavailable",
  },
];

export const SEARCHED_BUGS: readonly string[] = BUGS.map(({ name }) => name);

/** The operator's actions that the search takes, whether or not the scenario has them. */
export function addedActionsOf(claim: Claim): string[] {
  return hasReassignments(claim) ? ["reassign", "cancel-reassignment"] : [];
}

/** The fixes of known bugs that the claim's brokers lack. */
export function fixesOf({ broker }: Claim): { readonly name: string; readonly fix: Fix }[] {
  return BUGS.flatMap(({ name, fix }) => (fix === undefined || broker[fix] ? [] : { name, fix }));
}

/**
 * `found` has the causes of the counterexamples. The bugs that the search could reach come first, each with
 * what it needs. No bug counts against a variant, so its answer names no others.
 */
export function knownBugsBeyond(
  question: Question,
  harms: readonly Harm[],
  found: readonly (string | null)[],
): string[] {
  const { claim, scenario } = question;
  const ofCatalog = bugsOfCluster(scenario, harms, addedActionsOf(claim));
  const near = BUGS.filter(({ name }) => ofCatalog.includes(name));
  const others =
    claim.variant === null ? ofCatalog.filter((name) => !SEARCHED_BUGS.includes(name)) : [];
  return [
    ...near.flatMap(({ name, needs }) => (found.includes(name) ? [] : `${name} (${needs(claim)})`)),
    ...others.filter((name) => !found.includes(name)),
  ];
}

const UNVARIED_INPUTS: { readonly [Input in UnvariedInput]: (claim: Claim) => string } = {
  rack: racksOf,
  racks: racksOf,
  lagMs: () =>
    "lagMs, which is only 0, 1.5 times maxLagMs or infinite. To test real lags, use a property",
  topic: ({ topic }) => `the topic, which is always ${topic}`,
  partition: () => "the partition, which is always 0",
  isReadCommitted: () => "isReadCommitted, which is always false",
};

function racksOf({ racks }: Claim): string {
  if (racks.every((rack) => rack === null))
    return "racks, and no broker has one. Set cluster.racks";
  return `racks, which are always ${racks.join(", ")}`;
}

export function variantNotes(claim: Claim, { inputsRead, assumptions }: VariantTables): string[] {
  const inputs = new Set([...inputsRead].map((input) => UNVARIED_INPUTS[input](claim)));
  return [
    ...[...inputs].map((text) => `your variant reads ${text}`),
    ...[...assumptions].map((text) => `your variant assumes that ${text}`),
  ];
}

/** The settings that were given, and that no step of the search reads. */
export function unsearchedSettings({ scenario, topic, producerSettings }: Question): string[] {
  const { cluster } = scenario;
  const release = releaseOfScenario(scenario);
  return [
    ...changedKeys(cluster.config, brokerDefaultsOf({ release, from: null })),
    ...Object.keys(topic.config),
    ...changedKeys(producerSettings, release.producer),
    // `--real` has a warning of its own for static voters.
  ].filter(
    (key) => !isSearchedSetting(key) && !(key === "kraft.version" && cluster.config[key] === 0),
  );
}

/** The search has no coordinator, without which such clients stop although their partition has a leader. */
export function needsCoordinators(question: Question): boolean {
  const { consumers, transfers, streams, apps } = question.scenario;
  return (
    consumers.some(({ group }) => group !== undefined) ||
    (transfers ?? streams ?? apps[0]) !== undefined ||
    unsearchedSettings(question).some((key) => /^(offsets\.topic|transaction\.state)\./.test(key))
  );
}

export function scenarioNotes(question: Question): string[] {
  const { scenario, topic, claim, origins } = question;
  const { cluster } = scenario;
  const unused = unsearchedSettings(question);
  const perBroker = new Set(
    Object.values(cluster.brokerConfig)
      .flatMap((own) => Object.keys(own))
      .filter((key) => !SEARCHED_ON_BROKERS.includes(key)),
  );
  const isRenumbered = ownReplicasOf(question).join() !== claim.replicas.join();
  return [
    origins !== undefined && `the search takes ${topic.name} ${origins.join(", and ")}`,
    isRenumbered &&
      claim.variant !== null &&
      "in the search, your variant sees the brokers of a partition with the IDs from 1 on",
    unused.length > 0 &&
      `not varied by the search, and used only in trials: ${[...new Set(unused)].join(", ")}`,
    perBroker.size > 0 &&
      `the settings of single brokers are used only in trials: ${[...perBroker].join(", ")}`,
    replacedFieldsNote(scenario),
    cluster.combined === true && "the controllers run apart from the brokers",
  ].filter((note) => note !== false);
}

/** A trial of such a scenario can do more than any step of the search does. */
export function provisosOf({ scenario, claim: { broker, producer } }: Question): string[] {
  const mayExpire =
    producer["enable.idempotence"] &&
    broker["producer.id.expiration.ms"] <= producer["delivery.timeout.ms"];
  const { name, imitates } = releaseOfScenario(scenario);
  return [
    imitates !== undefined && `Kafka ${name} behaves like ${imitates}`,
    scenario.cluster.combined === true && "no controller fails with its broker",
    scenario.admin.length > 0 && "no operator action runs",
    scenario.capacity !== undefined && "no node's network is saturated",
    hasDiskLimit(scenario, "size") && "no disk fills",
    hasDiskLimit(scenario, "rate") && "no disk is saturated",
    hasThrottles(scenario) && "no throttle holds a replica back",
    scenario.consumers.some(({ config }) => config["client.rack"]) &&
      "consumers read from the leader",
    mayExpire && "no retry comes after producer.id.expiration.ms",
  ].filter((proviso) => proviso !== false);
}

/** The ways in which the searched system may not be the user's. */
export function scenarioDoubts({ scenario, notes = [] }: ResolvedScenario): Doubt[] {
  const perBroker = Object.values(scenario.cluster.brokerConfig).flatMap((own) => Object.keys(own));
  const differing = [...new Set(perBroker.filter((key) => key.startsWith("feature.")))];
  const doubts: Doubt[] = [];
  if (differing.length > 0) doubts.push({ kind: "brokers-differ", settings: differing });
  doubts.push(...unknownValues(notes, scenario.topics.length > 1));
  if (scenario.clients !== undefined) doubts.push({ kind: "client-library" });
  const fields = unrunFields(scenario);
  if (fields.length > 0) doubts.push({ kind: "unrun-fields", fields });
  return doubts;
}
