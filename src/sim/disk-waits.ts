/** How a process waits for a disk that hangs, or whose files take long to recover. */
import type { Acceptor, ConnectionEnd, Service } from "./connection.ts";
import type { DiskQueue } from "./disk-queue.ts";
import { Completion, type Flow, type FlowRun } from "./flow.ts";
import type { Task } from "./kernel.ts";
import { type Process, ProcessContext, type ProcessFactory } from "./process.ts";
import type { Micros } from "./time.ts";
import { Timer } from "./timer.ts";

/** Runs `action` now or, if the disk hangs, in a later turn. */
export function whenDiskResponds(context: ProcessContext, action: () => void): void {
  const { hang } = context.disk;
  if (hang === null) action();
  else hang.onSettled(() => context.after(0, () => whenDiskResponds(context, action)));
}

/** Delays a program that starts by reading its files. Until then, SIGTERM just ends it. */
export function startingFromDisk(factory: ProcessFactory): ProcessFactory {
  return (context) => {
    let process: Process | undefined;
    whenDiskResponds(context, () => {
      process = factory(context);
    });
    return process ?? { shutdown: () => (process?.shutdown ? process.shutdown() : context.exit()) };
  };
}

/** A scan asks for a tenth of a second's worth at a time, so it stops with its process. */
const READS_PER_SECOND = 10;

/** Reads this many bytes that miss the page cache. */
export function scanDisk(
  context: ProcessContext,
  queue: DiskQueue,
  bytes: number,
): Completion<void> {
  const scanned = new Completion<void>();
  const readOn = (left: number): void => {
    const part = Math.min(left, Math.ceil(queue.bytesPerSecond / READS_PER_SECOND));
    if (left === 0) scanned.resolve();
    else whenDiskResponds(context, () => queue.awaitRead(context, part, () => readOn(left - part)));
  };
  readOn(bytes);
  return scanned;
}

/** The work of reading files from disks with a rate, which has already started. */
export interface RecoveryReads {
  readonly bytes: number;
  readonly ends: readonly Completion<void>[];
}

/** Starts the recovery after an unclean stop. Only its reads and faults make it take time. */
export function recoverFiles(
  context: ProcessContext,
  { bytes, ends }: RecoveryReads = { bytes: 0, ends: [] },
): Completion<void> {
  const recovered = new Completion<void>();
  const delays = [...[...context.disk.recoveryDelays].map((start) => start()), ...ends];
  if (delays.length === 0) recovered.resolve();
  else context.observe({ kind: "NodeRecovering", ...(bytes > 0 && { bytes }) });
  let left = delays.length;
  const passed = (): void => {
    if (--left > 0) return;
    context.observe({ kind: "NodeRecovered" });
    recovered.resolve();
  };
  for (const delay of delays)
    delay.onSettled(() => context.after(0, () => whenDiskResponds(context, passed)));
  return recovered;
}

/**
 * The context for the parts of a process that use its disk. While the disk hangs, their timers, syncs and
 * messages wait, and the rest of the process runs on. The timers then go first, because a message that could
 * not be handled in time does not prevent a timeout.
 */
export class DiskThreads extends ProcessContext {
  override readonly endpoints: Set<ConnectionEnd>;
  readonly #main: ProcessContext;
  readonly #held: (() => void)[] = [];
  /** How many of them, at the front, are timers. */
  #timers = 0;

  constructor(process: ProcessContext) {
    super(process.kernel, process.machine, process.network, process.incarnation);
    this.#main = process;
    this.endpoints = process.endpoints;
  }

  override get alive(): boolean {
    return this.#main.alive;
  }

  override get waited(): Micros {
    return this.#main.waited;
  }

  get isBlocked(): boolean {
    return this.machine.disk.hang !== null || this.#held.length > 0;
  }

  /** Runs `action` within the current turn, or else once the disk responds. */
  perform(action: () => void, isTimer = false): void {
    if (!this.isBlocked) {
      action();
      return;
    }
    this.#held.splice(isTimer ? this.#timers++ : this.#held.length, 0, action);
    if (this.#held.length === 1) this.#release();
  }

  /** Inside a flow: waits until these threads can work. */
  *untilUnblocked(): Flow<void> {
    const unblocked = new Completion<void>();
    this.perform(() => unblocked.resolve());
    yield* unblocked.wait();
  }

  /** Each action gets a turn of its own, so that the flows that it resumes run before the next. */
  #release(): void {
    whenDiskResponds(this.#main, () => {
      const action = this.#held.shift();
      if (this.#timers > 0) this.#timers--;
      if (this.#held.length > 0) this.#main.after(0, () => this.#release());
      action?.();
    });
  }

  override dispatch(task: Task, arg: number, data: unknown): void {
    const process = this.#main;
    if (process.isFree && !this.isBlocked) process.dispatch(task, arg, data);
    else process.dispatch(this.#holding(task), arg, data);
  }

  #holding(task: Task): Task {
    return { run: (arg, data) => this.perform(() => task.run(arg, data), task instanceof Timer) };
  }

  override listen<M>(service: Service<M>, acceptor: Acceptor<M>): void {
    this.#main.listen(service, (connection) => {
      const handler = acceptor(connection);
      return (
        handler && {
          onMessage: (_, message) => this.perform(() => handler.onMessage(connection, message)),
          onClose: (_, reason) => this.perform(() => handler.onClose(connection, reason)),
        }
      );
    });
  }

  override unlisten(service: Service<never>): void {
    this.#main.unlisten(service);
  }

  override spawn<T>(name: string, flow: Flow<T>): FlowRun<T> {
    return this.#main.spawn(name, flow);
  }

  override enter(action: () => void): void {
    this.#main.enter(action);
  }

  override exit(): void {
    this.#main.exit();
  }
}
