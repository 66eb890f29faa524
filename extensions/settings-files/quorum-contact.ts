/** Reads what a node's own file says about the identity of its quorum. */
import { type Address, addressesIn, addressOfNode } from "./hosts.ts";

export interface QuorumContact {
  /** The members that the node connects to, and the node itself if it is a controller. */
  readonly addresses: readonly Address[];
  /** A single address may be the nearest member, or a load balancer. */
  readonly listsSeveral: boolean;
  /** Empty for ZooKeeper's root, and undefined if it is not known. */
  readonly chroot: string | undefined;
  readonly clusterId: string | undefined;
}

const ZOOKEEPER_PORT = "2181";
/** Kafka has no such setting, but the scripts that format its storage do. */
const CLUSTER_ID = /^(cluster\.id|(KAFKA_(KRAFT_)?)?CLUSTER_ID)$/;

/** `setting` looks up one of Kafka's settings, and `values` are all of the file's. Undefined without a quorum. */
export function contactOf(
  setting: (name: string) => string | undefined,
  values: { readonly [name: string]: string },
): QuorumContact | undefined {
  const controllers =
    setting("controller.quorum.voters") ?? setting("controller.quorum.bootstrap.servers");
  const list = controllers ?? setting("zookeeper.connect");
  if (list === undefined) return undefined;
  const members = addressesIn(list).flatMap(({ host, port }) =>
    host === undefined ? [] : { host, port: port || ZOOKEEPER_PORT },
  );
  const isLiteral = controllers === undefined && /^[\w\s.,:/[\]-]+$/.test(list);
  return {
    addresses: [...members, ...ownAddresses(setting)],
    listsSeveral: members.length > 1,
    chroot: isLiteral ? (/\/([^,]*?)\/?$/.exec(list)?.[1] ?? "") : undefined,
    clusterId: Object.entries(values).find(
      ([name, id]) => CLUSTER_ID.test(name) && /^[\w-]+$/.test(id),
    )?.[1],
  };
}

function ownAddresses(setting: (name: string) => string | undefined): Address[] {
  const names = setting("controller.listener.names")?.split(/\s*,\s*/) ?? [];
  const machine = addressOfNode(setting)?.host;
  return ["listeners", "advertised.listeners"]
    .flatMap((name) => addressesIn(setting(name)))
    .filter(({ label }) => names.includes(label))
    .flatMap(({ host = machine, port }) => (host && port ? { host, port } : []));
}
