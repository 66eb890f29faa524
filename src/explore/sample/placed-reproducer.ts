/**
 * Moves a known bug's scenario to the user's cluster. The bug gives the faults, the load and the timing. The
 * nodes, the topics, the settings and what the operator does stay the user's.
 */

import type { Fault } from "../../faults/plan.ts";
import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { atRate } from "../../scenario/clients/throughput.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import { clientDefaults } from "../../scenario/cluster/kafka-release.ts";
import { brokerConfigs, producerNames } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ADMIN_OPERATIONS } from "../../scenario/schema/admin-schema.ts";
import { nodeNames } from "../../scenario/validation/contradictions.ts";
import { formatDuration, MILLISECOND, type Micros } from "../../sim/index.ts";
import { quorumServersOf } from "../../trial/down/layout.ts";
import { distinctBy } from "../../util/group-by.ts";
import type { AnsweredInput } from "../engine/sought.ts";
import { replicasOf } from "./cover-load.ts";
import { nodesOf } from "./injected-faults.ts";
import { longestTimeoutsOf } from "./timeouts.ts";
import { durationOf, timeOf, withDuration } from "./trial-size.ts";

type Action = Scenario["admin"][number];
type Producer = Scenario["producers"][number];

export interface Placement {
  readonly scenario: Scenario;
  /** False if the cluster has replicas or servers that may survive what the reproducer's do not. */
  readonly isAlike: boolean;
}

/** The partition that a reproducer is about. */
interface Site {
  readonly topic: Scenario["topics"][number];
  readonly partition: number;
  /** The clients that the question is about. */
  readonly producers: readonly string[];
}

/** By a name in the reproducer, the name in the user's scenario. */
type Names = Map<string, string | undefined>;

/** Times are stretched in these units. A smaller offset aims at a moment that no timeout decides. */
const GRID: Micros = 100 * MILLISECOND;

/** Returns one for each kind of topic among `inputs`, unless the cluster lacks a node that a fault needs. */
export function placementsOf(
  reproducer: Scenario,
  user: Scenario,
  inputs: readonly AnsweredInput[] | null,
): Placement[] {
  const sites = (inputs ?? []).flatMap((input) => siteOf(user, input) ?? []);
  const kinds = distinctBy(sites, ({ topic, partition, producers }) =>
    JSON.stringify([
      topic.config,
      topic.replicas?.[partition]?.length ?? topic.replicationFactor,
      user.producers.filter((_, index) => isAmong(user, index, producers)).map((one) => one.config),
      user.admin.some((action) => isAbout(action, topic.name, partition)) && topic.name,
    ]),
  );
  return (inputs === null ? [null] : kinds).flatMap((site) => place(reproducer, user, site) ?? []);
}

/** It prefers a partition that the operator acts on. */
function siteOf({ topics, admin }: Scenario, input: AnsweredInput): Site | null {
  const topic = topics.find(({ name }) => name === input.topic);
  if (topic === undefined) return null;
  const all = indexesOf(topic).filter((index) => input.partitions?.includes(index) ?? true);
  const [partition = all[0]] = all.filter((index) =>
    admin.some((action) => subjectOf(action) === `${topic.name}-${index}`),
  );
  return partition === undefined ? null : { topic, partition, producers: input.producers };
}

function place(reproducer: Scenario, user: Scenario, site: Site | null): Placement | null {
  const [first] = reproducer.topics;
  const own = first && siteOf(reproducer, { topic: first.name, partitions: null, producers: [] });
  const factor = Math.max(
    1,
    Math.round(longestTimeoutsOf(user).session / longestTimeoutsOf(reproducer).session),
  );
  const duration = stretched(durationOf(reproducer), factor);
  let scenario = withDuration({ ...user, admin: [] }, duration, factor * GRID);
  const names = sharedNames(reproducer, user);
  let isAlike = quorumServersOf(reproducer).length === quorumServersOf(user).length;
  if (own && site) {
    const replicas = replicasOf(user, site.topic, 0);
    const from = replicasOf(reproducer, own.topic, 0)[own.partition] ?? [];
    const to = replicas[site.partition] ?? [];
    const hosts = replicasFirst(user, to);
    for (const [index, name] of replicasFirst(reproducer, from).entries())
      names.set(name, hosts[index]);
    const partitions = partitionsFrom(user, site);
    for (const [index, name] of partitionsFrom(reproducer, own).entries())
      names.set(name, partitions[index]);
    names.set(own.topic.name, site.topic.name);
    scenario = {
      ...scenario,
      topics: user.topics.map((topic) => (topic === site.topic ? { ...topic, replicas } : topic)),
      producers: withLoadOf(reproducer, scenario, site, names, factor),
    };
    isAlike = from.length > 1 || to.length === 1;
  }
  const faults = reproducer.faults.map((fault) => movedFault(fault, names, factor));
  const nodes = nodeNames(scenario);
  const targets = faults.flatMap((fault) => [
    fault.target,
    ("peers" in fault && fault.peers) || [],
  ]);
  if (
    !targets
      .flat()
      .flatMap(nodesOf)
      .every((node) => nodes.includes(node))
  )
    return null;
  const admin = actionsLike(reproducer, user, names, site === null).map((action) => ({
    ...action,
    at: formatDuration(stretched(timeOf(action), factor)),
  }));
  return { scenario: { ...scenario, faults, admin }, isAlike };
}

