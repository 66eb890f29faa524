/**
 * A process is one incarnation of a node's software, from start to crash. It reaches the world only
 * through its context.
 *
 * Each timer, message or disk completion is a turn that runs to completion and then resumes the
 * flows it made ready. A paused or slow process runs its turns later, in arrival order. Nothing
 * from an incarnation runs after it crashes.
 */

import { AssertionFailed } from "./assertion.ts";
import type { NodeClock } from "./clock.ts";
import type {
  Acceptor,
  Connection,
  ConnectionEnd,
  ConnectionHandler,
  Service,
} from "./connection.ts";
import type { AppendFile, Disk } from "./disk.ts";
import { Endpoint } from "./endpoint.ts";
import { Completion, type Flow, FlowRun } from "./flow.ts";
import { EventKind, type Kernel, type Task } from "./kernel.ts";
import type { ConnectionMisrouted, Network } from "./network.ts";
import type { Observation } from "./observation.ts";
import type { RandomStream } from "./random.ts";
import type { Micros } from "./time.ts";
import { Timer } from "./timer.ts";
import type { SocketBuffers } from "./window.ts";

/**
 * The lifecycle hooks that a process factory returns. The process keeps its state in closures or
 * fields.
 */
export interface Process {
  /**
   * Starts a graceful shutdown (SIGTERM), which must end with `context.exit()`. If absent, the
   * process exits immediately.
   */
  shutdown?(): void;
  /** Called when the process ends for any reason, to release resources outside the simulation. */
  ended?(): void;
  /**
   * Stalls a share of its threads, in parts per million, until the returned function is called. `held`
   * gets the name of each one that would have run. It is absent if the process has no threads.
   */
  stallThreads?(share: number, held: (thread: string) => void): () => void;
  /** True while a stall keeps one of its threads from running. */
  readonly hasStalledThread?: boolean;
}

export type ProcessFactory = (context: ProcessContext) => Process;

/** The parts of a machine that its process can see. */
export interface Machine {
  readonly buffers: SocketBuffers;
  readonly id: number;
  readonly name: string;
  readonly rack: string | null;
  readonly disk: Disk;
  readonly clock: NodeClock;
  readonly powered: boolean;
  /** Called when the process ends by itself. */
  onExit(process: ProcessContext): void;
}

interface Waiting {
  readonly task: Task;
  readonly arg: number;
  readonly data: unknown;
  readonly since: Micros;
}

/**
 * How often a timer passes through its period while the phase goes from 0 to 1. The load's start does so once,
 * so a few dozen evenly spread phases cover the combinations of both.
 */
const TIMER_CYCLES = 6;

/** The prefix of the names of the random streams that a machine's processes get. */
export const streamsOfProcesses = (machine: string): string => `process/${machine}/`;

/**
 * A process's only access to the simulation: clocks, timers, flows, randomness, the disk and the
 * network. Each incarnation gets a new context, and its timers and flows stop when it ends. Times
 * are in microseconds unless noted otherwise.
 */
export class ProcessContext {
  readonly kernel: Kernel;
  readonly machine: Machine;
  readonly network: Network;
  readonly incarnation: number;
  /** The process's random stream, which is separate for each node and incarnation. */
  readonly random: RandomStream;
  readonly #listeners = new Map<string, Acceptor<unknown>>();
  readonly endpoints = new Set<ConnectionEnd>();
  #alive = true;
  #depth = 0;
  #ready: FlowRun<unknown>[] = [];
  /** The second buffer, which is swapped with `#ready`. Empty between turns. */
  #resuming: FlowRun<unknown>[] = [];
  /** Turns that wait because the process is paused or busy. */
  #backlog: Waiting[] = [];
  #paused = false;
  /** CPU time that each turn takes while the node is slow; 0 when it is not. */
  #turnCost: Micros = 0;
  #busyUntil: Micros = 0;
  #resumedAt: Micros = 0;
  #waited: Micros = 0;
  #gateScheduled = false;

  constructor(kernel: Kernel, machine: Machine, network: Network, incarnation: number) {
    this.kernel = kernel;
    this.machine = machine;
    this.network = network;
    this.incarnation = incarnation;
    this.random = kernel.random.stream(`${streamsOfProcesses(machine.name)}${incarnation}`);
  }

