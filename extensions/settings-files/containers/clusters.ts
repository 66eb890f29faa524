/** Tells which containers belong to the same cluster. */
import { totalOf } from "../pools.ts";
import { type Addresses, hostsIn } from "./addresses.ts";
import type { Container, KafkaNode } from "./container.ts";
import { ensembleOf } from "./ensemble.ts";
import { absoluteHost, areApart, namespacesOf } from "./namespaces.ts";

const containersOf = (nodes: readonly KafkaNode[]): Container[] =>
  nodes.map(({ container }) => container);

function zooKeeperHostsOf({ settings }: KafkaNode): string[] {
  return hostsIn(settings.get("zookeeper.connect")?.value);
}

export function serversOf(node: KafkaNode, servers: readonly Container[]): Container[] {
  const named = zooKeeperHostsOf(node);
  const all = servers.filter(({ hosts }) => hosts.some((host) => named.includes(host)));
  const near = all.filter(({ namespace }) => !areApart(namespace, node.container.namespace));
  return near.length > 0 ? near : all;
}

/** Returns the names that identify a node's quorum. `resolve` rewrites each host. */
function quorumOf(
  node: KafkaNode,
  servers: readonly Container[],
  resolve: (host: string) => string = (host) => host,
): string[] {
  const value = (name: string): string => node.settings.get(name)?.value ?? "";
  const connect = value("zookeeper.connect");
  const lists = `${connect},${value("controller.quorum.voters")},${value("controller.quorum.bootstrap.servers")}`;
  const named = serversOf(node, servers).flatMap((one) => [one.name, ...ensembleOf(one)]);
  const hosts = [...hostsIn(lists), ...named].filter((host) => host !== "0.0.0.0");
  const chroot = /\/.*/.exec(connect)?.[0] ?? "";
  return hosts.length === 0 ? [resolve(connect)] : hosts.map((host) => resolve(host) + chroot);
}

/** A node without a namespace takes that of a node with its quorum: its namesake, or else the largest. */
function namespaceOf(
  node: KafkaNode,
  nodes: readonly KafkaNode[],
  servers: readonly Container[],
): string {
  if (node.container.namespace !== undefined) return node.container.namespace;
  const own = quorumOf(node, servers);
  const peers = nodes
    .filter((one) => one.container.namespace !== undefined)
    .filter((one) => quorumOf(one, servers).some((host) => own.includes(host)))
    .sort((a, b) => b.replicas - a.replicas);
  return (peers.find(({ name }) => name === node.name) ?? peers[0])?.container.namespace ?? "";
}

/**
 * Groups the nodes that share a quorum. The cluster with the most nodes comes first. If the nodes are in
 * several namespaces, their names start with the namespace.
 */
export function clustersOf<Node extends KafkaNode>(
  given: readonly Node[],
  servers: readonly Container[],
): Node[][] {
  const all = [...containersOf(given), ...servers];
  const isSpread = namespacesOf(containersOf(given)).length > 1;
  const quorums = new Map(
    given.map((node): [Node, string[]] => {
      if (!isSpread) return [node, quorumOf(node, servers)];
      const namespace = namespaceOf(node, given, servers);
      return [
        { ...node, name: namespace === "" ? node.name : `${namespace}/${node.name}` },
        quorumOf(node, servers, (host) => absoluteHost(host, namespace, all)),
      ];
    }),
  );
  let clusters: Node[][] = [];
  for (const [node, own] of quorums) {
    const joined = clusters.filter((some) =>
      some.some((one) => quorums.get(one)?.some((host) => own.includes(host))),
    );
    clusters = [...clusters.filter((some) => !joined.includes(some)), [...joined.flat(), node]];
  }
  const nodes = [...quorums.keys()];
  const first = (some: readonly Node[]) => Math.min(...some.map((one) => nodes.indexOf(one)));
  // A later definition of a node replaces an earlier one.
  const size = (some: readonly Node[]): number =>
    totalOf([...new Map(some.map((one) => [one.name, one])).values()]);
  return clusters
    .toSorted((a, b) => size(b) - size(a) || first(a) - first(b))
    .map((some) => some.toSorted((a, b) => (a.id ?? 0) - (b.id ?? 0)));
}

/** Leaves out the ZooKeeper servers in the namespaces of `others`, unless `nodes` connect to them there. */
export function serversNear(
  nodes: readonly KafkaNode[],
  others: readonly KafkaNode[],
  servers: readonly Container[],
): Container[] {
  const own = namespacesOf(containersOf(nodes));
  const reached = nodes.flatMap((node) =>
    zooKeeperHostsOf(node).map((host) =>
      absoluteHost(host, node.container.namespace ?? "", servers).replace(/.*\./, ""),
    ),
  );
  const foreign = namespacesOf(containersOf(others)).filter(
    (namespace) => own.length > 0 && ![...own, ...reached].includes(namespace),
  );
  return servers.filter(({ namespace = "" }) => !foreign.includes(namespace));
}

/** Returns the addresses of the clusters as a job in `namespace` sees them. An operator creates `services`. */
export function addressesOf(
  nodes: readonly KafkaNode[],
  others: readonly KafkaNode[],
  servers: readonly Container[],
  services: readonly string[],
  namespace: string | undefined,
): Addresses {
  const own = nodes.flatMap((node) => [node.container, ...serversOf(node, servers)]);
  const named = nodes.flatMap(({ settings }) =>
    ["advertised.listeners", "zookeeper.connect"].flatMap((name) =>
      hostsIn(settings.get(name)?.value),
    ),
  );
  const hosts = own.flatMap((container) => container.hosts);
  const foreign = containersOf(others).flatMap((other) => {
    const isApart =
      nodes.length > 0 &&
      nodes.every(({ container }) => areApart(container.namespace, other.namespace));
    if (!isApart) return other.hosts;
    const names = [...other.hosts, ...(other.services ?? [])];
    const short =
      namespace === other.namespace ? names : other.hosts.filter((one) => !hosts.includes(one));
    return [...short, ...names.map((name) => `${name}.${other.namespace}`)];
  });
  return {
    own: [...named, ...hosts],
    services: [...services, ...own.flatMap((container) => container.services ?? [])],
    foreign,
  };
}
