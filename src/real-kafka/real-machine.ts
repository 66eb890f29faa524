/**
 * One machine of a cluster of real brokers: its JVM in the simulated network, its files, and who looks at
 * what its process says and stores.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { JvmNetwork } from "../apps/jvm/index.ts";
import { KAFKA_SERVICE } from "../model/protocol/service.ts";
import type { Micros, Process, ProcessContext, World } from "../sim/index.ts";
import { CLIENT_PORT } from "./broker-settings.ts";
import type { Message } from "./broker-traffic.ts";
import { type Answered, ClientConnection, type Listener } from "./client-connection.ts";
import type { Installation } from "./installation.ts";
import { kafkaJvm } from "./kafka-jvm.ts";
import { kafkaNetwork } from "./network.ts";
import { isIndex, RealDisk } from "./real-disk.ts";

/** What looks at a machine while it runs. */
export interface Watcher {
  /** A process begins. */
  began(context: ProcessContext): void;
  /** A line of its log. */
  said(line: string): void;
  /** It stands still, and its files with it. */
  turned(): void;
  /** So much of a file is said to be safe. */
  readonly synced?: (inode: number, length: number) => void;
  /** One of the trial's own clients gets an answer. */
  readonly answered?: Answered;
  /** It asks another machine, or gets an answer. */
  readonly heard?: (message: Message) => void;
}

export interface MachineSpec {
  readonly world: World;
  /** Kept over the lives of its processes; `disk` in it holds the files. */
  readonly folder: string;
  readonly installation: Installation;
  /** Its main class, with options before it. */
  readonly main: readonly string[];
  /** Its first process begins to run no sooner. */
  readonly bootsAt: Micros;
  /** Formats the disk, which is new. */
  readonly prepare: () => void;
  /** `server.properties`, written anew at each start. */
  readonly properties: () => string;
  /** Of new topics, as this broker takes them. */
  readonly topicSettings: Listener["topicSettings"];
  readonly watcher: Watcher;
  readonly exited: (code: number, reason: string | null) => void;
}

export class RealMachine {
  readonly #spec: MachineSpec;
  readonly disk: RealDisk;

  constructor(spec: MachineSpec) {
    this.#spec = spec;
    this.disk = new RealDisk(join(spec.folder, "disk"), isIndex);
    if (spec.watcher.synced !== undefined) this.disk.onSynced = spec.watcher.synced;
  }

  launch(context: ProcessContext): Process {
    const { world, folder, installation, prepare, properties, watcher } = this.#spec;
    const { topicSettings, exited } = this.#spec;
    if (!existsSync(join(folder, "disk", "server.properties"))) {
      mkdirSync(join(folder, "disk"), { recursive: true });
      prepare();
      this.disk.writeBack();
    }
    writeFileSync(join(folder, "disk", "server.properties"), properties());
    watcher.began(context);
    return kafkaJvm(world, installation, {
      context,
      folder,
      delay: Math.max(0, this.#spec.bootsAt - world.now),
      words: [...this.#spec.main, "./server.properties"],
      network: networkOf(world, context, watcher, topicSettings),
      printed: (text) => watcher.said(text),
      exited: (code, reason) => {
        context.exit();
        exited(code, reason);
      },
      disk: this.disk,
      turned: () => watcher.turned(),
    });
  }
}

/** Other JVMs speak to it, and the trial's own clients, to the port of clients. */
function networkOf(
  world: World,
  context: ProcessContext,
  { answered = () => {}, heard }: Watcher,
  topicSettings: Listener["topicSettings"],
): JvmNetwork {
  const listener: Listener = { answered, topicSettings };
  const network = kafkaNetwork(world, context, heard);
  return {
    connect: network.connect,
    listen(port, accept) {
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