  get alive(): boolean {
    return this.#alive;
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** True if a turn would run at once. */
  get isFree(): boolean {
    return !this.#paused && this.#turnCost === 0 && this.#backlog.length === 0;
  }

  /** How long the current turn waited for CPU time behind earlier turns. */
  get waited(): Micros {
    return this.#waited;
  }

  get node(): number {
    return this.machine.id;
  }

  get name(): string {
    return this.machine.name;
  }

  get disk(): Disk {
    return this.machine.disk;
  }

  /** The node's monotonic clock, in microseconds. Timeouts use this. */
  now(): Micros {
    return this.machine.clock.monotonic(this.kernel.now);
  }

  /** The node's wall clock, in milliseconds. Record timestamps use this. */
  wallMillis(): number {
    return this.machine.clock.wallMillis(this.kernel.now);
  }

  /** Emits an observation. It must not be used to communicate with other nodes. */
  observe(observation: Observation): void {
    this.kernel.observe(observation, this.machine.id);
  }

  /**
   * Reports a protocol step to the invariants. Unlike an observation, a step is left out of the
   * fingerprint and the logs, so adding one changes no stored result.
   */
  observeStep<O extends Observation>(step: O): void {
    this.kernel.observeStep(step, this.machine.id);
  }

  /** Throws AssertionFailed, which ends the run, if `holds` is false. */
  assert(holds: boolean, sentence: string): void {
    if (!holds && this.kernel.asserts) throw new AssertionFailed(sentence, this.name);
  }

  /** Creates a reusable timer without arming it. */
  timer(callback: () => void): Timer {
    return new Timer(this, callback);
  }

  /** Runs `callback` after `delay`. Use the returned timer to cancel it. */
  after(delay: Micros, callback: () => void): Timer {
    const timer = new Timer(this, callback);
    timer.set(delay);
    return timer;
  }

  /**
   * Returns the delay until the first run of a periodic task, which is `delay` after a restart. A node's first
   * process stands for one that has been up for long, so it may be anywhere in the task's period.
   */
  firstDelay(delay: Micros, period: Micros = delay): Micros {
    if (this.incarnation > 1) return delay;
    const elapsed = Math.floor(period * ((this.kernel.phase * TIMER_CYCLES) % 1));
    return delay - elapsed + (elapsed > 0 && elapsed >= delay ? period : 0);
  }

  /** Accepts connections to `service` at this node until the process ends. */
  listen<M>(service: Service<M>, acceptor: Acceptor<M>): void {
    this.#listeners.set(service.name, acceptor as Acceptor<unknown>);
  }

  /** Stops accepting connections. Existing ones stay open. */
  unlisten(service: Service<never>): void {
    this.#listeners.delete(service.name);
  }

  acceptorOf(service: string): Acceptor<unknown> | undefined {
    return this.#listeners.get(service);
  }

  /**
   * Opens a connection. Messages can be sent immediately and are buffered until the handshake
   * completes.
   */
  connect<M>(node: number, service: Service<M>, handler: ConnectionHandler<M>): Connection<M> {
    const stale = this.network.staleAddress(this.node, node);
    if (stale !== null && stale.leadsTo !== null)
      this.observeStep<ConnectionMisrouted>({
        kind: "ConnectionMisrouted",
        reached: stale.leadsTo,
      });
    const endpoint = Endpoint.open(
      this.network,
      this,
      node,
      service as Service<unknown>,
      handler as ConnectionHandler<unknown>,
      stale,
    );
    stale?.connections.push(endpoint);
    return endpoint as Connection<M>;
  }

  /** Syncs the first `length` entries of `file`, and calls `done` when the disk reports completion. */
  sync(file: AppendFile<unknown>, done: () => void, length: number = file.length): void {
    const { disk } = this.machine;
    const lying = disk.lying;
    disk.onSync?.(file.path, false);
    const operation = new DiskOperation(this, () => {
      file.markDurable(length, !lying);
      if (disk.tripwire !== null) disk.step("sync");
      disk.onSync?.(file.path, true);
      done();
    });
    const queue = file.volume?.queue;
    if (!queue) this.#schedule(operation, length);
    else {
      const bytes = file.unsyncedBytes;
      file.unsyncedBytes = 0;
      queue.awaitSync(this, bytes, () => this.#schedule(operation, length));
    }
  }

  #schedule(operation: DiskOperation, length: number): void {
    const at = this.kernel.now + this.disk.syncDelay(this.kernel.now);
    this.kernel.queue.push(at, EventKind.Disk, length, operation, null);
  }

  /** Starts a flow; it runs to its first wait within this turn. */
  spawn<T>(name: string, flow: Flow<T>): FlowRun<T> {
    const run = new FlowRun<T>(name, flow, (ready) => this.#makeReady(ready));
    this.#makeReady(run as FlowRun<unknown>);
    return run;
  }

  /** Inside a flow: waits `delay` by the monotonic clock. */
  *sleep(delay: Micros): Flow<void> {
    const completion = new Completion<void>();
    this.after(delay, () => completion.resolve());
    yield* completion.wait();
  }

  /** Ends the process from within; open connections are closed by the operating system. */
  exit(): void {
    if (!this.#alive) return;
    this.machine.onExit(this);
  }

  /** Runs `task` as a turn now, or later if the process is paused or busy. */
  dispatch(task: Task, arg: number, data: unknown): void {
    if (!this.#alive) return;
    if (!this.isFree) {
      this.#backlog.push({ task, arg, data, since: this.kernel.now });
      this.#openGate();
      return;
    }
    this.#depth++;
    task.run(arg, data);
    this.#leave();
  }

  /** Runs `action` immediately as a turn of this process. Used for startup and signals. */
  enter(action: () => void): void {
    if (!this.#alive) return;
    this.#depth++;
    action();
    this.#leave();
  }

  #leave(): void {
    if (this.#depth === 1) {
      while (this.#ready.length > 0 && this.#alive) {
        const batch = this.#ready;
        this.#ready = this.#resuming;
        this.#resuming = batch;
        for (let i = 0; i < batch.length; i++) {
          if (this.#alive) (batch[i] as FlowRun<unknown>).resume();
        }
        // Popping is faster than setting the length, which calls into the runtime.
        while (batch.length > 0) batch.pop();
      }
    }
    this.#depth--;
  }

  #makeReady(run: FlowRun<unknown>): void {
    if (!this.#alive) return;
    this.#ready.push(run);
    // If it was settled outside a turn, such as by a test or fault, run it now.
    if (this.#depth === 0) this.enter(() => {});
  }

  // --- the kernel's side ------------------------------------------------------------------------

  /**
   * Pauses the process (SIGSTOP). Turns queue up, but the operating system still maintains its
   * connections.
   */
  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    this.#resumedAt = this.kernel.now;
    this.#openGate();
  }

  /** Each turn takes `cost` of CPU time; 0 ends the slowness. */
  slow(cost: Micros): void {
    this.#turnCost = cost;
  }

  #openGate(): void {
    if (this.#paused || this.#gateScheduled || this.#backlog.length === 0) return;
    this.#gateScheduled = true;
    const at = Math.max(this.kernel.now, this.#busyUntil);
    this.kernel.queue.push(at, EventKind.Gate, 0, this, null);
  }

  /** Works on the backlog: one turn while the node is slow, all of it otherwise. */
  drain(): void {
    this.#gateScheduled = false;
    if (!this.#alive || this.#paused) return;
    if (this.#turnCost > 0) {
      const next = this.#backlog.shift();
      if (next === undefined) return;
      this.#busyUntil = this.kernel.now + this.#turnCost;
      this.#waited = this.kernel.now - Math.max(next.since, this.#resumedAt);
      this.#take(next);
      this.#waited = 0;
      this.#openGate();
      return;
    }
    while (this.#backlog.length > 0 && this.#alive && !this.#paused) {
      const batch = this.#backlog;
      this.#backlog = [];
      for (let i = 0; i < batch.length; i++) {
        if (!this.#alive) return;
        if (this.#paused) {
          this.#backlog = batch.slice(i).concat(this.#backlog);
          return;
        }
        this.#take(batch[i] as Waiting);
      }
    }
  }

  #take(waiting: Waiting): void {
    this.#depth++;
    waiting.task.run(waiting.arg, waiting.data);
    this.#leave();
  }

  /** Ends the incarnation, discarding its timers and flows. The caller closes its connections. */
  die(): void {
    this.#alive = false;
    this.#backlog = [];
    this.#ready = [];
    this.#resuming = [];
    this.#listeners.clear();
  }
}

/** A sync in progress. It is dropped if its process dies. */
class DiskOperation implements Task {
  readonly #process: ProcessContext;
  readonly #done: () => void;

  constructor(process: ProcessContext, done: () => void) {
    this.#process = process;
    this.#done = done;
  }

  complete(): void {
    this.#process.dispatch(this, 0, null);
  }

  run(): void {
    this.#done();
  }
}

export type { DiskOperation };
