/**
 * One incarnation of an unmodified Linux program as a simulated process.
 *
 * A preloaded library (lockstep/library.h) lets one of the program's threads run at a time, in virtual
 * time. The program runs only while the simulation waits for it: each turn starts with the current time
 * and any input, and ends when no thread can run. Nothing here depends on what the program is.
 */

import { spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import type { SocketHandler, VirtualSocket } from "../../../src/cluster/sockets.ts";
import type { Process, ProcessContext, Timer } from "../../../src/sim/index.ts";
import { preloadable } from "../preload.ts";
import { longOf, type Message, messageOf, openPipe, type Pipe } from "../protocol.ts";
import { waitingFor } from "../waiting.ts";
import { DiskFaults } from "./disk-faults.ts";
import { lockstep } from "./installation.ts";
import type { NativeDisk } from "./native-disk.ts";
import { timeMessage } from "./time-message.ts";

export interface NativeProgram {
  /** The executable's path, followed by its arguments. */
  readonly command: readonly string[];
  readonly env?: { readonly [name: string]: string };
  /** A file to use as standard input. */
  readonly input?: string;
  /**
   * If true, reading the CPU's cycle counter advances the clock, which a program that calibrates the
   * counter needs. Otherwise it does not, because allocators read it a host-dependent number of times.
   */
  readonly cyclesTakeTime?: boolean;
}

export interface NativeOptions extends NativeProgram {
  readonly context: ProcessContext;
  readonly disk: NativeDisk;
  /** The real time after which a turn counts as a hang. */
  readonly turnLimitMs?: number;
  listening(port: number): void;
  /** Called when the program exits on its own. A fatal signal gives 128 plus its number. */
  exited(code: number): void;
  /** Called when the program hangs, escapes the scheduler or cannot be simulated. It is dead by then. */
  failed(why: string): void;
}

/** The name of the working directory that is the same in every run. */
export const OWN_FOLDER = "/proc/self/cwd";

const TURN_LIMIT_MS = 60_000;

export const BASE_ENV = {
  LANG: "C.UTF-8",
  TZ: "UTC",
  TMPDIR: OWN_FOLDER,
  // Keeps OpenSSL from using the CPU's random number generator (RDRAND and RDSEED).
  OPENSSL_ia32cap: "~0x4000000000000000:~0x40000",
};

export class NativeProcess implements Process {
  readonly #options: NativeOptions;
  readonly #pipe: Pipe;
  readonly #timer: Timer;
  readonly #faults: DiskFaults;
  readonly #peers = new Map<number, SocketHandler>();
  #lastConnection = 0;
  /** Messages for the next turn. */
  #input: Buffer[] = [];
  #isRunning = false;
  #hasEnded = false;

  constructor(options: NativeOptions) {
    this.#options = options;
    const { context, disk, command, input, turnLimitMs = TURN_LIMIT_MS } = options;
    const { conductor, library } = lockstep();
    const { pipe, theirs } = openPipe(disk.folder);
    const output = openSync(join(disk.folder, "console"), "w");
    const stdin = openSync(input ?? "/dev/null", "r");
    const cycles = options.cyclesTakeTime ? "tick" : "free";
    const settings = [
      preloadable(library),
      context.random.bits() >>> 0,
      context.name,
      cycles,
      turnLimitMs,
    ];
    const child = spawn(conductor, [...settings.map(String), ...command], {
      cwd: disk.files,
      env: { ...BASE_ENV, ...options.env },
      // Keep terminal signals from reaching it. It ends when the pipe closes.
      detached: true,
      stdio: [stdin, output, output, ...theirs],
    });
    // The first turn reports a failure to start.
    child.on("error", () => {}).unref();
    for (const fd of [stdin, output, ...theirs]) closeSync(fd);
    this.#pipe = pipe;
    this.#faults = new DiskFaults(context, disk);
    this.#timer = context.timer(() => this.#run());
    this.#timer.set(0);
  }

  /** The output of the program. It may contain real paths, so it must stay out of the fingerprint. */
  get output(): string {
    return readFileSync(join(this.#options.disk.folder, "console"), "utf8");
  }

  /** Opens a connection to one of the program's ports, from a peer with the given IPv4 address. */
  connect(port: number, from: string, peer: SocketHandler): VirtualSocket {
    const id = ++this.#lastConnection;
    const sendIfOpen = (message: Buffer) => {
      if (this.#peers.has(id)) this.#send(message);
    };
    this.#peers.set(id, peer);
    this.#send(messageOf("A", id, Buffer.concat([longOf(port), Buffer.from(from)])));
    return {
      write: (bytes) => sendIfOpen(messageOf("R", id, bytes)),
      finish: () => sendIfOpen(messageOf("H", id)),
      end: () => {
        if (this.#peers.delete(id)) this.#send(messageOf("Z", id));
      },
    };
  }

  shutdown(signal: NodeJS.Signals = "SIGTERM"): void {
    this.#send(messageOf("K", constants.signals[signal]));
  }

  /** Kills the program. All its processes are gone when this returns. */
  ended(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#timer.cancel();
    this.#pipe.hangUp();
  }

  /** Input that arrives at the same instant shares a turn. */
  #send(message: Buffer): void {
    if (this.#hasEnded) return;
    if (this.#input.push(message) === 1 && !this.#isRunning) this.#timer.set(0);
  }

  #run(): void {
    const { context } = this.#options;
    const input = [...this.#faults.changes(), ...this.#input, timeMessage(context)];
    this.#input = [];
    const output = waitingFor(context.name, () => this.#exchange(input));
    this.#isRunning = true;
    for (const message of output) {
      if (!this.#hasEnded) this.#handle(message);
    }
    this.#isRunning = false;
    if (this.#input.length > 0 && !this.#hasEnded) this.#timer.set(0);
  }

  /**
   * Runs one turn. The writes to a connection are joined, because their sizes depend on the
   * kernel's buffers.
   */
  #exchange(input: readonly Buffer[]): Message[] {
    const output: Message[] = [];
    const writes = new Map<number, Buffer[]>();
    this.#pipe.write(input);
    for (;;) {
      const message = this.#pipe.read() ?? CONDUCTOR_DIED;
      const { kind, number, body } = message;
      if (kind !== "W") output.push(message);
      else if (writes.get(number)?.push(body) === undefined) writes.set(number, [body]);
      if (kind === "I" || kind === "E" || kind === "U") break;
    }
    const joined = [...writes].map(
      ([number, parts]): Message => ({ kind: "W", number, body: Buffer.concat(parts) }),
    );
    return [...joined, ...output];
  }

  #handle({ kind, number, body }: Message): void {
    const options = this.#options;
    if (kind === "W") this.#peers.get(number)?.received(body);
    else if (kind === "X") this.#closed(number);
    else if (kind === "L") options.listening(number);
    else if (kind === "F") this.#faults.sync(body, (done) => this.#send(done));
    else if (kind === "N") this.#faults.reachedCrashPoint();
    else if (kind === "I") this.#sleep(number, Number(body.readBigInt64LE()));
    else {
      this.ended();
      if (kind === "E") options.exited(number);
      else options.failed(body.toString());
    }
  }

  #closed(id: number): void {
    const peer = this.#peers.get(id);
    this.#peers.delete(id);
    peer?.ended("closed");
  }

  #sleep(untilNanos: number, writesUntilCrash: number): void {
    const { context } = this.#options;
    this.#faults.countedDown(writesUntilCrash);
    if (untilNanos < 0) this.#timer.cancel();
    else this.#timer.set(Math.max(1, Math.ceil(untilNanos / 1000) - context.now()));
  }
}

const CONDUCTOR_DIED: Message = { kind: "U", number: 0, body: Buffer.from("its conductor died") };
