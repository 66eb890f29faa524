/**
 * The public face of the simulator (`kafka-trial/sim`). It is deliberately small, because every name here
 * must be supported forever. Times are in milliseconds, and messages and log entries are JSON values.
 */

import { FaultInjector } from "../../faults/injector.ts";
import { type Fault, KINDS } from "../../faults/plan.ts";
import { readFault } from "../../faults/schema.ts";
import type { WrittenFault } from "../../faults/written.ts";
import { ClusterView } from "../../observe/state/cluster-view.ts";
import { Roles } from "../../observe/state/roles.ts";
import {
  type AppendFile,
  type Connection,
  hashString,
  MILLISECOND,
  type ProcessContext,
  parseDuration,
  type Service,
  type SimNode,
  World,
} from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";

/** An append-only file. A killed process keeps all entries. A power loss may drop those not yet synced. */
export interface DurableLog<Entry> {
  /** Returns all entries, including those from before the last restart. */
  read(): Entry[];
  append(entry: Entry): void;
  /** Calls `done` once every entry appended so far is safe from power loss. */
  sync(done: () => void): void;
}

/** All that a process may use. It must not read the real clock, call `Math.random` or use promises. */
export interface NodeContext<Message> {
  readonly name: string;
  /** Returns the node's monotonic clock, in milliseconds. */
  now(): number;
  /** Returns a seeded random integer from `min` to `max`, inclusive. */
  random(min: number, max: number): number;
  /** Runs `callback` after a delay, unless the process ends first. */
  after(milliseconds: number, callback: () => void): void;
  /** Sends over a TCP-like connection. Messages arrive in order, but are lost if the connection breaks. */
  send(to: string, message: Message): void;
  /** Opens a log on this node's disk, creating it if necessary. */
  log<Entry>(name: string): DurableLog<Entry>;
}

/** Handles each message that a node receives. `from` is the sender's name. */
export type MessageHandler<Message> = (message: Message, from: string) => void;

/** An invariant that failed in a `Simulation`. */
export interface Violation {
  /** The invariant's name. */
  readonly invariant: string;
  /** Simulated milliseconds since the start. */
  readonly at: number;
  /** What was wrong. */
  readonly message: string;
}

/** Messages travel as JSON text, so that no two nodes can share an object. */
const MESSAGES: Service<string> = {
  name: "messages",
  typeOf: () => "message",
  sizeOf: (text) => text.length,
  digest: hashString,
};

/**
 * A deterministic simulation of nodes that exchange messages. The same seed and calls give the same events.
 *
 * @example
 * const simulation = new Simulation<string>("seed 1");
 * simulation.addNode("server", (node) => (message, from) => node.send(from, `${message}!`));
 * simulation.addNode("client", (node) => {
 *   node.send("server", "hello");
 *   return (reply) => replies.push(reply);
 * });
 * simulation.inject([{ kill: "server", at: "1s", for: "2s" }]);
 * const violation = simulation.run("10s");
 */
export class Simulation<Message = unknown> {
  readonly #world: World;
  readonly #injector: FaultInjector;
  readonly #invariants = new Map<string, () => string | boolean | undefined>();
  /** By the user's name. The world's names, `n1` and so on, are what the fault notation accepts. */
  readonly #nodes = new Map<string, SimNode>();
  readonly #names = new Map<number, string>();
  /** Nodes that start at the next `run`, once all of their peers exist. */
  readonly #unstarted: SimNode[] = [];
  /** The names of the logs that any node has opened, and of those that `readLog` was given. */
  readonly #opened = new Set<string>();
  readonly #requested = new Set<string>();
  #isIdleAfterRun = false;
  #violation: Violation | null = null;

  constructor(seed: string | number) {
    const world = new World({ seed: String(seed) });
    this.#world = world;
    this.#injector = new FaultInjector(world, new Roles(world, new ClusterView(world.observers)));
  }

  /** Simulated milliseconds since the start. */
  get now(): number {
    return this.#world.now / MILLISECOND;
  }

  /** A digest of every event so far. Compare it between two runs to verify that they were identical. */
  get fingerprint(): string {
    return this.#world.fingerprint.toString();
  }

