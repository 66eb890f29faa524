/**
 * The backend that stories use on real Kafka. Servers and clients are JVMs in virtual time, each with a
 * helper that reports internal state, such as a follower's high watermark. Trials use the unmodified
 * brokers of real-kafka/cluster.ts instead.
 */
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  addressesOf,
  brokerConfigOf,
  type ClusterBackend,
  type ClusterSpec,
} from "../../cluster/backend.ts";
import { ClusterError } from "../../cluster/cluster.ts";
import type { TopicPartition } from "../../model/clients/api.ts";
import { kafkaNetwork } from "../../real-kafka/network/network.ts";
import {
  CLIENT_PORT,
  FEW_THREADS,
  propertiesOf,
  type Settings,
} from "../../real-kafka/nodes/broker-settings.ts";
import { kafkaJvm } from "../../real-kafka/nodes/kafka-jvm.ts";
import { isIndex, RealDisk } from "../../real-kafka/nodes/real-disk.ts";
import { STOPPED, Supervisor } from "../../real-kafka/nodes/supervisor.ts";
import {
  formatTime,
  MILLISECOND,
  type Process,
  type ProcessContext,
  type SimNode,
  type World,
} from "../../sim/index.ts";
import { type ControlPlane, DATA, names, type Processes } from "./control-plane.ts";
import { type Call, HELPER_PORT, Helper } from "./helper.ts";
import type { JavaRequest } from "./requests.ts";
import type { StoryCode } from "./story-code.ts";

/** The files and software that a real cluster runs on. */
export interface Environment {
  readonly folder: string;
  readonly code: StoryCode;
  /** Whether to save each process's output in its folder. */
  readonly keepsLogs: boolean;
}

export interface ClusterPlan {
  readonly seed: string;
  readonly spec: ClusterSpec;
  readonly plane: ControlPlane;
  /** Broker settings. Everything else has Kafka's default. */
  readonly settings: Settings;
}

/** The node of the single JVM that runs all producers, consumers and raw requests. */
export const CLIENT = "client";
/** Each poll costs a turn of several JVMs, so polling backs off while the servers are idle. */
const MIN_POLL_MS = 2;
const MAX_POLL_MS = 256;
/** Matches server log lines that indicate a state change, as opposed to another connection attempt. */
const STATE_CHANGE = /^\w+ (logger|Partition|\w*Controller|\w*ControlManager|Group\w+) /;

export class InstrumentedBackend implements ClusterBackend, Processes {
  readonly world: World;
  readonly real: string;
  readonly plane: ControlPlane;
  readonly brokerNames: readonly string[];
  readonly zooKeepers: readonly SimNode[];
  readonly controllers: readonly SimNode[];
  readonly brokers: readonly SimNode[];
  readonly addresses: ClusterBackend["addresses"];
  readonly config: ClusterBackend["config"];
  readonly #plan: ClusterPlan;
  readonly #environment: Environment;
  /** The helper of each node's latest incarnation. */
  readonly #helpers = new Map<string, Helper>();
  readonly #overrides = new Map<string, Settings>();
  readonly #supervisor: Supervisor;
  #sawChange = false;

