/** Runs one unmodified Kafka node, as both broker and controller, on loopback and in real time. */
import { execFile, spawn } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { fetchKafka } from "../../../real-kafka/install/kafka-jars.ts";
import { Keeper } from "../../../real-kafka/install/keeper.ts";
import { checkTools } from "../../../real-kafka/install/required-tools.ts";
import {
  FEW_THREADS,
  propertiesOf,
  type Settings,
} from "../../../real-kafka/nodes/broker-settings.ts";

export interface RealNode {
  /** The broker's address. It may not be listening yet. */
  readonly server: string;
  stop(): Promise<void>;
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  const { port } = server.address() as AddressInfo;
  await new Promise((closed) => server.close(closed));
  return port;
}

/** Throws CannotRunKafka if Java or Maven is missing. */
export async function startRealNode(release: string, settings: Settings): Promise<RealNode> {
  checkTools();
  const folder = mkdtempSync(join(tmpdir(), "kafka-trial-"));
  const keeper = new Keeper(folder);
  try {
    const jars = await fetchKafka(release, () => {}, keeper);
    const [server, controller] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const file = join(folder, "server.properties");
    const own = {
      "node.id": 1,
      "process.roles": "broker,controller",
      listeners: `PLAINTEXT://${server},CONTROLLER://${controller}`,
      "controller.listener.names": "CONTROLLER",
      "controller.quorum.bootstrap.servers": controller,
      "log.dirs": join(folder, "logs"),
    };
    writeFileSync(file, propertiesOf({ ...FEW_THREADS, ...settings, ...own }));
    const java = ["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", `${jars}/*`];
    const format = [
      "format",
      "--standalone",
      "--cluster-id",
      "a2Fma2EtdHJpYWwtMDAwMQ",
      "--config",
      file,
    ];
    await promisify(execFile)("java", [...java, "kafka.tools.StorageTool", ...format]);
    keeper.keep(spawn("java", [...java, "kafka.Kafka", file], { detached: true, stdio: "ignore" }));
    return { server, stop: () => keeper.close() };
  } catch (error) {
    await keeper.close();
    throw error;
  }
}
