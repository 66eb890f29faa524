/**
 * One life of a JVM as a process of a simulated machine. It runs only while the simulation waits for it:
 * each turn begins with the time and what has come in, and ends when nothing in it can run.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  MILLISECOND,
  type Micros,
  type Process,
  type ProcessContext,
  type Timer,
} from "../../sim/index.ts";
import type { SocketHandler, VirtualSocket } from "../host/application-runtime.ts";
import { reasonOfCrash } from "./crash.ts";
import { installation } from "./installation.ts";
import { longOf, type Message, messageOf, Pipe, type Told } from "./protocol.ts";

/** TCP, as the machine's surroundings provide it. */
export interface JvmNetwork {
  /** null: nobody listens there. */
  connect(host: string, port: number, handler: SocketHandler): VirtualSocket | null;
  /** `accept` is told of each connection and who it is from. What it returns ends the listening. */
  listen(port: number, accept: (socket: VirtualSocket, from: string) => SocketHandler): () => void;
}

export interface DiskOfJvm {
  /**
   * So much of the file with this inode is to be safe from a loss of power; `done` lets the thread go on.
   */
  sync(inode: number, length: number, done: () => void): void;
  /**
   * What has changed for whoever writes; null: nothing. The process ends at the n-th write from now on; 0:
   * it does not.
   */
  news(): { readonly writes: number; readonly state: string } | null;
  /** The n-th write is next. */
  struck(): void;
}

export interface JvmOptions {
  readonly context: ProcessContext;
  /** Of the machine, kept over its lives: `disk` in it is the JVM's working directory. */
  readonly folder: string;
  /** For the command `java`: options, class path, main class, arguments. */
  readonly words: readonly string[];
  readonly env?: { readonly [name: string]: string };
  /** Addresses by name: nothing else can be looked up. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly network: JvmNetwork;
  /** Virtual time from the start of the process to the first line of the program. */
  readonly startsIn: Micros;
  printed(text: string, stream: "out" | "err"): void;
  /** It has ended by itself; `reason` when something was wrong with it. */
  exited(code: number, reason: string | null): void;
  /** Has a say in all files of the process; absent: they are as the operating system has them. */
  readonly disk?: DiskOfJvm;
  /** Or only this: so much of the file with this inode is safe from a loss of power. */
  readonly synced?: (inode: number, length: number) => void;
  /** What the wall clock shows at the begin of the simulation, in milliseconds since 1970. */
  readonly epoch?: number;
  /** A wait of a thread may take this much longer, so that several end together: fewer turns, less time. */
  readonly slack?: Micros;
  /** Of the threads that can run, the seed chooses who goes on; otherwise who has waited longest does. */
  readonly shuffles?: boolean;
  /** It stands still, and so do its files. */
  readonly turned?: () => void;
}

/**
 * Of processor time, for a machine with slack; what it has rested counts, up to a limit. Controllers
 * without a leader ask each other without a pause, and each question costs the simulation two turns.
 */
const TURN_TAKES = 2 * MILLISECOND;
const MOST_RESTED = 200 * MILLISECOND;

/** The same for all machines: what would tell one run from another is switched off. */
const ALWAYS = [
  ...["-XX:+UnlockDiagnosticVMOptions", "-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=3"],
  "-XX:DisableIntrinsic=_nanoTime,_currentTimeMillis,_notify,_notifyAll,_park,_unpark",
  ...["-XX:ActiveProcessorCount=2", "-XX:-UsePerfData", "-XX:+UseSerialGC"],
  "-XX:TieredStopAtLevel=1",
  // Threads of the JIT that come and go would shift the numbers of the program's own.
  ...[
    "-XX:-UseDynamicNumberOfCompilerThreads",
    "-Duser.timezone=UTC",
    "-Djava.net.preferIPv4Stack=true",
  ],
  // Folders have the same names in each run.
  ...[
    "-Duser.dir=/proc/self/cwd",
    "-Duser.home=/proc/self/cwd",
    "-Djava.io.tmpdir=/proc/self/cwd/tmp",
  ],
  ...["-Duser.name=app", "-Dio.netty.transport.noNative=true", "-Dreactor.netty.native=false"],
  "-Djava.nio.channels.spi.SelectorProvider=kafkatrial.Network",
  "-Djava.nio.channels.spi.AsynchronousChannelProvider=kafkatrial.NoAsynchronousChannels",
  "-Xlog:jni+resolve=off",
  "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
];

