/**
 * One incarnation of a JVM as a simulated process. It runs only while the simulation waits for it.
 * Each turn starts with the current time and any input, and ends when no thread can run.
 */

import type { SocketHandler, VirtualSocket } from "../../../src/cluster/sockets.ts";
import {
  MILLISECOND,
  type Micros,
  type Process,
  type ProcessContext,
  type Timer,
} from "../../../src/sim/index.ts";
import { noteHostPart } from "../host-parts.ts";
import { longOf, type Message, messageOf, type SimulatorMessageKind } from "../protocol.ts";
import { reasonOfCrash } from "./crash.ts";
import { installation } from "./installation.ts";
import { type JvmProcess, type ProcessOptions, startProcess } from "./process.ts";

/** The TCP implementation that the JVM uses. */
export interface JvmNetwork {
  /** Returns null if nothing is listening there. */
  connect(host: string, port: number, handler: SocketHandler): VirtualSocket | null;
  /** Calls `accept` for each connection. The returned function stops listening. */
  listen(port: number, accept: (socket: VirtualSocket, from: string) => SocketHandler): () => void;
}

export interface DiskOfJvm {
  /** Syncs the first `length` bytes of a file. `done` unblocks the calling thread. */
  sync(inode: number, length: number, done: () => void): void;
  /**
   * Returns the disk's new state, or null if it is unchanged. The process crashes after `writes`
   * more writes, or never if that is 0. If `state` starts with `d` or `t`, deletions or truncations
   * count instead.
   */
  changedState(): { readonly writes: number; readonly state: string } | null;
  /** A glob for the paths at which reads, writes and syncs block, or an empty string. */
  readonly blockedFiles: string;
  /** A thread is blocked at one of those files until `done` is called. */
  blocked(path: string, done: () => void): void;
  /** Called when the process reaches its crash point. */
  reachedCrashPoint(): void;
}

export interface JvmOptions extends ProcessOptions {
  readonly context: ProcessContext;
  readonly network: JvmNetwork;
  /** The virtual time from process start until the program runs. */
  readonly startsIn: Micros;
  printed(text: string, stream: "out" | "err"): void;
  /** Called when the JVM exits on its own. `reason` is set if it crashed. */
  exited(code: number, reason: string | null): void;
  /** Controls the process's file I/O. If absent, the operating system handles it directly. */
  readonly disk?: DiskOfJvm;
  /** A lighter alternative to `disk`, which only reports each file's synced length. */
  readonly synced?: (inode: number, length: number) => void;
  /** The wall time at the start of the simulation, in milliseconds since 1970. */
  readonly epoch?: number;
  /**
   * How much a thread's wait may be extended so that several end together. Fewer turns make a trial
   * faster.
   */
  readonly slack?: Micros;
  /**
   * If true, the seed picks the next runnable thread. Otherwise, the one that has waited longest
   * runs.
   */
  readonly shuffles?: boolean;
  /** Called after each turn, while the JVM and its files are quiescent. */
  readonly turned?: () => void;
  /** Called first in a turn in which the process has changed a file. It needs `disk` or `synced`. */
  readonly filesChanged?: () => void;
  /** Called when instrumented code first reaches one of its probes. */
  readonly probed?: ((probe: number) => void) | undefined;
  /** Called next, with the report of the program's `kafkatrial.Observer` from the end of the turn. */
  readonly observed?: (report: string) => void;
}

/** The output stream that carries the numbers of probes. */
const PROBES = 9;

/**
 * The CPU time charged per turn on a machine with slack. Idle time earns credit, up to a limit.
 * This throttles leaderless controllers, which poll each other constantly at two turns per request.
 */
const TURN_TAKES = 2 * MILLISECOND;
const MOST_RESTED = 200 * MILLISECOND;

