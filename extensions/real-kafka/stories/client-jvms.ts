/** The JVMs that run Kafka's Java clients next to a real cluster, and the calls into them. */
import { appendFileSync, mkdirSync } from "node:fs";
import { join, relative } from "node:path";
import { ClusterError } from "../../../src/cluster/cluster.ts";
import {
  formatTime,
  MILLISECOND,
  type Process,
  type ProcessContext,
} from "../../../src/sim/index.ts";
import type { RealCluster } from "../../real-kafka/cluster.ts";
import { kafkaNetwork } from "../../real-kafka/network/network.ts";
import { CLIENT_PORT } from "../../real-kafka/nodes/broker-settings.ts";
import { type Code, kafkaJvm } from "../../real-kafka/nodes/kafka-jvm.ts";
import { RealDisk } from "../../real-kafka/nodes/real-disk.ts";
import { STOPPED, Supervisor } from "../../real-kafka/nodes/supervisor.ts";
import { CALLS_PORT, type Call, CallChannel } from "./calls.ts";
import type { JavaRequest } from "./requests.ts";

/** The node of the single JVM that runs all producers, consumers and raw requests. */
export const CLIENT = "client";

export class ClientJvms {
  readonly #cluster: RealCluster;
  readonly #code: Code;
  readonly #supervisor: Supervisor;
  /** The channel to each node's latest incarnation. */
  readonly #channels = new Map<string, CallChannel>();

  constructor(cluster: RealCluster, code: Code) {
    this.#cluster = cluster;
    this.#code = code;
    this.#supervisor = new Supervisor(cluster.world);
  }

  /** Adds and starts a client node that faults can target separately. */
  add(name: string): void {
    const { world } = this.#cluster;
    const files = join(this.#cluster.folderOf(name), "disk");
    mkdirSync(files, { recursive: true });
    const disk = new RealDisk(files);
    const factory = (context: ProcessContext) => this.#launch(context, disk);
    world.start(world.addNode({ name, group: "client", disk, factory }));
  }

  /** Calls an operation in a node's process. Throws ClusterError if it fails or times out. */
  callNode(name: string, op: string, fields: object, limitMs = 60_000): unknown {
    const { world } = this.#cluster;
    const call = this.#channel(name).call(op, fields);
    const deadline = world.now + Math.round(limitMs * MILLISECOND);
    world.runUntilCondition(() => call.result !== null, deadline);
    const { value, error } = call.result ?? { error: `no response within ${limitMs} ms` };
    if (error !== undefined) throw new ClusterError(error);
    return value;
  }

  /** Calls an operation in the process of the node `CLIENT`. */
  call(op: string, fields: object, limitMs?: number): unknown {
    return this.callNode(CLIENT, op, fields, limitMs);
  }

  /** Sends a request to a broker on a new connection. The result is null if the connection is lost. */
  send(broker: string, request: JavaRequest): Call {
    return this.#channel(CLIENT).call("request", { host: broker, port: CLIENT_PORT, ...request });
  }

  /** The records in a replica's folder, as Kafka's own classes read them. */
  readLog(folder: string): unknown {
    // A relative path does not depend on where the cluster's folder is.
    const disk = join(this.#cluster.folderOf(CLIENT), "disk");
    return this.call("log", { folder: relative(disk, folder) });
  }

  #channel(name: string): CallChannel {
    return this.#channels.get(name) as CallChannel;
  }

  #launch(context: ProcessContext, disk: RealDisk): Process {
    const { world, brokers } = this.#cluster;
    const node = world.node(context.node);
    const folder = this.#cluster.folderOf(node.name);
    const channel = new CallChannel(context);
    this.#channels.set(node.name, channel);
    const network = kafkaNetwork(world, context);
    const printed = (line: string) => {
      appendFileSync(join(folder, "log.txt"), `${formatTime(world.now, 6)} ${line}\n`);
    };
    return kafkaJvm(world, this.#code, {
      context,
      folder,
      disk,
      printed,
      commandLine: ["Client", brokers.map(({ name }) => `${name}:${CLIENT_PORT}`).join(",")],
      network: {
        ...network,
        connect: (host, port, socket) =>
          port === CALLS_PORT ? channel.connect(socket) : network.connect(host, port, socket),
      },
      exited: (exitCode, reason) => {
        context.exit();
        if (reason !== null) printed(reason);
        if (exitCode !== STOPPED) this.#supervisor.restart(node);
      },
    });
  }
}

/** The result of `action`, or null if a call in it fails. */
export function attempt<Result>(action: () => Result): Result | null {
  try {
    return action();
  } catch (error) {
    if (error instanceof ClusterError) return null;
    throw error;
  }
}
