/**
 * The model backend: ZooKeeper servers zk1, zk2, ... or controllers ctl1, ctl2, ..., then brokers.
 *
 * Nodes are added in a fixed order. A node's id, and every random stream named after it, therefore
 * does not depend on the nodes that are added later.
 */
import { type ReplacedByVariant, replacedIn } from "../model/variants/registry.ts";
import { ZooKeeperServer, zooKeeperServer } from "../model/zookeeper/server.ts";
import { brokerName } from "../observe/state/roles.ts";
import { brokerIds } from "../scenario/cluster/broker-ids.ts";
import type { SimNode, World } from "../sim/index.ts";
import {
  addressesOf,
  brokerConfigOf,
  type ClusterBackend,
  type ClusterSpec,
  rackOf,
  type ServerTree,
  zooKeeperConfigOf,
} from "./backend.ts";
import { Controllers } from "./controllers.ts";

export function modelBackend(
  world: World,
  spec: ClusterSpec,
  replaced: ReplacedByVariant,
): ClusterBackend {
  const { cluster } = spec;
  const ensemble = Array.from({ length: cluster.zookeeper }, (_, node) => ({ id: node + 1, node }));
  const config = brokerConfigOf(spec);
  const zooKeepers = addZooKeepers(world, spec, ensemble, replaced);
  const { controllers: count = 0, voters, combined } = cluster;
  const controllers = new Controllers(world, {
    count,
    voters,
    combined,
    config,
    replaced,
  });
  const addresses = addressesOf(spec, world.nodes.length);
  const overrides = new Map<number, object>();
  const brokers = brokerIds(cluster).map((id, index) => {
    const rack = rackOf(spec, index);
    const isSpare = index >= addresses.bootstrap.length;
    return world.addNode({
      name: brokerName(id),
      group: "broker",
      rack,
      ...controllers.alsoOf(index),
      factory: (context) => {
        const own = brokerConfigOf(spec, { ...cluster.brokerConfig[id], ...overrides.get(id) });
        return controllers.processOf(
          index,
          {
            id,
            rack,
            config: own,
            zookeeperServers: ensemble.map(({ node }) => node),
            addresses,
            replaced: replacedIn(context, own, replaced),
          },
          isSpare,
        )(context);
      },
    });
  });
  return {
    zooKeepers,
    ensemble:
      zooKeepers.length === 0 ? undefined : { treeOf: (server) => treeOn(zooKeepers[server - 1]) },
    controllers: world.nodesOf("controller"),
    brokers,
    addresses,
    config,
    reconfigure(broker, settings) {
      overrides.set(broker, { ...overrides.get(broker), ...settings });
    },
  };
}

function treeOn(node: SimNode | undefined): ServerTree | null {
  if (!(node?.process instanceof ZooKeeperServer)) return null;
  const { database, isServing } = node.process;
  return { zxid: database.lastAppliedZxid, digest: database.tree.digest, isServing };
}

function addZooKeepers(
  world: World,
  spec: ClusterSpec,
  ensemble: readonly { readonly id: number; readonly node: number }[],
  replaced: ReplacedByVariant,
): ClusterBackend["zooKeepers"] {
  const [zkConfig, config] = [zooKeeperConfigOf(spec), brokerConfigOf(spec)];
  return ensemble.map(({ id }) =>
    world.addNode({
      name: `zk${id}`,
      group: "zookeeper",
      factory: (context) =>
        zooKeeperServer({
          id,
          ensemble,
          config: zkConfig,
          hasAtomicFiles: spec.cluster.atomicZooKeeperFiles,
          replaced: replacedIn(context, config, replaced),
        })(context),
    }),
  );
}
