/**
 * One node of a real Kafka cluster: its JVM in the simulated network, its files, and a watcher of
 * both.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { KAFKA_SERVICE } from "../../../src/model/protocol/service.ts";
import type { Micros, Process, ProcessContext, World } from "../../../src/sim/index.ts";
import type { JvmNetwork } from "../../runtime/jvm/index.ts";
import { type Report, readReport } from "../decode/probe-reports.ts";
import { PROBE_MAIN, withProbe } from "../install/probe.ts";
import { isBeforeKafka39 } from "../limits.ts";
import type { OutboundListener, TrafficListener } from "../network/broker-traffic.ts";
import {
  ClientConnection,
  type Listener,
  type ResponseListener,
} from "../network/client-connection.ts";
import { kafkaNetwork } from "../network/network.ts";
import { tapZooKeeper, type ZooKeeperListener } from "../network/zookeeper-traffic.ts";
import { CLIENT_PORT } from "./broker-settings.ts";
import { type Installation, kafkaJvm } from "./kafka-jvm.ts";
import { isIndex, RealDisk } from "./real-disk.ts";
import { ZOOKEEPER_PORT } from "./zookeeper-server.ts";

/** Observes a node while it runs. */
export interface Watcher {
  /** A process has started. */
  started(context: ProcessContext): void;
  /** The process's state at the end of a turn. This precedes the messages that it sent in that turn. */
  reported(report: Report): void;
  /** The process has started to listen on a port. */
  readonly listening?: () => void;
  /** The process has finished a turn and is idle, so its files are stable. */
  turnEnded(): void;
  /** The process has changed a file. This precedes everything else that it did in the same turn. */
  readonly filesChanged?: () => void;
  /** The disk has reported a file as synced up to `length`. */
  readonly synced?: (inode: number, length: number) => void;
  /** The broker has received a request from one of the built-in clients. */
  readonly requested?: Listener["requested"];
  /** The process has received a request from another process, or responded to one. */
  readonly served?: TrafficListener;
  /** The broker has responded to one of the built-in clients. */
  readonly responded?: ResponseListener;
  /** The process has sent a request to another node or received a response. */
  readonly heard?: OutboundListener;
  /** The process has printed a line. */
  readonly logged?: (line: string) => void;
  /** The process has finished a graceful shutdown. */
  readonly stopped?: () => void;
  /** The listener for the running process's requests to ZooKeeper. */
  readonly zooKeeper?: () => ZooKeeperListener | null;
}

export interface MachineSpec {
  readonly world: World;
  /** Persists across incarnations. Its subfolder `disk` holds the files. */
  readonly folder: string;
  /** The release of the process that is starting. */
  readonly installation: () => Installation;
  /** The JVM options, followed by the main class. */
  readonly main: readonly string[];
  /** The earliest time at which its first process runs. */
  readonly bootsAt: Micros;
  /** True if the seed picks among its runnable threads. */
  readonly shuffles: boolean;
  /** Formats a new disk. */
  readonly prepare: () => void;
  /** The contents of `server.properties`, which is rewritten at each start. */
  readonly properties: () => string;
  /** Translates a new topic's settings for this broker. */
  readonly topicSettings: Listener["topicSettings"];
  readonly transactionVersion: Listener["transactionVersion"];
  readonly watcher: Watcher;
  /** False if the machine has no logs in Kafka's format, which are all that `bit-rot` can damage. */
  readonly canRot?: boolean;
  /** The process has printed a line. */
  readonly logged: (line: string) => void;
  /** The probe has reported a line. */
  readonly reported: (line: string) => void;
  readonly exited: (code: number, reason: string | null) => void;
}

export class RealMachine {
  readonly spec: MachineSpec;
  readonly disk: RealDisk;

  constructor(spec: MachineSpec) {
    this.spec = spec;
    this.disk = new RealDisk(join(spec.folder, "disk"), isIndex);
    this.disk.canRot = spec.canRot ?? true;
    if (spec.watcher.synced !== undefined) this.disk.onSynced = spec.watcher.synced;
    spec.world.observers.on("LogTruncated", (_, node) => {
      if (spec.world.node(node).disk === this.disk) this.disk.noteTruncations();
    });
  }

  launch(context: ProcessContext): Process {
    const { world, folder, installation, prepare, properties, watcher } = this.spec;
    const { main, logged, reported, exited } = this.spec;
    this.disk.onCorrupted = (step) => world.observeStep(step, context.node);
    if (!existsSync(join(folder, "disk", "server.properties"))) {
      mkdirSync(join(folder, "disk"), { recursive: true });
      prepare();
      this.disk.writeBack();
    }
    writeFileSync(join(folder, "disk", "server.properties"), properties());
    watcher.started(context);
    return kafkaJvm(world, withProbe(installation()), {
      context,
      folder,
      shuffles: this.spec.shuffles,
      delay: Math.max(0, this.spec.bootsAt - world.now),
      commandLine: [...main.toSpliced(-1, 0, PROBE_MAIN), "./server.properties"],
      network: networkOf(world, context, this.spec),
      printed: (line) => {
        logged(line);
        watcher.logged?.(line);
      },
      observed: (text) => {
        for (const line of text.split("\n")) {
          reported(line);
          watcher.reported(readReport(line));
        }
      },
      exited: (code, reason) => {
        context.exit();
        exited(code, reason);
      },
      disk: this.disk,
      turned: () => watcher.turnEnded(),
      filesChanged: () => watcher.filesChanged?.(),
    });
  }
}

/** The node accepts connections from other JVMs and, on the client port, from the built-in clients. */
function networkOf(
  world: World,
  context: ProcessContext,
  { watcher, topicSettings, transactionVersion, installation }: MachineSpec,
): JvmNetwork {
  const { requested = () => {}, responded = () => {}, heard, served, listening } = watcher;
  const disconnected: Listener["disconnected"] = (step) => world.observeStep(step, context.node);
  const listener: Listener = {
    negotiates: isBeforeKafka39(installation().version),
    requested,
    responded,
    disconnected,
    topicSettings,
    transactionVersion,
  };
  const network = kafkaNetwork(world, context, heard, served);
  return {
    connect(host, port, handler) {
      const tap = port === ZOOKEEPER_PORT ? watcher.zooKeeper?.() : null;
      if (tap == null) return network.connect(host, port, handler);
      return tapZooKeeper(handler, (tapped) => network.connect(host, port, tapped), tap);
    },
    listen(port, accept) {
      listening?.();
      const stop = network.listen(port, accept);
      if (port !== CLIENT_PORT) return stop;
      context.listen(KAFKA_SERVICE, (connection) => {
        const client = new ClientConnection(connection, listener);
        client.socket = accept(client, network.peer(connection.peerNode));
        return client;
      });
      return () => {
        stop();
        context.unlisten(KAFKA_SERVICE as never);
      };
    },
  };
}
