/** What the end of a trial does about the nodes that are gone for good. */
import type { Finding } from "../../checks/finding.ts";
import { notConverged } from "../../cluster/convergence.ts";
import {
  isInternal,
  OFFSETS_TOPIC,
  TRANSACTIONS_TOPIC,
} from "../../model/protocol/internal-topics.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { goneForGood } from "../../observe/state/lost-nodes.ts";
import { APPLICATION } from "../../scenario/clients/streams.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Micros, World } from "../../sim/index.ts";
import type { ClientParts } from "../assemble/clients.ts";
import { GRACE_PERIOD } from "./needed-restarts.ts";

/** A node that was stopped for good may still be shutting down. */
export function finishShutdowns(world: World, { lost }: ClusterView): void {
  const stopping = world.nodes.filter(({ name, running }) => running && lost.has(name));
  if (stopping.length === 0) return;
  world.runUntilCondition(
    () => stopping.every(({ running }) => !running),
    world.now + GRACE_PERIOD,
  );
  for (const node of stopping) world.kill(node);
}

/** A member of a stream application that is gone stays as busy as it was. */
export function forgetLostMembers({ cluster, members: { busy } }: ClientParts): void {
  for (const { name } of cluster.view.lost.nodes.values()) busy.delete(name);
}

/** One finding for each partition of the user's that a converged cluster leaves offline or without writes. */
export function blockedPartitions({ lost }: ClusterView, at: Micros, limit: string): Finding[] {
  return lost.blocked
    .filter(({ topic }) => !isInternal(topic))
    .map((one) => {
      const { topic, partition, name } = one;
      const isOffline = lost.blockageOf(one) === "no-leader";
      const detail = isOffline ? "offline" : "under-min-isr";
      const observed = `${name} ${isOffline ? "has no leader" : "stays below min.insync.replicas"}`;
      return { ...notConverged({ detail, reason: "", topic, partition }, at, limit), observed };
    });
}

/** Says why lost nodes keep a group or a consumer from reading, or returns null. */
export function whyReaderIsLost(
  { cluster: { view }, recorder, scenario }: Pick<ClientParts, "cluster" | "recorder" | "scenario">,
  reader: string,
): string | null {
  if (view.lost.nodes.size === 0) return null;
  const members = recorder.clients.filter(({ name, group = name }) => group === reader);
  if (members.length > 0 && members.every(({ name }) => view.lost.has(name)))
    return goneForGood(members);
  const needed = reader === APPLICATION ? topicsOfStreams(scenario) : [];
  const blocked = view.lost.blocked.find(({ topic }) => needed.includes(topic));
  if (blocked !== undefined) return `${blocked.name} needs brokers that are gone for good`;
  if (needed.includes(TRANSACTIONS_TOPIC) && view.lost.preventsCreation(TRANSACTIONS_TOPIC))
    return `${TRANSACTIONS_TOPIC} needs brokers that are gone for good`;
  const isGroup = members.some(({ group }) => group !== undefined);
  return isGroup && view.lost.blocksCoordinator(OFFSETS_TOPIC, reader)
    ? `its partition of ${OFFSETS_TOPIC} needs brokers that are gone for good`
    : null;
}

/** The topics that a stream application must write to, to get through its input. */
function topicsOfStreams(scenario: Scenario): (string | null)[] {
  const { to = null, changelog = null, exactlyOnce } = clusterFacts(scenario).streams ?? {};
  return [to, changelog, exactlyOnce ? TRANSACTIONS_TOPIC : null];
}
