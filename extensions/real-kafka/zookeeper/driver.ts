/** Runs the ZooKeeper workload on ZooKeeper's own client, through java/zookeeper/ZnodeDriver.java. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { TrialInconclusive } from "../../../src/cluster/errors.ts";
import type { SocketHandler, VirtualSocket } from "../../../src/cluster/sockets.ts";
import type {
  CreateMode,
  MultiOp,
  SessionState,
  WatchEvent,
} from "../../../src/model/zookeeper/client-api.ts";
import type { ZnodeReply, ZnodeRequest } from "../../../src/observe/history/znodes.ts";
import type { ProcessContext, World } from "../../../src/sim/index.ts";
import type {
  AddZnodeClient,
  CallListener,
  ZnodeLibrary,
} from "../../../src/workloads/znodes/library.ts";
import { tcpOf } from "../../runtime/jvm/index.ts";
import { tapZooKeeper } from "../network/zookeeper-traffic.ts";
import { type Code, kafkaJvm } from "../nodes/kafka-jvm.ts";
import { RealDisk } from "../nodes/real-disk.ts";
import { STOPPED } from "../nodes/supervisor.ts";

/** This connection bypasses the simulated network. */
const COMMANDS_PORT = 1;

/** In the order of Java's `CreateMode`. */
const MODES: readonly CreateMode[] = [
  "persistent",
  "persistentSequential",
  "ephemeral",
  "ephemeralSequential",
];
const STATES: { readonly [name: string]: SessionState } = {
  SyncConnected: "connected",
  Disconnected: "disconnected",
  Expired: "expired",
  Closed: "closed",
};

interface Callback {
  readonly id: number;
  readonly reply?: ZnodeReply;
  readonly event?: WatchEvent;
  readonly state?: string;
  readonly session?: number;
}

export interface DriverHost {
  readonly world: World;
  readonly connectString: string;
  /** It includes the driver. */
  code(): Code;
  folderOf(node: string): string;
  keepLine(node: string, line: string): void;
}

export function realZnodeClients(host: DriverHost): AddZnodeClient {
  const { world } = host;
  return (name, run) => {
    const folder = host.folderOf(name);
    mkdirSync(join(folder, "disk"), { recursive: true });
    const disk = new RealDisk(join(folder, "disk"));
    const code = host.code();
    return world.addNode({
      name,
      group: "client",
      disk,
      factory(context) {
        const library = new DrivenLibrary(context, () => run(context, library));
        const tcp = tcpOf(world, context);
        return kafkaJvm(world, code, {
          context,
          folder,
          disk,
          commandLine: ["ZnodeDriver", host.connectString, String(COMMANDS_PORT)],
          network: {
            listen: (port, accept) => tcp.listen(port, accept),
            connect: (to, port, handler) =>
              port === COMMANDS_PORT
                ? library.accept(handler)
                : tapZooKeeper(handler, (tapped) => tcp.connect(to, port, tapped), library),
          },
          printed: (line) => host.keepLine(name, line),
          exited(exitCode, reason) {
            context.exit();
            if (exitCode !== STOPPED)
              throw new TrialInconclusive(`${name} exited: ${reason ?? `code ${exitCode}`}`);
          },
        });
      },
    });
  };
}

class DrivenLibrary implements ZnodeLibrary {
  readonly #context: ProcessContext;
  readonly #onReady: () => void;
  /** By the ID of their command. */
  readonly #listeners: ((callback: Callback) => void)[] = [];
  #socket: SocketHandler | null = null;
  #unsent = "";
  #unread = "";
  #openId = 0;
  #onWatchesRestored: ((zxid: number) => void) | undefined;

  constructor(context: ProcessContext, onReady: () => void) {
    this.#context = context;
    this.#onReady = onReady;
  }

  accept(socket: SocketHandler): VirtualSocket {
    this.#socket = socket;
    this.#context.after(0, () => {
      socket.opened();
      this.#onReady();
    });
    return { write: (bytes) => this.#received(bytes), finish() {}, end() {} };
  }

  /** ZooKeeper's client has no callback for the reply to SetWatches, so it is read from the connection. */
  watchesRestored(zxid: number): void {
    this.#onWatchesRestored?.(zxid);
  }

  open(
    timeoutMs: number,
    onState: (state: SessionState, session: number) => void,
    onWatchesRestored?: (zxid: number) => void,
  ): void {
    this.#onWatchesRestored = onWatchesRestored;
    this.#openId = this.#listeners.length;
    this.#listeners.push(({ state = "", session = 0 }) => {
      const known = STATES[state];
      if (known === undefined)
        throw new TrialInconclusive(`ZooKeeper's client reported the state ${state}`);
      onState(known, session);
    });
    this.#send(`${this.#openId} open - - ${timeoutMs}`);
  }

  submit(request: ZnodeRequest, listener: CallListener): void {
    this.#send(`${this.#listeners.length} ${wordsOf(request)}`);
    this.#listeners.push(({ reply, event }) => {
      if (reply !== undefined) listener.replied(reply);
      if (event !== undefined) listener.notified(event);
    });
  }

  close(): void {
    this.#send(`${this.#openId} close - - 0`);
  }

  /** The commands of one instant share a turn of the JVM. */
  #send(line: string): void {
    if (this.#unsent === "") {
      this.#context.after(0, () => {
        const bytes = Buffer.from(this.#unsent);
        this.#unsent = "";
        this.#socket?.received(bytes);
      });
    }
    this.#unsent += `${line}\n`;
  }

  #received(bytes: Uint8Array): void {
    const lines = (this.#unread + Buffer.from(bytes).toString()).split("\n");
    this.#unread = lines.pop() as string;
    for (const line of lines) {
      const callback = JSON.parse(line) as Callback;
      this.#listeners[callback.id]?.(callback);
    }
  }
}

function wordsOf(request: ZnodeRequest | MultiOp): string {
  if (request.op === "multi") return ["multi - - 0", ...request.ops.map(wordsOf)].join(" ");
  let number = 0;
  if ("mode" in request) number = MODES.indexOf(request.mode);
  else if ("version" in request) number = request.version;
  else if ("watch" in request) number = Number(request.watch);
  return `${request.op} ${request.path} ${"data" in request ? request.data : "-"} ${number}`;
}
