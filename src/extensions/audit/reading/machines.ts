/** Finds the servers that share a machine, from the hosts in their addresses. */
import { plural } from "../../../util/numbers.ts";
import { type Address, isSameHost, LOCALHOST } from "../formats/hosts.ts";
import { brokersOf } from "../formats/node-settings.ts";
import type { Pool } from "../formats/pools.ts";
import { machinesOf } from "../machines.ts";
import type { Placement } from "./nodes.ts";
import type { Reading } from "./readings.ts";
import type { Remarks } from "./remarks.ts";

type Host = string | undefined;

export function withMachines(
  placement: Placement,
  pools: readonly Pool[],
  readings: readonly Reading[],
  remarks: Remarks,
): Placement {
  const { brokers, quorum, isRackAware } = placement;
  const ofQuorum = quorum.isCombined ? [] : memberHosts(quorum, readings);
  // Only a broker on the same machine can reach a quorum on the loopback address.
  const isLocal = ofQuorum.length > 0 && ofQuorum.every((host) => host === LOCALHOST);
  const ofBrokers = brokerHosts(brokersOf(pools), brokers.length).map((host) =>
    isLocal ? LOCALHOST : host,
  );
  const all = [...ofBrokers, ...ofQuorum];
  const machineOf = (host: Host): Host => {
    const same = all.filter((other) => host && other && isSameHost(host, other));
    return same.length > 1 ? same[0] : undefined;
  };
  if (!all.some(machineOf)) return placement;
  const machines = ofBrokers.map(machineOf);
  const placed = {
    ...placement,
    brokers: brokers.map((broker, i) => {
      const machine = machines[i];
      if (machine === undefined) return broker;
      // Without racks the zones are only assumed, and a machine is in one of them.
      const { zone } = (isRackAware ? undefined : brokers[machines.indexOf(machine)]) ?? broker;
      return { ...broker, machine, zone };
    }),
    quorum: { ...quorum, machines: ofQuorum.map(machineOf) },
  };
  const noun = quorum.kind === "zookeeper" ? "ZooKeeper server" : "controller";
  const shared = machinesOf(placed).map(({ name, brokers: own, members }) => {
    const counts = [
      ...(own.length > 0 ? [plural(own.length, "broker")] : []),
      ...(members.length > 0 ? [plural(members.length, noun)] : []),
    ];
    return `${name} (${counts.join(" and ")})`;
  });
  remarks.assume(`the servers on one host fail together: ${shared.join(", ")}`);
  return placed;
}

/** Two brokers cannot listen on one port, so files with the same address are copies of a template. */
function brokerHosts(pools: readonly Pool[], count: number): Host[] {
  const addresses = pools.flatMap(({ address, replicas }) =>
    Array<Address | undefined>(replicas).fill(address),
  );
  const isUnique = ({ host, port }: Address): boolean =>
    addresses.filter((other) => other?.host === host && other.port === port).length === 1;
  return addresses
    .slice(0, count)
    .map((address) => (address && isUnique(address) ? address.host : undefined));
}

/** Returns no hosts unless the files name one for each member. A container's machine is not known. */
function memberHosts({ kind, size }: Placement["quorum"], readings: readonly Reading[]): Host[] {
  const deployments = readings
    .map(({ deployment }) => deployment)
    .filter(({ unit }) => unit === undefined || unit === "file" || unit === "host");
  if (deployments.length < readings.length) return [];
  const servers = deployments.flatMap(({ ensemble = [] }) => ensemble);
  const voters = [...new Set(servers.flatMap(({ id, isObserver }) => (isObserver ? [] : id)))];
  const complete = (lists: readonly (readonly Host[] | undefined)[]): Host[] => [
    ...(lists.find((hosts) => hosts?.length === size) ?? []),
  ];
  if (kind === "controllers")
    return complete(deployments.map(({ controllerHosts }) => controllerHosts));
  const listed = voters.map((voter) => servers.find(({ id, host }) => id === voter && host)?.host);
  const connected = complete(deployments.map(({ zookeeperHosts }) => zookeeperHosts));
  return listed.length === size ? withoutWildcards(listed, connected) : connected;
}

/** A server's own file may have a wildcard for it. Its host is then the one that only the brokers name. */
function withoutWildcards(listed: readonly Host[], connected: readonly Host[]): Host[] {
  const spare = [...connected];
  for (const host of listed.filter((one) => one !== undefined)) {
    const position = spare.findIndex((other) => other && isSameHost(host, other));
    if (position < 0) return [...listed];
    spare.splice(position, 1);
  }
  return listed.map((host) => host ?? spare.shift());
}