export class Jvm implements Process {
  readonly #options: JvmOptions;
  readonly #process: JvmProcess;
  readonly #timer: Timer;
  readonly #sockets = new Map<number, VirtualSocket>();
  readonly #listeners = new Map<number, () => void>();
  /** The callback of each stall that is in force. */
  readonly #stalls = new Map<number, (thread: string) => void>();
  /** The stalls that are holding up a thread. */
  readonly #holding = new Set<number>();
  #lastStall = 0;
  #blockedFiles = "";
  #accepted = 0;
  /** Messages that have not been sent to the JVM yet. */
  #reported: Buffer[] = [];
  #begun = false;
  #running = false;
  #ended = false;
  /** Until this time, input is only queued. */
  #busyUntil: Micros = 0;
  #waits = false;
  readonly #text: { [stream: number]: Buffer[] } = { 1: [], 2: [] };

  /** The real JVM starts immediately and boots in parallel with the simulation. */
  constructor(options: JvmOptions) {
    this.#options = options;
    const { context } = options;
    noteHostPart(context.kernel, "the JDK", installation().java.version);
    this.#process = startProcess(this.#agent(), options);
    this.#timer = context.timer(() => this.#turn());
    context.after(options.startsIn, () => this.#begin());
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  #agent(): string {
    const { context, disk, synced, shuffles, slack = 0 } = this.#options;
    const seed = context.random.bits() >>> 0;
    // Only the lighter disk tracks memory-mapped files.
    const sync = disk !== undefined ? ",sync=1" : synced !== undefined ? ",sync=2" : "";
    const shuffle = shuffles ? ",shuffle=1" : "";
    return `seed=${seed},host=${context.name},slack=${slack * 1000}${sync}${shuffle}`;
  }

  /** SIGTERM. */
  shutdown(): void {
    this.#deliver("K", 0);
  }

  get hasStalledThread(): boolean {
    return this.#holding.size > 0;
  }

  stallThreads(share: number, held: (thread: string) => void): () => void {
    const id = ++this.#lastStall;
    this.#stalls.set(id, (thread) => {
      this.#holding.add(id);
      held(thread);
    });
    // The stall has nothing to hold before the next turn.
    this.#reported.push(messageOf("L", id, longOf(share)));
    return () => {
      if (this.#ended) return;
      // A paused process must not get a turn, so this goes through its own timers.
      this.#options.context.after(0, () => {
        this.#stalls.delete(id);
        this.#holding.delete(id);
        this.#deliver("L", id);
      });
    };
  }

  /** Kills the real process. Its files are closed when this returns. */
  ended(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#process.kill();
  }

  #begin(): void {
    this.#begun = true;
    this.#listen();
    this.#turn();
  }

  #deliver(kind: SimulatorMessageKind, number: number, body?: Uint8Array): void {
    this.#reported.push(messageOf(kind, number, body));
    if (!this.#begun || this.#running || this.#waits) return;
    const { context } = this.#options;
    const wait = this.#busyUntil - context.now();
    this.#waits = wait > 0;
    if (wait <= 0) this.#turn();
    else context.after(wait, () => this.#deliverQueued());
  }

  #deliverQueued(): void {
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
    const changedState = this.#options.disk?.changedState() ?? null;
    if (changedState !== null)
      this.#reported.push(messageOf("D", changedState.writes, Buffer.from(changedState.state)));
    const blockedFiles = this.#options.disk?.blockedFiles ?? "";
    if (blockedFiles !== this.#blockedFiles)
      this.#reported.push(messageOf("F", 0, Buffer.from(blockedFiles)));
    this.#blockedFiles = blockedFiles;
    const reported = this.#reported;
    reported.push(messageOf("T", context.now() * 1000, wall));
    this.#reported = [];
    this.#running = true;
    if (this.#process.pipe.write(reported)) this.#listen();
    else this.#crashed();
    this.#running = false;
    if (!this.#ended) this.#options.turned?.();
    if (this.#reported.length > 0 && !this.#ended) context.after(0, () => this.#turn());
  }

  /** Handles the JVM's messages until it is idle. */
  #listen(): void {
    while (this.#handle(this.#process.pipe.read())) {}
  }

  /** Handles one message. Returns true if the turn continues. */
  #handle(message: Message | null): boolean {
    if (message === null) this.#crashed();
    else if (message.kind === "I") this.#sleep(message.number);
    else if (message.kind === "E") this.#exit(message.number, null);
    else {
      this.#act(message);
      // Handling the message may have ended the process.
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

  /** Reports a crash, taking the reason from the JVM's console output. */
  #crashed(): void {
    this.#exit(134, `the JVM crashed: ${reasonOfCrash(this.#process.console())}`);
  }

  #act({ kind, number, body }: Message): void {
    if (kind === "W") this.#sockets.get(number)?.write(body);
    else if (kind === "C") this.#connect(number, ...addressOf(body));
    else if (kind === "L") this.#accept(number, addressOf(body)[1]);
    else if (kind === "H") this.#sockets.get(number)?.finish();
    else if (kind === "X") this.#close(number);
    else if (kind === "P" && number === PROBES) this.#probed(body);
    else if (kind === "P") this.#print(number, body);
    else if (kind === "F") this.#sync(number, body);
    else if (kind === "B") this.#options.disk?.blocked(`${body}`, () => this.#deliver("S", number));
    else if (kind === "M") this.#options.filesChanged?.();
    else if (kind === "V") this.#options.observed?.(body.toString());
    else if (kind === "T") this.#stalls.get(number)?.(body.toString());
    else if (kind === "N") this.#options.disk?.reachedCrashPoint();
    else throw new Error(`unknown message kind ${JSON.stringify(kind)} from a JVM`);
  }

  #sync(inode: number, body: Buffer): void {
    const { disk, synced } = this.#options;
    const [length, ticket] = [Number(body.readBigInt64LE()), Number(body.readBigInt64LE(8))];
    const done = () => this.#deliver("S", ticket);
    if (disk !== undefined) disk.sync(inode, length, done);
    else {
      synced?.(inode, length);
      done();
    }
  }

  #handler(id: number): SocketHandler {
    return {
      opened: () => this.#deliver("O", id),
      received: (bytes) => this.#deliver("R", id, bytes),
      finished: () => this.#deliver("H", id),
      ended: (reason) => this.#deliver(reason === "closed" ? "Z" : "B", id),
    };
  }

  #connect(id: number, host: string, port: number): void {
    const socket = this.#options.network.connect(host, port, this.#handler(id));
    if (socket === null) this.#deliver("B", id);
    else this.#sockets.set(id, socket);
  }

  #accept(listener: number, port: number): void {
    const accept = (socket: VirtualSocket, from: string) => {
      this.#accepted += 2;
      const id = this.#accepted;
      this.#sockets.set(id, socket);
      this.#deliver("A", id, Buffer.concat([longOf(listener), Buffer.from(from)]));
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

  #probed(body: Buffer): void {
    if (body.length > 0) this.#options.probed?.(body.readInt32BE());
  }

  /** Buffers output and prints complete lines. */
  #print(stream: number, bytes: Buffer): void {
    this.#text[stream]?.push(bytes);
    if (bytes[bytes.length - 1] === 10) this.#printed(stream);
  }

  #printed(stream: number): void {
    const parts = this.#text[stream] ?? [];
    const text = (parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts)).toString();
    this.#text[stream] = [];
    if (text === "") return;
    for (const line of (text.endsWith("\n") ? text.slice(0, -1) : text).split("\n")) {
      this.#options.printed(line, stream === 1 ? "out" : "err");
    }
  }
}

/** `host port` */
function addressOf(body: Buffer): [host: string, port: number] {
  const [host = "", port] = body.toString().split(" ");
  return [host, Number(port)];
}
