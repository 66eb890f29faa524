/** Builds the scenarios of the cover's trials. They keep every node, topic, setting and operator action. */

import { rackOf } from "../../cluster/backend.ts";
import type { Fault } from "../../faults/plan.ts";
import { alternateRacks, assignReplicasToRacks } from "../../model/kafka/controller/assignment.ts";
import { atRate } from "../../scenario/clients/throughput.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { hasWaits } from "../../scenario/validation/waits.ts";
import { formatDuration, MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import { distinctBy } from "../../util/group-by.ts";
import { withFaults } from "./file-runner.ts";
import { withWriters } from "./sampled-scenario.ts";
import { longestTimeoutsOf } from "./timeouts.ts";
import {
  durationOf,
  endOf,
  needsWholeLoad,
  shortened,
  timeOf,
  withDuration,
} from "./trial-size.ts";

/** In each session timeout, a group of clients sends at most this many records, or two to each partition. */
const MOST_RECORDS = 40;
const MOST_TRANSFERS = 10;
/** A trial keeps the scenario's duration up to this many session timeouts, or twice that with actions. */
const MOST_SESSIONS = 4;

/**
 * The scenario without its faults.
 * Unless it needs its whole load or has a wait, it is lighter, and may be shorter.
 */
export function coverScenario(whole: Scenario, keepsLoad: boolean): Scenario {
  const calm = withFaults({ scenario: withWriters(whole), seed: "" }, []).scenario;
  if (keepsLoad || needsWholeLoad(calm) || hasWaits(calm)) return calm;
  const { session } = longestTimeoutsOf(calm);
  const sessions = calm.admin.length > 0 ? 2 * MOST_SESSIONS : MOST_SESSIONS;
  const usual = Math.min(durationOf(calm), sessions * session);
  const duration = formatDuration(Math.max(usual, inSeconds(lastEventOf(calm))));
  return withLowRates(shortened({ ...calm, duration }, usual), session);
}

/** The load goes on until the cluster has had time to take back the nodes that failed. */
export function withCoveredFaults(
  scenario: Scenario,
  faults: readonly Fault[],
  keepsLoad: boolean,
): Scenario {
  const { session, scale } = longestTimeoutsOf(scenario);
  const needed = inSeconds(Math.max(endOf(faults), ...scenario.admin.map(timeOf)) + session / 2);
  const duration = Math.max(needed, durationOf(scenario));
  return {
    ...withDuration(scenario, duration, scale * 100 * MILLISECOND, keepsLoad),
    faults: [...faults],
  };
}

/**
 * Where Kafka assigns the replicas, one seed may keep a broker with settings of its own from ever leading a
 * topic. Returns a scenario for each such broker, in which it leads the first partition of those topics.
 */
export function withOtherLeaders(scenario: Scenario): Scenario[] {
  const { cluster, topics } = scenario;
  if (topics.every(({ replicas }) => replicas !== undefined)) return [];
  const ids = brokerIds(cluster);
  const leaders = distinctBy(ids, (id) => JSON.stringify(cluster.brokerConfig[id] ?? {}));
  if (leaders.length < 2) return [];
  return leaders.map((id) => {
    const start = alternateRacks(brokersInRacks(scenario)).indexOf(id);
    const assigned = topics.map((topic) => ({
      ...topic,
      replicas: replicasOf(scenario, topic, start),
    }));
    return { ...scenario, topics: assigned };
  });
}

/** The topic's own replicas, or those that Kafka assigns if it starts at this place among the brokers. */
export function replicasOf(
  scenario: Scenario,
  topic: Scenario["topics"][number],
  start: number,
): number[][] {
  const brokers = brokersInRacks(scenario);
  return (
    topic.replicas ??
    assignReplicasToRacks({ ...topic, brokers, start, shift: 0, firstPartition: 0 })
  );
}

function brokersInRacks(scenario: Scenario): { id: number; rack: string }[] {
  return brokerIds(scenario.cluster).map((id, index) => ({
    id,
    rack: rackOf(scenario, index) ?? "",
  }));
}

function lastEventOf({ admin, producers }: Scenario): Micros {
  const timed = producers.flatMap(({ start, sends = [] }) => [{ at: start ?? "0s" }, ...sends]);
  return [...admin, ...timed].reduce((latest, event) => Math.max(latest, timeOf(event)), 0);
}

/** Each rate has its own limit, so that a busy topic does not silence a quiet one. */
function withLowRates(scenario: Scenario, session: Micros): Scenario {
  const { topics, producers, transfers, zookeeperClients } = scenario;
  const limited = <Clients extends { readonly count: number; readonly rate: number }>(
    clients: Clients,
    most: number,
  ): Clients => {
    const rate = (Math.max(most / clients.count, 2) * SECOND) / session;
    return atRate(clients, Math.min(clients.rate, Number(rate.toPrecision(2))));
  };
  const partitionsOf = (names: readonly string[] | undefined): number =>
    topics
      .filter(({ name }) => names?.includes(name) ?? true)
      .reduce((sum, { replicas, partitions }) => sum + (replicas?.length ?? partitions), 0);
  return {
    ...scenario,
    producers: producers.map((group) =>
      limited(group, Math.max(MOST_RECORDS, 2 * partitionsOf(group.topics))),
    ),
    ...(transfers && { transfers: limited(transfers, MOST_TRANSFERS) }),
    ...(zookeeperClients && { zookeeperClients: limited(zookeeperClients, MOST_RECORDS) }),
  };
}

function inSeconds(time: number): Micros {
  return Math.ceil(time / SECOND) * SECOND;
}