/** The names that do not depend on the partition. */
function sharedNames(reproducer: Scenario, user: Scenario): Names {
  const [server, ...others] = quorumServersOf(user);
  const groupOf = ({ consumers }: Scenario): string | undefined =>
    consumers.find(({ group }) => group !== undefined)?.group;
  return new Map([
    ["ctl1", others.length === 0 ? server : "controller-leader"],
    [groupOf(reproducer) ?? "", groupOf(user)],
  ]);
}

function replicasFirst({ cluster }: Scenario, replicas: readonly number[]): string[] {
  return [...new Set([...replicas, ...brokerIds(cluster)])].map(brokerName);
}

/** The site comes first, then the rest of its topic, and then the other topics. */
function partitionsFrom({ topics }: Scenario, site: Site): string[] {
  const all = [site.topic, ...topics].flatMap((topic) =>
    indexesOf(topic).map((index) => `${topic.name}-${index}`),
  );
  return [...new Set([`${site.topic.name}-${site.partition}`, ...all])];
}

function indexesOf({ replicas, partitions }: Site["topic"]): number[] {
  return Array.from({ length: replicas?.length ?? partitions }, (_, index) => index);
}

function isAmong(scenario: Scenario, index: number, names: readonly string[]): boolean {
  return producerNames(scenario, index).some((name) => names.includes(name));
}

/**
 * The first writer of the topic sends what the reproducer's first producer does, and copies of it stand for
 * the others. Their names are added to `names`.
 */
function withLoadOf(
  reproducer: Scenario,
  user: Scenario,
  site: Site,
  names: Names,
  factor: number,
): Producer[] {
  const writes = ({ topics }: Producer): boolean => topics?.includes(site.topic.name) ?? true;
  const index = user.producers.findIndex((one, at) =>
    site.producers.length === 0 ? writes(one) : isAmong(user, at, site.producers),
  );
  const writer = user.producers[index];
  if (writer === undefined) return user.producers;
  const { sends: _, start: __, ...settings } = writer;
  const [first = writer, ...others] = reproducer.producers.map(({ rate, sends, config }) => ({
    ...atRate(settings, rate / factor),
    ...(!sends && { topics: [site.topic.name] }),
    ...(sends && {
      sends: sends.flatMap((send) => {
        // The faults aim at the time at which the batch leaves.
        const lead = lingerOf(writer.config, user) - lingerOf(config, reproducer);
        const at = formatDuration(Math.max(0, stretched(timeOf(send), factor) - lead));
        const to = names.get(send.to ?? "");
        return to === undefined ? [] : { ...send, at, to };
      }),
    }),
  }));
  // Further records would change the offsets and the batches that a list of sends aims at.
  const rest = user.producers.map((one) =>
    first.sends && writes(one) ? { ...one, sends: [] } : one,
  );
  const producers = [...rest.with(index, first), ...others];
  for (const own of reproducer.producers.keys()) {
    const place = own === 0 ? index : rest.length + own - 1;
    const [name] = producerNames({ ...user, producers }, place);
    names.set(producerNames(reproducer, own)[0] ?? "", name);
  }
  return producers;
}

function lingerOf(config: Producer["config"], scenario: Scenario): Micros {
  const all = { ...PRODUCER_DEFAULTS, ...clientDefaults(scenario, false).producer, ...config };
  return Number(all["linger.ms"]) * MILLISECOND;
}

function movedFault(fault: Fault, names: Names, factor: number): Fault {
  return {
    ...fault,
    target: renamed(fault.target, names),
    at: stretched(fault.at, factor),
    duration: fault.duration && stretched(fault.duration, factor),
    ...("peers" in fault && fault.peers && { peers: renamed(fault.peers, names) }),
    ...("by" in fault && typeof fault.by === "number" && { by: stretched(fault.by, factor) }),
  } as Fault;
}

/** A name without a counterpart becomes that of a node that no cluster has. */
function renamed(text: string, names: Names): string {
  return text.replace(/[\w.-]+/g, (name) =>
    names.has(name) ? (names.get(name) ?? "absent1") : name,
  );
}

function stretched(time: Micros, factor: number): Micros {
  return time + (factor - 1) * Math.round(time / GRID) * GRID;
}

/** The user's own actions, at the times of the reproducer's that do the same to the same topic or partition. */
function actionsLike(
  reproducer: Scenario,
  user: Scenario,
  names: Names,
  isOfQuorum: boolean,
): Action[] {
  const unused = user.admin.toSorted((a, b) => timeOf(a) - timeOf(b));
  const rebalances = brokerConfigs(user).some((config) => config["auto.leader.rebalance.enable"]);
  return reproducer.admin.flatMap((action) => {
    const index = unused.findIndex(
      (own) =>
        operationOf(own) === operationOf(action) &&
        subjectOf(own) === renamed(subjectOf(action), names),
    );
    if (index >= 0) return unused.splice(index, 1).map((own) => ({ ...own, at: action.at }));
    // The controller elects preferred leaders by itself, and a question about a quorum allows any write.
    const isImplied =
      action.elect === "preferred"
        ? rebalances
        : isOfQuorum && action["create-topic"] !== undefined && user.cluster.brokers > 0;
    return isImplied ? action : [];
  });
}

function operationOf(action: Action): string | undefined {
  return Object.keys(ADMIN_OPERATIONS).find((operation) => operation in action);
}

function subjectOf(action: Action): string {
  return String(action[operationOf(action) as keyof Action]);
}

function isAbout(action: Action, topic: string, partition: number): boolean {
  return [topic, `${topic}-${partition}`].includes(subjectOf(action));
}
