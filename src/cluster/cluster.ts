/**
 * Builds the virtual cluster of a scenario: ZooKeeper servers zk1.. or controllers ctl1.., brokers b1..,
 * client machines.
 *
 * Nodes are made in a fixed order, so that a node's id, and with it every stream named after it, does
 * not depend on what else the scenario has of later kinds.
 */
import type { ClusterAddresses } from "../model/clients/api.ts";
import { type BrokerConfig, brokerConfig } from "../model/kafka/config.ts";
import type { ReplacedByVariant } from "../model/variants/registry.ts";
import { zooKeeperConfig } from "../model/zookeeper/config.ts";
import { zooKeeperServer } from "../model/zookeeper/server.ts";
import { brokerIds } from "../scenario/broker-ids.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { TIMEOUTS } from "../scenario/timeouts.ts";
import type { ProcessContext, SimNode, World } from "../sim/index.ts";
import { Controllers } from "./controllers.ts";
import type { SocketHandler, VirtualSocket } from "./sockets.ts";
import type { ExchangeListener } from "./wire/wire-session.ts";

export interface Cluster {
  readonly world: World;
  /** Kafka's own code that it runs: a release, or the folder of its jars; absent: the model. */
  readonly real?: string;
  /** What readers of the result should know besides. */
  readonly notes?: readonly string[];
  /** Invariants that would judge by less than they need to see of it. */
  readonly unjudged?: readonly string[];
  readonly zooKeepers: readonly SimNode[];
  /** Of KRaft, also where they are brokers, too; empty with ZooKeeper. */
  readonly controllers: readonly SimNode[];
  readonly brokers: readonly SimNode[];
  readonly addresses: ClusterAddresses;
  readonly replaced: ReplacedByVariant;
  /** Of all brokers, without single brokers' own settings. */
  readonly config: BrokerConfig;
  /** Joins an application to a broker that speaks Kafka's protocol in bytes; absent: the model's do not. */
  connect?(
    context: ProcessContext,
    broker: SimNode,
    handler: SocketHandler,
    listener: ExchangeListener & { lost(): void },
  ): VirtualSocket;
  /** Changes a broker's own settings: they count from its next start. */
  reconfigure(broker: number, settings: { readonly [key: string]: unknown }): void;
}

/** Brokers stand side by side, by their ids. */
function addressesOf(ids: readonly number[], firstNode: number): ClusterAddresses {
  const firstId = ids[0] as number;
  return {
    nodeOf: (id) => {
      const place = id - firstId;
      return place >= 0 && place < ids.length ? firstNode + place : undefined;
    },
    bootstrap: ids.map((_, place) => firstNode + place),
  };
}

/** Adds the nodes; starts nothing. */
export function buildCluster(
  world: World,
  scenario: Scenario,
  replaced: ReplacedByVariant,
): Cluster {
  const { cluster } = scenario;
  const timeouts = TIMEOUTS[scenario.timeouts];
  const ensemble: { readonly id: number; readonly node: number }[] = [];
  for (let id = 1; id <= cluster.zookeeper; id++) ensemble.push({ id, node: id - 1 });
  const keeperConfig = zooKeeperConfig({ ...timeouts.zookeeper, ...cluster.zookeeperConfig });
  const zooKeepers = ensemble.map(({ id }) =>
    world.addNode({
      name: `zk${id}`,
      group: "zookeeper",
      factory: zooKeeperServer({ id, ensemble, config: keeperConfig, replaced }),
    }),
  );
  const common = { ...timeouts.broker, ...cluster.config } as Partial<BrokerConfig>;
  const controllers = new Controllers(world, {
    count: cluster.controllers ?? 0,
    voters: cluster.voters,
    combined: cluster.combined,
    config: brokerConfig(common),
    replaced,
  });
  const firstBroker = world.nodes.length;
  const ids = brokerIds(cluster);
  const addresses = addressesOf(ids, firstBroker);
  const racks = cluster.racks ?? [];
  const brokers: SimNode[] = [];
  /** Settings of single brokers, by id. */
  const ownConfig = new Map<number, Partial<BrokerConfig> | undefined>();
  for (const [i, id] of ids.entries()) {
    const rack = racks.length === 0 ? null : (racks[i % racks.length] as string);
    ownConfig.set(id, cluster.brokerConfig[String(id)] as Partial<BrokerConfig> | undefined);
    brokers.push(
      world.addNode({
        name: `b${id}`,
        group: "broker",
        rack,
        ...controllers.alsoOf(i),
        factory: (context) =>
          controllers.processOf(i, {
            id,
            rack,
            config: brokerConfig({ ...common, ...ownConfig.get(id) }),
            zookeeperServers: ensemble.map(({ node }) => node),
            addresses,
            replaced,
          })(context),
      }),
    );
  }
  return {
    world,
    zooKeepers,
    controllers: world.nodesOf("controller"),
    brokers,
    addresses,
    replaced,
    config: brokerConfig(common),
    reconfigure(broker, settings) {
      ownConfig.set(broker, { ...ownConfig.get(broker), ...(settings as Partial<BrokerConfig>) });
    },
  };
}