  /**
   * Adds a node. `start` runs at boot and after every restart, and returns the handler for messages. Keep
   * the process's state in its local variables, so that a crash erases it.
   */
  addNode(name: string, start: (node: NodeContext<Message>) => MessageHandler<Message>): void {
    if (!/^[a-z][a-z0-9-]*$/.test(name) || this.#nodes.has(name)) {
      throw new RangeError(
        `node "${name}": expected a unique name of lowercase letters, digits and hyphens that starts with a letter`,
      );
    }
    const factory = (context: ProcessContext) => {
      const onMessage = start(this.#contextOf(name, context));
      context.listen(MESSAGES, () => ({
        onMessage: ({ peerNode }, text) =>
          onMessage(JSON.parse(text), this.#names.get(peerNode) as string),
        onClose: () => {},
      }));
      return {};
    };
    const node = this.#world.addNode({ name: `n${this.#nodes.size + 1}`, group: "node", factory });
    this.#nodes.set(name, node);
    this.#names.set(node.id, name);
    this.#unstarted.push(node);
  }

  /** Adds a check that runs after every event. It fails by returning false or a message. */
  invariant(name: string, check: () => string | boolean | undefined): void {
    if (this.#invariants.has(name))
      throw new RangeError(`invariant "${name}": expected a unique name`);
    this.#invariants.set(name, check);
  }

  /**
   * Schedules faults in the notation of scenario files, with times that count from now. Targets and peers
   * are node names, separated by commas. A node restarts when its fault ends.
   *
   * @throws RangeError if a fault is malformed, names an unknown node or has a trigger.
   */
  inject(faults: readonly WrittenFault[]): void {
    this.#injector.schedule({ faults: faults.map((fault) => this.#read(fault)) }, this.#world.now);
  }

  /** Runs for a duration such as `"10s"`. Stops at the first violation and returns it, or returns null. */
  run(duration: string): Violation | null {
    const time = parseDuration(duration);
    if (time === null) throw new RangeError(`expected a duration such as 10s, not "${duration}"`);
    for (const node of this.#unstarted.splice(0)) this.#world.start(node);
    const isViolated = () => (this.#violation ??= this.#check()) !== null;
    this.#isIdleAfterRun = false;
    this.#world.runUntilCondition(isViolated, this.#world.now + time);
    this.#isIdleAfterRun = true;
    // A node may open a log late, so a name is only known to be wrong once the run is complete.
    if (this.#violation === null) for (const name of this.#requested) this.#checkLogName(name);
    return this.#violation;
  }

  /**
   * Reads a node's log from outside, for invariants. It also works while the node is down.
   *
   * @throws RangeError if no node has opened a log of this name. Within an invariant, `run` throws it at its end.
   */
  readLog<Entry>(node: string, name: string): Entry[] {
    const { disk } = this.#node(node);
    if (this.#isIdleAfterRun) this.#checkLogName(name);
    this.#requested.add(name);
    return disk.exists(name) ? entriesOf(disk.appendFile(name)) : [];
  }

  #checkLogName(name: string): void {
    if (this.#opened.has(name)) return;
    const hint = suggestion(name, [...this.#opened]);
    throw new RangeError(`readLog: no node has opened a log named "${name}".${hint}`);
  }

  #check(): Violation | null {
    for (const [invariant, check] of this.#invariants) {
      const result = check();
      if (result === true || result === undefined) continue;
      return {
        invariant,
        at: this.now,
        message: result === false ? "returned false" : String(result),
      };
    }
    return null;
  }

  #node(name: string): SimNode {
    const node = this.#nodes.get(name);
    if (node !== undefined) return node;
    throw new RangeError(`no node "${name}".${suggestion(name, [...this.#nodes.keys()])}`);
  }

  #read(written: WrittenFault): Fault {
    const entries = Object.entries(written).map(([field, value]) => {
      const isTarget =
        typeof value === "string" && (field === "peers" || Object.hasOwn(KINDS, field));
      return [
        field,
        isTarget
          ? value
              .split(",")
              .map((name) => this.#node(name.trim()).name)
              .join(", ")
          : value,
      ];
    });
    const read = readFault(Object.fromEntries(entries));
    const invalid = (problem: string) =>
      new RangeError(`fault ${JSON.stringify(written)}: ${problem}`);
    if ("problems" in read)
      throw invalid(
        read.problems.map(({ field, message }) => `${field} ${message}`.trim()).join("; "),
      );
    if (read.fault.when !== undefined) throw invalid("triggers need a Kafka cluster; use `at`");
    return read.fault;
  }

  #contextOf(name: string, context: ProcessContext): NodeContext<Message> {
    const connections = new Map<string, Connection<string>>();
    const connect = (to: string) => {
      const handler = { onMessage: () => {}, onClose: () => void connections.delete(to) };
      const connection = context.connect(this.#node(to).id, MESSAGES, handler);
      connections.set(to, connection);
      return connection;
    };
    return {
      name,
      now: () => context.now() / MILLISECOND,
      random: (min, max) => context.random.between(min, max),
      after: (delay, callback) => void context.after(Math.round(delay * MILLISECOND), callback),
      send: (to, message) => (connections.get(to) ?? connect(to)).send(JSON.stringify(message)),
      log: (name) => {
        this.#opened.add(name);
        return openLog(context, name);
      },
    };
  }
}

function openLog<Entry>(context: ProcessContext, name: string): DurableLog<Entry> {
  const file = context.disk.appendFile<string>(name);
  // Like a log with checksums, recovery drops a torn entry and everything after it.
  if (file.intactLength < file.length) file.truncate(file.intactLength);
  return {
    read: () => entriesOf(file),
    append(entry) {
      const text = JSON.stringify(entry);
      file.append(text, text.length);
    },
    sync: (done) => context.sync(file, done),
  };
}

function entriesOf<Entry>(file: AppendFile<string>): Entry[] {
  return Array.from({ length: file.intactLength }, (_, i) => JSON.parse(file.get(i)) as Entry);
}
