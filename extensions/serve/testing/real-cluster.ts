/** Runs unmodified Kafka as ordinary processes, on loopback and in real time. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { orElse } from "../../../src/util/or-else.ts";
import { fetchKafka } from "../../real-kafka/install/kafka-jars.ts";
import { Keeper } from "../../real-kafka/install/keeper.ts";
import {
  FEW_THREADS,
  propertiesOf,
  type Settings,
} from "../../real-kafka/nodes/broker-settings.ts";
import { KafkaClient } from "../client/client.ts";

export interface ClusterPlan {
  readonly release: string;
  readonly brokers: readonly { readonly id: number; readonly config: Settings }[];
  /** The IDs of the KRaft controllers, which may be brokers too. Without any, one ZooKeeper server runs. */
  readonly voters: readonly number[];
  readonly isDynamic?: boolean;
  /** More arguments for `kafka-storage format`. */
  readonly format?: readonly string[];
  /** The protocols of the brokers' listeners besides PLAINTEXT. */
  readonly protocols?: readonly string[];
  readonly logsRequests?: boolean;
  /** How long a KRaft controller waits for a broker's heartbeat. */
  readonly sessionMs?: number;
  /** More options for the servers' JVMs. */
  readonly javaOptions?: readonly string[];
  /** A folder with the class `OneJvm`, which then runs all nodes in one process. */
  readonly launcher?: string;
}

type ProcessName = number | "zookeeper" | "all";

const CHEAP_JVM = ["-Xmx768m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xverify:none"];
const CLUSTER_ID = "a2Fma2EtdHJpYWwtMDAwMQ";
const WAIT_MS = 240_000;

function directoryOf(voter: number): string {
  return Buffer.from(`${voter}`.padStart(16, "0")).toString("base64url");
}

/** Returns different addresses on which nothing listens. */
async function freeAddresses(count: number): Promise<string[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const addresses = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return addresses;
}

export class RealCluster {
  readonly #folder = mkdtempSync(join(tmpdir(), "kafka-trial-"));
  readonly #keeper = new Keeper(this.#folder);
  readonly #addresses = new Map<string, string | undefined>();
  readonly #processes = new Map<ProcessName, ChildProcess>();
  readonly #commands = new Map<ProcessName, string[]>();
  readonly #plan: ClusterPlan;

  private constructor(plan: ClusterPlan) {
    this.#plan = plan;
  }

