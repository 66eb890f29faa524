/** Tells from the files of single nodes which of them have the same quorum, and so are one cluster. */
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { folderOf } from "../contents.ts";
import { type Address, isSameHost, LOCALHOST } from "../hosts.ts";
import type { QuorumContact } from "../quorum-contact.ts";
import { listed } from "../text/listed.ts";
import { unknownNote } from "../unknown.ts";
import type { Reading } from "./readings.ts";

type Nodes = readonly Reading[];
type Relation = "same" | "other" | "unknown";

export function homeOf({ source }: Reading): string {
  return folderOf(source.files[0].file);
}

function isSameAddress(a: Address, b: Address): boolean {
  return a.port === b.port && isSameHost(a.host, b.host);
}

/** A name, an IP address and the loopback address may all stand for one server. */
function areComparable(own: readonly string[], theirs: readonly string[]): boolean {
  const kindOf = (host: string): string | boolean =>
    host === LOCALHOST ? host : /^[\d.]+$|:/.test(host);
  return own.some((host) => theirs.some((their) => kindOf(host) === kindOf(their)));
}

function shareAny<Value>(a: Nodes, b: Nodes, valueOfNode: (node: Reading) => Value): boolean {
  const values = new Set(a.map(valueOfNode));
  return b.map(valueOfNode).some((value) => value !== undefined && values.has(value));
}

export class Quorums {
  /** The hosts that each of ZooKeeper's own files lists. */
  readonly #ensembles: readonly (readonly (string | undefined)[])[];
  readonly #isSample: (node: Reading) => boolean;

  /** The addresses in a sample say nothing about any cluster. */
  constructor(all: readonly Reading[], isSample: (node: Reading) => boolean) {
    this.#ensembles = all.map(
      ({ deployment }) => deployment.ensemble?.map(({ host }) => host) ?? [],
    );
    this.#isSample = isSample;
  }

  /** Splits nodes only where their files show that the quorums differ. */
  clustersOf(nodes: Nodes): Nodes[] {
    const clusters: Reading[][] = [];
    for (const part of this.#partsOf(nodes)) {
      const possible = clusters.filter((one) => this.#relation(one, part) !== "other");
      const fitting = possible.find((one) => shareAny(one, part, homeOf)) ?? possible[0];
      if (fitting === undefined) clusters.push([...part]);
      else fitting.push(...part);
    }
    return clusters
      .map((cluster) => nodes.filter((one) => cluster.includes(one)))
      .sort((a, b) => nodes.indexOf(a[0] as Reading) - nodes.indexOf(b[0] as Reading));
  }

  /** Returns a note if the files leave open whether the nodes of `cluster` have one quorum. */
  notesOn(cluster: Nodes): SettingNote[] {
    const parts = this.#partsOf(cluster).filter((part) => this.#addressesOf(part).length > 0);
    const [first, second] = parts.map((part) => part.map(({ source }) => source.files[0].file));
    if (first === undefined || second === undefined) return [];
    const addresses = parts
      .flatMap((part) => this.#addressesOf(part).slice(0, 1))
      .map(({ host, port }) => `${host}:${port}`);
    const remedy = "if they are several clusters, audit the files of each on their own";
    const warning = `the files do not show whether ${listed(addresses)} belong to one quorum, so their nodes are audited as one cluster`;
    return [unknownNote({ keys: [], from: second[0] ?? "", remedy }, warning)];
  }

  /** Returns the sets of nodes that are known to have one quorum, the largest first. */
  #partsOf(nodes: Nodes): Nodes[] {
    let parts: Nodes[] = [];
    for (const node of nodes) {
      const linked = parts.filter((part) => this.#relation(part, [node]) === "same");
      // A node whose chroot or cluster ID is not known must not join two clusters.
      const joined = linked.filter((part) => !this.#contradict(part, linked[0] ?? []));
      parts = [...parts.filter((part) => !joined.includes(part)), [...joined.flat(), node]];
    }
    const size = (part: Nodes): number => this.#contactsOf(part).length;
    return parts.sort((a, b) => size(b) - size(a));
  }

  #contactsOf(nodes: Nodes): QuorumContact[] {
    return nodes.flatMap((one) => (this.#isSample(one) ? [] : (one.pools[0]?.contact ?? [])));
  }

  #addressesOf(nodes: Nodes): Address[] {
    return this.#contactsOf(nodes).flatMap(({ addresses }) => addresses);
  }

  #contradict(a: Nodes, b: Nodes): boolean {
    return (["chroot", "clusterId"] as const).some((field) => {
      const [own = [], theirs = []] = [a, b].map((nodes) =>
        this.#contactsOf(nodes).flatMap((contact) => contact[field] ?? []),
      );
      return own.some((value) => theirs.some((their) => their !== value));
    });
  }

  #relation(a: Nodes, b: Nodes): Relation {
    if (this.#contradict(a, b)) return "other";
    const [own, theirs] = [this.#addressesOf(a), this.#addressesOf(b)];
    const isLinked =
      own.some((address) => theirs.some((their) => isSameAddress(address, their))) ||
      shareAny(a, b, (node) => this.#contactsOf([node])[0]?.clusterId);
    if (isLinked) return "same";
    // Without a list of voters or ZooKeeper, only a common folder suggests a common cluster.
    const namesQuorum = [...a, ...b].some(({ pools }) => pools[0]?.quorum !== undefined);
    if (!namesQuorum && !shareAny(a, b, homeOf)) return "other";
    const [ownHosts, theirHosts] = [own.map(({ host }) => host), theirs.map(({ host }) => host)];
    if (!areComparable(ownHosts, theirHosts)) return "unknown";
    const listSeveral = [a, b].every((nodes) =>
      this.#contactsOf(nodes).some(({ listsSeveral }) => listsSeveral),
    );
    const hasZooKeeper = a.some(({ deployment }) => deployment.zookeeperHosts);
    // Other ports on the same hosts may belong to another ensemble, or be this one's ports for TLS.
    const differInPort = hasZooKeeper && ownHosts.some((host) => theirHosts.includes(host));
    const byEnsemble =
      hasZooKeeper && !differInPort ? this.#byEnsembles(ownHosts, theirHosts) : "unknown";
    if (listSeveral && !differInPort && byEnsemble !== "same") return "other";
    const placeOf = (node: Reading): string | undefined =>
      node.pools[0]?.id === undefined ? undefined : `${homeOf(node)} ${node.pools[0].id}`;
    return shareAny(a, b, placeOf) ? "other" : byEnsemble;
  }

  #byEnsembles(own: readonly string[], theirs: readonly string[]): Relation {
    const relations = this.#ensembles.map((servers): Relation => {
      const known = servers.filter((server) => server !== undefined);
      const [hasOwn, hasTheirs] = [own, theirs].map((hosts) =>
        hosts.some((host) => known.some((server) => isSameHost(host, server))),
      );
      if (hasOwn && hasTheirs) return "same";
      // A server's own file may have a wildcard for it.
      return hasOwn !== hasTheirs && known.length === servers.length ? "other" : "unknown";
    });
    return (["same", "other"] as const).find((one) => relations.includes(one)) ?? "unknown";
  }
}
