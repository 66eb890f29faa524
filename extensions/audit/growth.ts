/** What it takes to add nodes: where they are written, and what a running cluster needs to accept them. */
import type { NodeUnit } from "../settings-files/deployment.ts";
import type { Place } from "./place.ts";
import type { NodeFile, System } from "./system.ts";

/** The fields of a scenario that count nodes. */
export const COUNTS: readonly string[] = ["brokers", "controllers", "zookeeper"];

const VOTERS = "controller.quorum.voters";
const BOOTSTRAP = "controller.quorum.bootstrap.servers";

/** What to write for new nodes, where no count can be raised. */
const ADDITIONS: { readonly [unit in NodeUnit]?: string } = {
  service: "more services",
  Deployment: "a StatefulSet or more Deployments",
  file: "a copy for each new node",
  host: "more hosts",
};

function linesOf(nodes: readonly NodeFile[], setting: string): Place[] {
  return nodes
    .flatMap(({ written }) => written.findLast(({ key }) => key.endsWith(`.${setting}`)) ?? [])
    .map(({ from = null, line = null, name = setting }) => ({ file: from, line, spelling: name }));
}

/** Returns the places to edit for `count` nodes. `stated` is where the present count comes from. */
export function nodePlaces(system: System, field: string, count: number, stated: Place): Place[] {
  const { deployment, nodeFiles, quorum } = system;
  const unit = field === "zookeeper" ? deployment.zookeeperUnit : deployment.unit;
  const spelling = unit && ADDITIONS[unit];
  const own = nodeFiles.find(({ hasBrokers }) => hasBrokers === (field === "brokers"));
  const file = (field !== "zookeeper" && own?.file) || stated.file;
  const added = spelling === undefined ? stated : { file, line: null, spelling };
  if (field === "brokers") return [added];
  // The brokers' files do not define ZooKeeper's servers.
  if (field === "zookeeper")
    return [...(unit === "file" ? [] : [added]), ...linesOf(nodeFiles, "zookeeper.connect")];
  const lists = [...linesOf(nodeFiles, VOTERS), ...linesOf(nodeFiles, BOOTSTRAP)];
  if (!quorum.isCombined || spelling === undefined || lists.length === 0) return [added, ...lists];
  const plain = nodeFiles.filter(({ written }) =>
    written.some(({ key, value }) => key.endsWith(".process.roles") && !/controller/.test(value)),
  );
  return [...lists, ...linesOf(plain.slice(0, count - quorum.size), "process.roles")];
}

/** Says what each new broker or dedicated controller needs, unless a tool provides that. */
export function nodeNeeds({ deployment: { unit } }: System): string[] {
  if (unit === undefined || unit === "host") return [];
  const own = "its own ID, advertised listener and";
  const needs = {
    service: `a service for each new node, with ${own} volume. Scaling a service repeats them`,
    Deployment: `a StatefulSet, or a Deployment and a Service for each node, so that each has ${own} volume. Raising a Deployment's replicas repeats them`,
    StatefulSet: `for each pod, ${own} volume claim, derived from its ordinal`,
    file: `a file for each new node, with ${own} log directory`,
  };
  return [needs[unit]];
}

/** Says what the new members of the quorum need, as the end of a phrase that counts them. */
export function memberNeeds({ deployment: { unit, zookeeperUnit }, quorum }: System): string {
  const isByHand = (one: NodeUnit | undefined): boolean => one !== undefined && one !== "host";
  if (quorum.kind === "zookeeper") {
    return isByHand(zookeeperUnit)
      ? ", each with its own ID, address and volume, and the list of all servers on every one"
      : "";
  }
  if (!quorum.isCombined) return "";
  return `, in the brokers' processes${isByHand(unit) ? ", each with the controller role and a controller listener" : ""}`;
}

const ADD_CONTROLLERS =
  "each new controller has to catch up and then be added with kafka-metadata-quorum add-controller, one at a time";
const MIGRATION =
  "needs a new cluster, or a migration to dynamic voters (KIP-853), which takes Kafka 4.1 or later. Do not just add voters to a cluster that has data: new, empty controllers could elect a leader without its metadata";

/** Says what growing the quorum costs a cluster that is already running. */
export function quorumRisk({ deployment, quorum, nodeFiles }: System): string {
  if (quorum.kind === "zookeeper") {
    if (deployment.isStrimzi)
      return "Strimzi adds the ZooKeeper servers one at a time, and the ensemble has no server to spare until it has three";
    return "growing the ensemble restarts ZooKeeper, unless it has dynamic reconfiguration and is not standalone. Add one server at a time and let it sync: new, empty servers could elect a leader without the metadata";
  }
  if (deployment.isStrimzi)
    return "Strimzi's quorum is static, and it does not support adding controllers to a running cluster, so this needs a new cluster and a migration";
  if (linesOf(nodeFiles, VOTERS).length > 0)
    return `Kafka does not support changing the voters of a static quorum, so this ${MIGRATION}`;
  if (linesOf(nodeFiles, BOOTSTRAP).length > 0) return ADD_CONTROLLERS;
  return `with dynamic voters, ${ADD_CONTROLLERS}. A static quorum cannot change its voters, and ${MIGRATION}`;
}