/** Each virtual thread gets a thread that the agent can hold; and the agent loads without a warning. */
const FROM_JAVA_21 = ["-XX:-VMContinuations", "--enable-native-access=ALL-UNNAMED"];

export class Jvm implements Process {
  readonly #options: JvmOptions;
  readonly #child: ChildProcess;
  readonly #pipe: Pipe;
  readonly #timer: Timer;
  readonly #sockets = new Map<number, VirtualSocket>();
  readonly #listeners = new Map<number, () => void>();
  #accepted = 0;
  /** Not yet told. */
  #reported: Buffer[] = [];
  #begun = false;
  #running = false;
  #ended = false;
  /** Until then it only collects what comes in. */
  #busyUntil: Micros = 0;
  #waits = false;
  readonly #text: { [stream: number]: Buffer[] } = { 1: [], 2: [] };

  /** The JVM starts at once, in real time, beside the simulation. */
  constructor(options: JvmOptions) {
    this.#options = options;
    const { context, folder } = options;
    const disk = join(folder, "disk");
    mkdirSync(join(disk, "tmp"), { recursive: true });
    const hosts = [["localhost", "127.0.0.1"] as const, ...options.hosts];
    writeFileSync(join(folder, "hosts"), hosts.map(([name, at]) => `${at} ${name}\n`).join(""));
    const console = openSync(join(folder, "console"), "w");
    const toJvm = makePipe(join(folder, "pipe"));
    const fromJvm = makePipe(join(folder, "pipe"));
    const { java, library } = installation();
    const flags = Number.parseInt(java.version, 10) < 21 ? ALWAYS : [...ALWAYS, ...FROM_JAVA_21];
    this.#child = spawn(java.command, [...flags, this.#agent(library), ...options.words], {
      cwd: disk,
      env: { LANG: "C.UTF-8", PATH: "/usr/bin:/bin", ...options.env },
      // Signals of the terminal are not for it.
      detached: true,
      stdio: ["ignore", console, console, toJvm.reader, fromJvm.writer],
    });
    for (const one of [console, toJvm.reader, fromJvm.writer]) closeSync(one);
    this.#pipe = new Pipe(fromJvm.reader, toJvm.writer);
    this.#timer = context.timer(() => this.#turn());
    context.after(options.startsIn, () => this.#begin());
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  #agent(library: string): string {
    const { context, disk, synced, shuffles, slack = 0 } = this.#options;
    const seed = context.random.bits() >>> 0;
    const sync = (disk ?? synced) === undefined ? "" : ",sync=1";
    const shuffle = shuffles ? ",shuffle=1" : "";
    return `-agentpath:${library}=seed=${seed},host=${context.name},slack=${slack * 1000}${sync}${shuffle}`;
  }

  /** SIGTERM. */
  shutdown(): void {
    this.#hear("K", 0);
  }

  /** SIGKILL, however it came. Its files are closed when this returns. */
  ended(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#child.kill("SIGKILL");
    this.#pipe.drain();
    this.#pipe.close();
  }

  #begin(): void {
    this.#begun = true;
    this.#listen();
    this.#turn();
  }

  #hear(kind: Told, number: number, body?: Uint8Array): void {
    this.#reported.push(messageOf(kind, number, body));
    if (!this.#begun || this.#running || this.#waits) return;
    const { context } = this.#options;
    const wait = this.#busyUntil - context.now();
    this.#waits = wait > 0;
    if (wait <= 0) this.#turn();
    else context.after(wait, () => this.#hearLate());
  }

  #hearLate(): void {
    this.#waits = false;
    if (this.#reported.length > 0) this.#turn();
  }

  #turn(): void {
    if (this.#ended) return;
    const { context, epoch = 0, slack = 0 } = this.#options;
    if (slack > 0) {
      this.#busyUntil = Math.max(this.#busyUntil, context.now() - MOST_RESTED) + TURN_TAKES;
    }
    const wall = longOf(BigInt(epoch + context.wallMillis()) * 1_000_000n);
    const news = this.#options.disk?.news() ?? null;
    if (news !== null) this.#reported.push(messageOf("D", news.writes, Buffer.from(news.state)));
    const reported = [...this.#reported, messageOf("T", context.now() * 1000, wall)];
    this.#reported = [];
    this.#running = true;
    if (this.#pipe.write(reported)) this.#listen();
    else this.#crashed();
    this.#running = false;
    if (!this.#ended) this.#options.turned?.();
    if (this.#reported.length > 0 && !this.#ended) context.after(0, () => this.#turn());
  }

  /** To what it says, until it stands still. */
  #listen(): void {
    while (this.#hears(this.#pipe.read())) {}
  }

  /** Whether it goes on. */
  #hears(message: Message | null): boolean {
    if (message === null) this.#crashed();
    else if (message.kind === "I") this.#sleep(message.number);
    else if (message.kind === "E") this.#exit(message.number, null);
    else {
      this.#act(message);
      // What it said may have ended it.
      return !this.#ended;
    }
    return false;
  }

  #sleep(until: number): void {
    const { context } = this.#options;
    if (until < 0) this.#timer.cancel();
    else this.#timer.set(Math.max(1, Math.ceil(until / 1000) - context.now()));
  }

  #exit(code: number, reason: string | null): void {
    for (const stream of [1, 2]) this.#printed(stream);
    this.ended();
    this.#options.exited(code, reason);
  }

  /** What the JVM itself has printed tells why. */
  #crashed(): void {
    const said = readFileSync(join(this.#options.folder, "console"), "utf8");
    this.#exit(134, `the JVM has ended: ${reasonOfCrash(said)}`);
  }

  #act({ kind, number, body }: Message): void {
    if (kind === "W") this.#sockets.get(number)?.write(body);
    else if (kind === "C") this.#connect(number, ...addressOf(body));
    else if (kind === "L") this.#accept(number, addressOf(body)[1]);
    else if (kind === "H") this.#sockets.get(number)?.finish();
    else if (kind === "X") this.#close(number);
    else if (kind === "P") this.#print(number, body);
    else if (kind === "F") this.#sync(number, body);
    else if (kind === "N") this.#options.disk?.struck();
    else throw new Error(`a JVM said ${JSON.stringify(kind)}, which the simulator does not know`);
  }

  #sync(inode: number, body: Buffer): void {
    const { disk, synced } = this.#options;
    const [length, ticket] = [Number(body.readBigInt64LE()), Number(body.readBigInt64LE(8))];
    const done = () => this.#hear("S", ticket);
    if (disk !== undefined) disk.sync(inode, length, done);
    else {
      synced?.(inode, length);
      done();
    }
  }

  #handler(id: number): SocketHandler {
    return {
      opened: () => this.#hear("O", id),
      received: (bytes) => this.#hear("R", id, bytes),
      finished: () => this.#hear("H", id),
      ended: (reason) => this.#hear(reason === "closed" ? "Z" : "B", id),
    };
  }

  #connect(id: number, host: string, port: number): void {
    const socket = this.#options.network.connect(host, port, this.#handler(id));
    if (socket === null) this.#hear("B", id);
    else this.#sockets.set(id, socket);
  }

  #accept(listener: number, port: number): void {
    const accept = (socket: VirtualSocket, from: string) => {
      this.#accepted += 2;
      const id = this.#accepted;
      this.#sockets.set(id, socket);
      this.#hear("A", id, Buffer.concat([longOf(listener), Buffer.from(from)]));
      return this.#handler(id);
    };
    this.#listeners.set(listener, this.#options.network.listen(port, accept));
  }

  #close(id: number): void {
    this.#sockets.get(id)?.end();
    this.#sockets.delete(id);
    this.#listeners.get(id)?.();
    this.#listeners.delete(id);
  }

  /** In whole lines. */
  #print(stream: number, bytes: Buffer): void {
    this.#text[stream]?.push(bytes);
    if (bytes[bytes.length - 1] === 10) this.#printed(stream);
  }

  #printed(stream: number): void {
    const text = Buffer.concat(this.#text[stream] ?? []).toString();
    this.#text[stream] = [];
    if (text === "") return;
    for (const line of text.replace(/\n$/, "").split("\n")) {
      this.#options.printed(line, stream === 1 ? "out" : "err");
    }
  }
}

/** `host port` */
function addressOf(body: Buffer): [host: string, port: number] {
  const [host = "", port] = body.toString().split(" ");
  return [host, Number(port)];
}

/** Node has no way to make one of its own that both sides may read and write synchronously. */
function makePipe(path: string): { readonly reader: number; readonly writer: number } {
  rmSync(path, { force: true });
  execFileSync("mkfifo", [path]);
  // To open one end waits for the other: this has both.
  const both = openSync(path, "r+");
  const ends = { reader: openSync(path, "r"), writer: openSync(path, "w") };
  closeSync(both);
  rmSync(path);
  return ends;
}
