/** Finds the servers that share a machine, from the hosts in their addresses. */
import { distinctBy } from "../../../src/util/group-by.ts";
import { plural } from "../../../src/util/numbers.ts";
import { hostsOfNodes, isSameHost, LOCALHOST, type Server } from "../../settings-files/hosts.ts";
import { brokersOf } from "../../settings-files/node-settings.ts";
import type { Pool } from "../../settings-files/pools.ts";
import type { Reading } from "../../settings-files/system/readings.ts";
import type { Remarks } from "../../settings-files/system/remarks.ts";
import { machinesOf } from "../machines.ts";
import type { Placement } from "./placement.ts";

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
  const ofBrokers = hostsOfNodes(brokersOf(pools))
    .slice(0, brokers.length)
    .map((host) => (isLocal ? LOCALHOST : host));
  const all = [...ofBrokers, ...ofQuorum];
  const machineOf = (host: Host): Host => {
    const same = all.filter((other) => host && other && isSameHost(host, other));
    return same.length > 1 ? same[0] : undefined;
  };
  if (!all.some(machineOf)) return placement;
  const machines = ofBrokers.map(machineOf);
  // Without racks the zones are only assumed, and the machines are spread over them.
  const distinct = [...new Set(brokers.map((broker, i) => machines[i] ?? broker))];
  const placed = {
    ...placement,
    brokers: brokers.map((broker, i) => {
      const machine = machines[i];
      const position = isRackAware ? i : distinct.indexOf(machine ?? broker);
      const { zone } = brokers[position] ?? broker;
      return { ...broker, zone, ...(machine !== undefined && { machine }) };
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

/** Returns no hosts unless the files name one for each member. A container's machine is not known. */
function memberHosts({ kind, size }: Placement["quorum"], readings: readonly Reading[]): Host[] {
  const deployments = readings
    .map(({ deployment }) => deployment)
    .filter(({ unit }) => unit === undefined || unit === "file" || unit === "host");
  if (deployments.length < readings.length) return [];
  const withLength = (lists: readonly (readonly Host[] | undefined)[], length: number): Host[] => [
    ...(lists.find((hosts) => hosts?.length === length) ?? []),
  ];
  if (kind === "controllers")
    return withLength(
      deployments.map(({ controllerHosts }) => controllerHosts),
      size,
    );
  const connects = deployments.map(({ zookeeperHosts }) => zookeeperHosts);
  const all = deployments.flatMap(({ ensemble = [] }) => ensemble);
  const servers = distinctBy(all, ({ id }) => id);
  const voters = servers.filter(({ isObserver }) => !isObserver);
  if (voters.length !== size) return withLength(connects, size);
  const hostsOf = (some: readonly Server[]): Host[] =>
    some.map((server) => all.find(({ id, host }) => id === server.id && host)?.host);
  // Servers that reach each other on the loopback address are on the host that the brokers connect to.
  if (hostsOf(servers).every((host) => host === LOCALHOST))
    return voters.map(
      () => connects.flat().find((host) => host && host !== LOCALHOST) ?? LOCALHOST,
    );
  // The brokers may connect to the observers too.
  const withObservers = withLength(connects, servers.length);
  if (withObservers.length === 0)
    return withoutWildcards(hostsOf(voters), withLength(connects, size));
  return withoutWildcards(hostsOf(servers), withObservers).filter(
    (_, i) => !servers[i]?.isObserver,
  );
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
