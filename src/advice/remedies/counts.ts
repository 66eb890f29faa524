/** The changes to the numbers of replicas, brokers and voters. */
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import { retargetFault } from "../../scenario/cluster/mode.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ENSEMBLE_MAX } from "../../scenario/schema/scenario-schema.ts";
import { internalReplication } from "../setting-rules.ts";
import { COPIES } from "../settings.ts";
import { type ChangedScenario, listed, listedFor, withBrokerSettings } from "./change.ts";

type Topic = Scenario["topics"][number];
type Counts = Partial<Record<"brokers" | "zookeeper" | "controllers" | "voters", number>>;

/** The replicas with which each partition was created, by its name. */
export type Placements = ReadonlyMap<string, readonly number[]>;

export function copiesOf({ replicas, replicationFactor }: Topic): number {
  return (
    replicas?.reduce((least, ids) => Math.min(least, ids.length), Infinity) ?? replicationFactor
  );
}

export function withThreeReplicas(before: Scenario): ChangedScenario {
  const internal = internalReplication(before.cluster.config);
  const isEnough =
    before.topics.every((topic) => copiesOf(topic) >= COPIES) && Object.keys(internal).length === 0;
  if (isEnough) return { scenario: before, settings: [] };
  const widened = withReplicas(before, COPIES);
  const { scenario, settings } = withBrokerSettings(widened.scenario, internal);
  return { scenario, settings: [...widened.settings, ...settings] };
}

/** It is for topics that have three replicas or more, and lost too many of them. */
export function withAnotherReplica(before: Scenario): ChangedScenario {
  const least = Math.min(...before.topics.map(copiesOf));
  return least >= COPIES && least < Infinity
    ? withReplicas(before, least + 1)
    : { scenario: before, settings: [] };
}

/** A partition keeps its replicas, so that each fault still hits what it hit before. */
function withReplicas(before: Scenario, copies: number): ChangedScenario {
  const grown = withCounts(before, before.cluster.brokers < copies ? { brokers: copies } : {});
  const thin = before.topics.filter((topic) => copiesOf(topic) < copies);
  const topics = before.topics.map((topic) => {
    if (!thin.includes(topic)) return topic;
    const replicas = topic.replicas?.map((own) => filled(own, copies, grown.scenario));
    return { ...topic, replicationFactor: copies, ...(replicas && { replicas }) };
  });
  const placements = topics.flatMap((topic) =>
    topic.replicas && !before.topics.includes(topic)
      ? listedFor([topic], { replicas: JSON.stringify(topic.replicas) }, before)
      : [],
  );
  const factors = listedFor(thin, { replicationFactor: copies }, before);
  return {
    scenario: { ...grown.scenario, topics },
    settings: [...factors, ...placements, ...grown.settings],
  };
}

function filled(replicas: readonly number[], copies: number, { cluster }: Scenario): number[] {
  const all = [...new Set([...replicas, ...brokerIds(cluster)])];
  return all.slice(0, Math.max(replicas.length, copies));
}

/** Grows the quorum to the next size that survives one more failure. */
export function withMoreVoters(before: Scenario): ChangedScenario {
  const { zookeeper, controllers, voters, combined, brokers } = before.cluster;
  const size = voters ?? controllers ?? zookeeper;
  const wanted = size + (size % 2 === 0 ? 1 : 2);
  if (wanted > ENSEMBLE_MAX) return { scenario: before, settings: [] };
  if (controllers === undefined) return withCounts(before, { zookeeper: wanted });
  return withCounts(before, {
    ...(controllers < wanted && { controllers: wanted }),
    ...(voters !== undefined && { voters: wanted }),
    ...(combined && brokers < wanted && { brokers: wanted }),
  });
}

function withCounts(scenario: Scenario, counts: Counts): ChangedScenario {
  return {
    scenario: { ...scenario, cluster: { ...scenario.cluster, ...counts } },
    settings: listed("cluster", counts),
  };
}

/** What a rerun on another cluster keeps from the trial. */
export interface Exposure {
  readonly placements: Placements;
  /** The faults, in which a majority is chosen again. */
  readonly resizedFaults: Scenario["faults"];
}

/**
 * A change must not look like a remedy only because a fault now misses its targets. Kafka would place the
 * partitions of another cluster differently, and a majority of its servers is larger.
 */
export function withSameExposure(
  changed: Scenario,
  original: Scenario,
  { placements, resizedFaults }: Exposure,
): Scenario {
  const shapeOf = ({ cluster, kafka }: Scenario): string =>
    JSON.stringify([cluster.brokers, cluster.zookeeper, cluster.controllers, kafka]);
  if (shapeOf(changed) === shapeOf(original)) return changed;
  const topics = changed.topics.map((topic) => {
    const replicas = Array.from({ length: topic.partitions }, (_, i) =>
      filled(placements.get(`${topic.name}-${i}`) ?? [], topic.replicationFactor, changed),
    );
    return topic.replicas === undefined ? { ...topic, replicas } : topic;
  });
  const faults = changed.cluster.zookeeper === 0 ? resizedFaults.map(retargetFault) : resizedFaults;
  return { ...changed, topics, faults: faults as Scenario["faults"] };
}