  /** Resolves when all brokers know of each other. */
  static async start(plan: ClusterPlan): Promise<RealCluster> {
    const cluster = new RealCluster(plan);
    try {
      await cluster.#start();
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  address(id: number, listener = "PLAINTEXT"): string {
    return this.#addresses.get(`${id} ${listener}`) as string;
  }

  /** The warnings of all nodes, and their requests if the plan says so. */
  get log(): string {
    return orElse(() => readFileSync(join(this.#folder, "log"), "utf8"), "");
  }

  /** Shuts a broker down gracefully, and waits until the others have noticed. */
  async stopBroker(id: number): Promise<void> {
    await this.#end(id, "SIGTERM");
    await this.#awaitBrokers();
  }

  killBroker(id: number): Promise<void> {
    return this.#end(id, "SIGKILL");
  }

  /** Starts a broker again, and waits until the others have noticed. */
  async restartBroker(id: number): Promise<void> {
    this.#run(id);
    await this.#awaitBrokers();
  }

  async stop(): Promise<void> {
    for (const id of this.#processes.keys()) await this.#end(id, "SIGKILL");
    await this.#keeper.close();
  }

  async #end(id: ProcessName, signal: NodeJS.Signals): Promise<void> {
    const child = this.#processes.get(id);
    this.#processes.delete(id);
    if (child?.kill(signal)) await once(child, "exit");
  }

  async #start(): Promise<void> {
    const {
      release,
      brokers,
      voters,
      protocols = [],
      isDynamic,
      format = [],
      logsRequests,
    } = this.#plan;
    const jars = await fetchKafka(release, () => {}, this.#keeper);
    const ids = [...new Set([...voters, ...brokers.map(({ id }) => id)])];
    const listeners = ids.flatMap((id) =>
      ["PLAINTEXT", "CONTROLLER", ...protocols].map((name) => `${id} ${name}`),
    );
    const [zookeeper = "", ...free] = await freeAddresses(listeners.length + 1);
    for (const listener of listeners) this.#addresses.set(listener, free.pop());
    const logging = this.#write("log4j", {
      "log4j.rootLogger": "WARN,file",
      "log4j.logger.kafka.request.logger": logsRequests ? "DEBUG" : "WARN",
      "log4j.appender.file": "org.apache.log4j.FileAppender",
      "log4j.appender.file.File": join(this.#folder, "log"),
      "log4j.appender.file.layout": "org.apache.log4j.SimpleLayout",
    });
    const servers = new Map<ProcessName, string[]>();
    const files = new Map(
      ids.map((id) => [id, this.#write(`${id}`, this.#settingsOf(id, zookeeper))]),
    );
    if (voters.length === 0) {
      const [clientPortAddress, clientPort] = zookeeper.split(":");
      const dataDir = join(this.#folder, "zookeeper");
      const file = this.#write("zookeeper", {
        clientPortAddress,
        clientPort,
        dataDir,
        "admin.enableServer": false,
      });
      servers.set("zookeeper", ["org.apache.zookeeper.server.ZooKeeperServerMain", file]);
    }
    const initial = voters
      .map((id) => `${id}@${this.address(id, "CONTROLLER")}:${directoryOf(id)}`)
      .join();
    const formatting = [...(voters.length === 0 ? [] : files)].map(([id, file]) => {
      const quorum = voters.includes(id)
        ? ["--initial-controllers", initial]
        : ["--no-initial-controllers"];
      const args = [
        "format",
        "--cluster-id",
        CLUSTER_ID,
        "--config",
        file,
        ...(isDynamic ? quorum : []),
        ...format,
      ];
      return ["kafka.tools.StorageTool", ...args];
    });
    for (const [id, file] of files) servers.set(id, ["kafka.Kafka", file]);
    const classPath = [`${jars}/*`, this.#plan.launcher ?? []].flat().join(":");
    const java = [...CHEAP_JVM, `-Dlog4j.configuration=file:${logging}`, "-cp", classPath];
    await this.#launch(java, formatting, servers);
    await this.#awaitBrokers();
  }

  async #launch(
    java: string[],
    tools: string[][],
    servers: Map<ProcessName, string[]>,
  ): Promise<void> {
    const run = (args: string[], name: ProcessName): void => {
      this.#commands.set(name, [...(this.#plan.javaOptions ?? []), ...java, ...args]);
      this.#run(name);
    };
    if (this.#plan.launcher === undefined) {
      await Promise.all(tools.map((args) => promisify(execFile)("java", [...java, ...args])));
      servers.forEach(run);
    } else
      run(["OneJvm", ...[...tools, ...servers.values()].map((args) => args.join("\n"))], "all");
  }

  #run(name: ProcessName): void {
    const child = spawn("java", this.#commands.get(name) ?? [], {
      detached: true,
      stdio: "ignore",
    });
    this.#keeper.keep(child);
    this.#processes.set(name, child);
  }

  #write(name: string, settings: object): string {
    const file = join(this.#folder, `${name}.properties`);
    writeFileSync(file, propertiesOf(settings));
    return file;
  }

  #settingsOf(id: number, zookeeper: string): object {
    const { brokers, voters, protocols = [], isDynamic } = this.#plan;
    const [broker, isVoter] = [brokers.find((node) => node.id === id), voters.includes(id)];
    const listeners = [
      ...(broker ? ["PLAINTEXT", ...protocols] : []),
      ...(isVoter ? ["CONTROLLER"] : []),
    ];
    const common = {
      ...FEW_THREADS,
      ...broker?.config,
      listeners: listeners.map((name) => `${name}://${this.address(id, name)}`),
      "log.dirs": join(this.#folder, `logs-${id}`),
    };
    if (voters.length === 0)
      return {
        ...common,
        "broker.id": id,
        "zookeeper.connect": zookeeper,
        "zookeeper.connection.timeout.ms": WAIT_MS,
      };
    return {
      ...common,
      "node.id": id,
      // On a busy machine, starting nodes miss the usual deadlines.
      "initial.broker.registration.timeout.ms": WAIT_MS,
      "controller.quorum.fetch.timeout.ms": 5000,
      "controller.quorum.retry.backoff.ms": 500,
      "broker.session.timeout.ms": this.#plan.sessionMs ?? 60_000,
      "process.roles": [broker && "broker", isVoter && "controller"].filter(Boolean),
      "controller.listener.names": "CONTROLLER",
      "listener.security.protocol.map": [
        "CONTROLLER:PLAINTEXT",
        ...["PLAINTEXT", ...protocols].map((name) => `${name}:${name}`),
      ],
      [`controller.quorum.${isDynamic ? "bootstrap.servers" : "voters"}`]: voters.map(
        (voter) => (isDynamic ? "" : `${voter}@`) + this.address(voter, "CONTROLLER"),
      ),
    };
  }

  async #awaitBrokers(): Promise<void> {
    const running = this.#plan.brokers.filter(
      ({ id }) => this.#processes.has(id) || this.#processes.has("all"),
    );
    const deadline = Date.now() + WAIT_MS;
    for (const { id } of running) {
      for (;;) {
        const client = new KafkaClient({ bootstrapServers: this.address(id) });
        const metadata = await client.metadata([]).catch(() => null);
        await client.close();
        if (metadata?.brokers.length === running.length) break;
        const hasExited = [...this.#processes.values()].some(({ exitCode }) => exitCode !== null);
        if (hasExited || Date.now() > deadline)
          throw new Error(`Kafka is not ready:\n${this.log.slice(-3000)}`);
        await pause(1000);
      }
    }
  }
}
