/** How to start a real ZooKeeper server. Kafka includes its jars up to 3.9. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ZooKeeperConfig, zooKeeperConfig } from "../../../src/model/zookeeper/config.ts";

export const ZOOKEEPER_PORT = 2181;
const PORTS = { clients: ZOOKEEPER_PORT, quorum: 2888, election: 3888 };
/** The data folder, relative to the node's disk. */
export const ZOOKEEPER_DATA = "data";

/** Preallocation is off, because it would hide how much of a log was synced. */
export const ZOOKEEPER_OPTIONS = [
  "-Dzookeeper.preAllocSize=0",
  "-Dzookeeper.admin.enableServer=false",
  "-Dzookeeper.jmx.log4j.disable=true",
] as const;

/** The JVM options and the main class. */
export const ZOOKEEPER_MAIN = [
  ...ZOOKEEPER_OPTIONS,
  "org.apache.zookeeper.server.quorum.QuorumPeerMain",
] as const;

/** The brokers' `zookeeper.connect`. */
export function connectString(servers: readonly string[]): string {
  return servers.map((server) => `${server}:${PORTS.clients}`).join(",");
}

/** The contents of `zoo.cfg`, which is the same for all `servers` (`zk1`, `zk2` and so on). */
export function zooKeeperSettings(
  servers: readonly string[],
  own: Partial<ZooKeeperConfig>,
): { readonly [key: string]: string | number | boolean } {
  const config = zooKeeperConfig(own);
  const { tickTime, initLimit, syncLimit, snapCount, commitLogCount } = config;
  const peers = servers.map((server, i) => {
    return [`server.${i + 1}`, `${server}:${PORTS.quorum}:${PORTS.election}`];
  });
  return {
    ...{ tickTime, initLimit, syncLimit, snapCount, commitLogCount },
    minSessionTimeout: config.minSessionTimeoutTicks * tickTime,
    maxSessionTimeout: config.maxSessionTimeoutTicks * tickTime,
    cnxTimeout: config.electionConnectTimeoutMs,
    dataDir: `./${ZOOKEEPER_DATA}`,
    clientPort: PORTS.clients,
    maxClientCnxns: 0,
    standaloneEnabled: false,
    ...Object.fromEntries(peers),
  };
}

/** Writes `myid`, the only file that a new disk needs. */
export function writeServerId(disk: string, id: number): void {
  mkdirSync(join(disk, ZOOKEEPER_DATA), { recursive: true });
  writeFileSync(join(disk, ZOOKEEPER_DATA, "myid"), String(id));
}
