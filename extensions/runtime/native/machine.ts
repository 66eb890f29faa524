/**
 * One incarnation of a machine that runs any Linux program, with all the processes that it starts.
 *
 * The machine runs only while the simulation waits for it. Each turn starts with the current time and any
 * input, and ends when no thread can run. Nothing here depends on what the program is.
 */
import { constants } from "node:os";
import { join } from "node:path";
import type { Process, ProcessContext, Timer } from "../../../src/sim/index.ts";
import { type Message, messageOf } from "../protocol.ts";
import { waitingFor } from "../waiting.ts";
import { differenceOf } from "./difference.ts";
import { DiskFaults } from "./disk-faults.ts";
import { KernelProcess, type Program } from "./kernel-process.ts";
import type { Names } from "./machine-files.ts";
import { MachineNetwork, type Network } from "./machine-network.ts";
import type { NativeDisk } from "./native-disk.ts";
import { timeMessage } from "./time-message.ts";

/** The ways in which a run can depend on a file of the host. kernel/paths.h has the same list. */
const FILE_USES = ["opened", "examined", "dated", "listed"] as const;
export type FileUse = (typeof FILE_USES)[number];

export interface MachineOptions extends Omit<Names, "name"> {
  readonly context: ProcessContext;
  readonly program: Program;
  readonly network: Network;
  readonly disk: NativeDisk;
  /**
   * A disk with the same contents. If it is given, a twin of the machine runs on it with the same seed and
   * input, and must do exactly the same.
   */
  readonly twinDisk?: NativeDisk | undefined;
  printed(line: string, stream: "out" | "err"): void;
  /** Called when a program first uses a path of the host in this way. The file may be missing. */
  used(path: string, use: FileUse): void;
  /** Called when a program asks for a feature that the machine lacks. It gets an error or no effect. */
  lacked(feature: string): void;
  /** Called when the first process exits, which ends the others. A fatal signal gives 128 plus its number. */
  exited(code: number): void;
  /** Called when the machine cannot be simulated. It is dead by then. */
  failed(why: string): void;
}

/** Output without a line break is printed once it is this long. */
const LONGEST_LINE = 1 << 16;
const NEWLINE = 10;
const NOTHING = Buffer.alloc(0);

const RANDOM_SOURCES =
  "It may use the CPU's random number generator (RDRAND), or read a file that is changing";

export class Machine implements Process {
  readonly #options: MachineOptions;
  /** The kernel, and then its twin if there is one. */
  readonly #kernels: readonly KernelProcess[];
  readonly #network: MachineNetwork;
  readonly #faults: DiskFaults;
  readonly #timer: Timer;
  /** Messages for the next turn. */
  #input: Buffer[] = [];
  readonly #unfinishedLines: { out: Buffer; err: Buffer } = { out: NOTHING, err: NOTHING };
  #hasEnded = false;

  /** Throws CannotRun. */
  constructor(options: MachineOptions) {
    const { context, program, address, hosts, disk, twinDisk } = options;
    const identity = { seed: context.random.bits() >>> 0, name: context.name, address, hosts };
    const logs = process.env["KAFKA_TRIAL_CALLS"];
    this.#options = options;
    this.#kernels = (twinDisk ? [disk, twinDisk] : [disk]).map((one, i) => {
      const name = `${identity.name}-${identity.seed}${i === 0 ? "" : "-twin"}.calls`;
      return new KernelProcess(program, identity, one, logs ? join(logs, name) : null);
    });
    this.#network = new MachineNetwork(context, options.network, (message) => this.#send(message));
    this.#faults = new DiskFaults(context, disk);
    this.#timer = context.timer(() => this.#turn());
    this.#timer.set(0);
  }

  /** Sends a signal to the first process. */
  shutdown(signal: NodeJS.Signals = "SIGTERM"): void {
    this.#send(messageOf("K", constants.signals[signal]));
  }

  /** Kills all processes. They are gone when this returns. */
  ended(): void {
    this.#hasEnded = true;
    this.#timer.cancel();
    for (const kernel of this.#kernels) kernel.kill();
  }

  /** Input that arrives at the same instant shares a turn. */
  #send(message: Buffer): void {
    if (!this.#hasEnded && this.#input.push(message) === 1) this.#timer.set(0);
  }

  #turn(): void {
    const { context } = this.#options;
    const changes = [...this.#faults.changes(), ...this.#network.grants()];
    const input = [...changes, ...this.#input, timeMessage(context)];
    this.#input = [];
    const [output = [], ofTwin] = waitingFor(context.name, () => {
      for (const kernel of this.#kernels) kernel.startTurn(input);
      return this.#kernels.map((kernel) => kernel.finishTurn());
    });
    const difference = ofTwin === undefined ? null : differenceOf(output, ofTwin);
    if (difference !== null) {
      // A kernel that gave up has the better explanation.
      const given = [output.at(-1), ofTwin?.at(-1)].find((last) => last?.kind === "U");
      const why = `it does not repeat. Of two runs with the same seed and input, ${difference}`;
      this.#fail(given?.body.toString() ?? `${why}. ${RANDOM_SOURCES}`);
    }
    for (const message of output) {
      if (!this.#hasEnded) this.#handle(message);
    }
  }

  #handle(message: Message): void {
    const { kind, number, body } = message;
    if (kind === "P") this.#print(number === 1 ? "out" : "err", body);
    else if (kind === "Y") this.#options.used(body.toString(), FILE_USES[number] as FileUse);
    else if (kind === "Q") this.#options.lacked(body.toString());
    else if (kind === "F") this.#faults.sync(body, (done) => this.#send(done));
    else if (kind === "N") this.#faults.reachedCrashPoint();
    else if (kind === "I") this.#sleep(number, Number(body.readBigInt64LE()));
    else if (kind === "E") this.#exit(number);
    else if (kind === "U") this.#fail(body.toString());
    else this.#network.handle(message);
  }

  #sleep(untilNanos: number, writesUntilCrash: number): void {
    this.#faults.countedDown(writesUntilCrash);
    // The turn for input that is waiting already has been scheduled.
    if (this.#input.length > 0) return;
    if (untilNanos < 0) this.#timer.cancel();
    else this.#timer.set(Math.max(1, Math.ceil(untilNanos / 1000) - this.#options.context.now()));
  }

  #print(stream: "out" | "err", bytes: Buffer): void {
    let text = Buffer.concat([this.#unfinishedLines[stream], bytes]);
    for (let end = text.indexOf(NEWLINE); end >= 0; end = text.indexOf(NEWLINE)) {
      this.#options.printed(text.toString("utf8", 0, end), stream);
      text = text.subarray(end + 1);
    }
    this.#unfinishedLines[stream] = text;
    if (text.length > LONGEST_LINE) this.#finishLine(stream);
  }

  #finishLine(stream: "out" | "err"): void {
    if (this.#unfinishedLines[stream].length > 0) this.#print(stream, Buffer.of(NEWLINE));
  }

  #exit(code: number): void {
    this.#finishLine("out");
    this.#finishLine("err");
    this.ended();
    this.#options.exited(code);
  }

  #fail(why: string): void {
    this.ended();
    this.#options.failed(why);
  }
}
