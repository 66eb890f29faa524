/** Lists the racks and zones of a scenario, and the servers that fail with each. */
import { rackOf } from "../../cluster/backend.ts";
import { zoneOf } from "../../scenario/cluster/zones.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { quorumOf } from "../../scenario/steps/quorum-step-complaints.ts";
import { brokersOf, quorumServersOf } from "../../trial/down/layout.ts";
import { listPhrase } from "../engine/answer-text.ts";

export interface FailureDomain {
  readonly kind: "rack" | "zone";
  readonly name: string;
  /** Its brokers, and for a zone also the servers of the quorum. */
  readonly servers: readonly string[];
}

export function votersOf(scenario: Scenario): string[] {
  return quorumServersOf(scenario).slice(0, scenario.cluster.voters ?? quorumOf(scenario).size);
}

/** True if the voters that are not among `nodes` are no majority. */
export function takesQuorum(scenario: Scenario, nodes: readonly string[]): boolean {
  const voters = votersOf(scenario);
  return 2 * voters.filter((voter) => nodes.includes(voter)).length >= voters.length;
}

/** Returns null if the scenario has no zones. */
export function zoneOfNode({ zones, cluster }: Scenario, node: string): string | null {
  return zones === undefined ? null : zoneOf(zones, node, cluster);
}

/** The racks, and then the zones. Each has at least one server. */
export function domainsOf(scenario: Scenario): FailureDomain[] {
  const brokers = brokersOf(scenario);
  const servers = [...new Set([...brokers, ...quorumServersOf(scenario)])];
  const racks = [...new Set(scenario.cluster.racks)].map(
    (name): FailureDomain => ({
      kind: "rack",
      name,
      servers: brokers.filter((_, index) => rackOf(scenario, index) === name),
    }),
  );
  const zones = [...new Set(scenario.zones?.names)].map(
    (name): FailureDomain => ({
      kind: "zone",
      name,
      servers: servers.filter((server) => zoneOfNode(scenario, server) === name),
    }),
  );
  return [...racks, ...zones].filter((domain) => domain.servers.length > 0);
}

/** Such as `zone a`. */
export function labelOf({ kind, name }: FailureDomain): string {
  return `${kind} ${name}`;
}

/** The brokers, and if they can fail the racks and zones, that take the quorum with them. */
export function quorumHolders(scenario: Scenario, withDomains: boolean): string[] {
  const brokers = brokersOf(scenario).filter((broker) => takesQuorum(scenario, [broker]));
  if (brokers.length > 0 || !withDomains) return brokers;
  return domainsOf(scenario)
    .filter(({ servers }) => takesQuorum(scenario, servers))
    .map(labelOf);
}

/** Such as "zone a holds the majority of the ZooKeeper quorum". */
export function quorumClause(scenario: Scenario, holders: readonly string[]): string {
  const quorum = scenario.cluster.controllers ? "KRaft" : "ZooKeeper";
  const isEven = votersOf(scenario).length % 2 === 0;
  return `${listPhrase(holders)} ${holders.length === 1 ? "holds" : "each hold"} ${isEven ? "at least half" : "the majority"} of the ${quorum} quorum`;
}
