/**
 * Starts a real three-broker Kafka cluster with ZooKeeper on loopback, as Kafka's own scripts
 * would.
 */

import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import type { Keeper } from "../../../extensions/real-kafka/install/keeper.ts";

/** The flags of `kafka-server-start.sh`, with a smaller heap. */
const FLAGS = ["-server", "-Xmx512m", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20"];
const BROKERS = 3;

export interface Started {
  /** The value for `bootstrap.servers`. The brokers may not be listening yet. */
  readonly servers: string;
  readonly processes: readonly (number | undefined)[];
}

export async function startKafka(
  classPath: string,
  folder: string,
  keeper: Keeper,
): Promise<Started> {
  const [zooKeeper, ...brokers] = await freePorts(BROKERS + 1);
  mkdirSync(folder, { recursive: true });
  const logging = join(folder, "log4j.properties");
  writeFileSync(logging, "log4j.rootLogger=OFF\n");
  const launch = (name: string, main: string, settings: { readonly [key: string]: string }) => {
    const file = join(folder, `${name}.properties`);
    const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(file, lines.join(""));
    const flags = [...FLAGS, `-Dlog4j.configuration=file:${logging}`];
    const args = [...flags, "-cp", classPath, main, file];
    const child = spawn("java", args, { cwd: folder, detached: true, stdio: "ignore" });
    keeper.keep(child);
    return child;
  };
  const coordination = launch("zk", "org.apache.zookeeper.server.quorum.QuorumPeerMain", {
    dataDir: join(folder, "zk", "data"),
    clientPort: `${zooKeeper}`,
    clientPortAddress: "127.0.0.1",
    "admin.enableServer": "false",
  });
  const started = brokers.map((port, i) =>
    launch(`b${i + 1}`, "kafka.Kafka", {
      "broker.id": `${i + 1}`,
      listeners: `PLAINTEXT://127.0.0.1:${port}`,
      "log.dirs": join(folder, `b${i + 1}`, "data"),
      "zookeeper.connect": `127.0.0.1:${zooKeeper}`,
    }),
  );
  return {
    servers: brokers.map((port) => `127.0.0.1:${port}`).join(","),
    processes: [coordination, ...started].map(({ pid }) => pid),
  };
}

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => new Promise((done) => server.once("listening", done))));
  const ports = servers.map((server) => (server.address() as { readonly port: number }).port);
  await Promise.all(servers.map((server) => new Promise((done) => server.close(done))));
  return ports;
}
