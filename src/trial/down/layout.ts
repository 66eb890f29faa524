/** Describes a scenario's nodes, and the racks and zones in which they fail together. */

import { rackOf } from "../../cluster/backend.ts";
import type { Unit } from "../../faults/max-down.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import { zoneOf } from "../../scenario/cluster/zones.ts";
import { brokerConfigs } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { nodeNames } from "../../scenario/validation/contradictions.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";

/** The nodes that one failure takes down: a single server, a rack or a zone. */
export interface Domain {
  /** Such as `b1` or `zone(a)`. */
  readonly target: string;
  readonly nodes: readonly string[];
}

export interface Layout {
  readonly scenario: Scenario;
  readonly nodes: readonly string[];
  readonly brokers: readonly string[];
  /** The ZooKeeper servers or KRaft controllers. A combined controller has the name of its broker. */
  readonly quorum: readonly string[];
  readonly servers: readonly string[];
  /** The racks that have a broker. A rack has only brokers. */
  readonly racks: readonly Domain[];
  /** The zones that have a server. */
  readonly zones: readonly Domain[];
  /** The longest time until the control plane notices a dead broker. */
  readonly session: Micros;
}

export function brokersOf({ cluster }: Scenario): string[] {
  return brokerIds(cluster).map(brokerName);
}

/** The ZooKeeper servers or the KRaft controllers. A combined controller has its broker's name. */
export function quorumServersOf(scenario: Scenario): string[] {
  const { controllers, zookeeper, combined } = scenario.cluster;
  const hosts = combined === true ? brokersOf(scenario) : [];
  return Array.from(
    { length: controllers || zookeeper },
    (_, index) => hosts[index] ?? `${controllers ? "ctl" : "zk"}${index + 1}`,
  );
}

export function layoutOf(scenario: Scenario): Layout {
  const { cluster, zones } = scenario;
  const nodes = nodeNames(scenario);
  const brokers = brokersOf(scenario);
  const quorum = quorumServersOf(scenario);
  const servers = [...new Set([...brokers, ...quorum])];
  const machines = nodes.filter((name) => !(cluster.combined && /^ctl\d+$/.test(name)));
  const hasServer = (domain: Domain): boolean => domain.nodes.some((one) => servers.includes(one));
  const timeout =
    cluster.controllers === undefined
      ? "zookeeper.session.timeout.ms"
      : "broker.session.timeout.ms";
  const sessions = brokerConfigs(scenario).map((config) => config[timeout]);
  return {
    scenario,
    nodes: machines,
    brokers,
    quorum,
    servers,
    racks: [...new Set(cluster.racks)]
      .map((rack) => ({
        target: `rack(${rack})`,
        nodes: brokers.filter((_, i) => rackOf(scenario, i) === rack),
      }))
      .filter(hasServer),
    zones: [...new Set(zones?.names)]
      .map((zone) => ({
        target: `zone(${zone})`,
        nodes: machines.filter((one) => zones && zoneOf(zones, one, cluster) === zone),
      }))
      .filter(hasServer),
    session: Math.max(...sessions) * MILLISECOND,
  };
}

/**
 * Racks stand in for missing zones, and zones for missing racks. A rack that has exactly the brokers of a
 * zone is that zone, so it takes the zone's other nodes with it.
 */
export function domainsOf({ brokers, racks, zones }: Layout, unit: Unit): readonly Domain[] {
  if (unit === "brokers") return singly(brokers);
  if (unit === "zones") return zones.length > 0 ? zones : racks;
  const brokersIn = ({ nodes }: Domain): string =>
    brokers.filter((name) => nodes.includes(name)).join();
  const places = racks.map(
    (rack) => zones.find((zone) => brokersIn(zone) === brokersIn(rack)) ?? rack,
  );
  // A further zone may have only a server of the quorum.
  return places.every((place) => zones.includes(place)) ? zones : places;
}

/** One domain for each node. */
export function singly(nodes: readonly string[]): Domain[] {
  return nodes.map((name) => ({ target: name, nodes: [name] }));
}

/** The servers that lose their disk when their pod is replaced. */
export function ephemeralServersOf(scenario: Scenario): string[] {
  const { ephemeral } = scenario.cluster;
  return [
    ...(ephemeral === "brokers" || ephemeral === "all" ? brokersOf(scenario) : []),
    ...(ephemeral === "quorum" || ephemeral === "all" ? quorumServersOf(scenario) : []),
  ];
}