  constructor(world: World, plan: ClusterPlan, environment: Environment) {
    const { spec, plane } = plan;
    this.world = world;
    this.real = environment.code.kafka;
    this.plane = plane;
    this.#plan = plan;
    this.#environment = environment;
    this.#supervisor = new Supervisor(world);
    const servers = plane.servers.map((name) => this.#add(name, "server"));
    this.zooKeepers = spec.cluster.zookeeper > 0 ? servers : [];
    this.controllers = spec.cluster.zookeeper > 0 ? [] : servers;
    this.addresses = addressesOf(spec, servers.length);
    this.config = brokerConfigOf(spec);
    this.brokerNames = names("b", spec.cluster.brokers);
    this.brokers = this.brokerNames.map((name) => this.#add(name, "broker"));
    this.#add(CLIENT, "client");
  }

  /** Starts all nodes in the order that the control plane needs. */
  boot(): void {
    this.start(CLIENT);
    this.plane.boot(this);
    this.pass(1000);
    // ZooKeeper does not sync its first snapshot, and Kafka 3.9 does not sync everything that it
    // formats. In a real cluster these files would have reached the disk long ago.
    for (const { disk } of this.world.nodes) disk.writeBack();
  }

  // --- time -----------------------------------------------------------------------------------------

  get nowMs(): number {
    return this.world.now / MILLISECOND;
  }

  /** Advances time by `ms`, or until `isDone`, which must not query a process. */
  pass(ms: number, isDone = () => false): void {
    this.world.runUntilCondition(isDone, this.world.now + Math.round(ms * MILLISECOND));
  }

  /** Polls `test`, which may query processes. Returns whether it became true in time. */
  poll(test: () => boolean, limitMs: number): boolean {
    const end = this.nowMs + limitMs;
    for (let gap = MIN_POLL_MS; !test(); ) {
      if (this.nowMs >= end) return false;
      this.pass(MIN_POLL_MS);
      this.pass(Math.min(gap, end - this.nowMs), () => this.#sawChange);
      gap = this.#sawChange ? MIN_POLL_MS : Math.min(2 * gap, MAX_POLL_MS);
      this.#sawChange = false;
    }
    return true;
  }

  /** Like `poll`, but throws on a timeout. */
  until(what: string, test: () => boolean, limitMs: number): void {
    if (!this.poll(test, limitMs)) throw new ClusterError(`timed out waiting for ${what}`);
  }

  // --- processes ------------------------------------------------------------------------------------

  node(name: string): SimNode {
    const node = this.world.nodeNamed(name);
    if (node === undefined) throw new ClusterError(`no node matches ${name}`);
    return node;
  }

  start(name: string): void {
    this.world.start(this.node(name));
  }

  /** Adds and starts a client node that faults can target separately. */
  addClientNode(name: string): void {
    this.#add(name, "client");
    this.start(name);
  }

  /** Takes effect at the broker's next start. */
  reconfigure(id: number, settings: object): void {
    this.#overrides.set(`b${id}`, { ...this.#overrides.get(`b${id}`), ...settings });
  }

  // --- calls to the helpers
  // -------------------------------------------------------------------------

  /** Calls an operation in a process. Throws if it fails or times out. */
  call(name: string, op: string, fields: object, limitMs = 60_000): unknown {
    return this.#resultOf(this.#helper(name).ask(op, fields), limitMs);
  }

  /** Calls an operation in the client process. */
  client(op: string, fields: object, limitMs?: number): unknown {
    return this.call(CLIENT, op, fields, limitMs);
  }

  /** Queries a server's process. Returns null if it does not respond. */
  query(name: string, op: string, fields: object = {}): unknown {
    const { running, paused } = this.node(name);
    if (!running || paused) return null;
    const call = this.#helper(name).ask(op, fields);
    this.pass(2000, () => call.result !== null || !this.node(name).running);
    return call.result?.value ?? null;
  }

  /** Sends a request to a broker on a new connection. The result is null if the connection is lost. */
  send(broker: string, request: JavaRequest): Call {
    return this.#helper(CLIENT).ask("ask", { host: broker, port: CLIENT_PORT, ...request });
  }

  /** The result of `action`, or null if a call in it fails. */
  attempt<Result>(action: () => Result): Result | null {
    try {
      return action();
    } catch (error) {
      if (error instanceof ClusterError) return null;
      throw error;
    }
  }

  /** The folders in which the client process may find a replica's files. */
  logFolders(broker: string, { topic, partition }: TopicPartition): string[] {
    const directories = String(this.#brokerSettings(broker)["log.dirs"]).split(",");
    return directories.map((one) => onDiskOf(broker, join(one, `${topic}-${partition}`)));
  }

  // --- internals
  // ------------------------------------------------------------------------------------

  #helper(name: string): Helper {
    return this.#helpers.get(name) as Helper;
  }

  #resultOf(call: Call, limitMs: number): unknown {
    this.pass(limitMs, () => call.result !== null);
    const { value, error } = call.result ?? { error: `no response within ${limitMs} ms` };
    if (error !== undefined) throw new ClusterError(error);
    return value;
  }

  #add(name: string, group: "server" | "broker" | "client"): SimNode {
    const files = join(this.#environment.folder, name, "disk");
    mkdirSync(files, { recursive: true });
    const disk = new RealDisk(files, isIndex);
    return this.world.addNode({
      name,
      group,
      disk,
      factory: (context) => this.#launch(context, disk),
    });
  }

  #launch(context: ProcessContext, disk: RealDisk): Process {
    const { world } = this;
    const { code, keepsLogs } = this.#environment;
    const node = world.node(context.node);
    const folder = join(this.#environment.folder, node.name);
    const helper = new Helper(context);
    this.#helpers.set(node.name, helper);
    const network = kafkaNetwork(world, context);
    const printed = (line: string) => {
      this.#sawChange ||= STATE_CHANGE.test(line);
      if (!keepsLogs) return;
      appendFileSync(join(folder, "server.log"), `${formatTime(world.now, 6)} ${line}\n`);
    };
    return kafkaJvm(world, code, {
      ...{ context, folder, disk, printed },
      words: this.#program(node, join(folder, "disk")),
      network: {
        ...network,
        connect: (host, port, socket) =>
          port === HELPER_PORT ? helper.connect(socket) : network.connect(host, port, socket),
      },
      exited: (exitCode, reason) => {
        context.exit();
        if (reason !== null) printed(reason);
        if (exitCode !== STOPPED) this.#supervisor.restart(node);
      },
    });
  }

  #program({ name, group }: SimNode, disk: string): readonly string[] {
    if (group === "client") {
      const brokers = this.brokerNames.map((broker) => `${broker}:${CLIENT_PORT}`).join(",");
      return ["Client", brokers, ...this.plane.servers.map((server) => onDiskOf(server, DATA))];
    }
    const { plane } = this.#plan;
    const settings = group === "server" ? plane.server(name, disk) : this.#brokerSettings(name);
    writeFileSync(join(disk, "server.properties"), propertiesOf(settings));
    return plane.program(name, "./server.properties");
  }

  #brokerSettings(name: string): Settings {
    return {
      ...FEW_THREADS,
      ...this.#plan.plane.broker(name),
      listeners: `PLAINTEXT://${name}:${CLIENT_PORT}`,
      "log.dirs": DATA,
      ...this.#plan.settings,
      ...this.#overrides.get(name),
    };
  }
}

/** A path relative to another node's disk. It does not depend on where the cluster's folder is. */
function onDiskOf(machine: string, path: string): string {
  return join("..", "..", machine, "disk", path);
}
