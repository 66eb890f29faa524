/**
 * A primary-backup log with a real bug, tested with kafka-trial/sim.
 *
 * A client sends values to the primary, one at a time. The primary appends each value to its log and
 * forwards it to the backup. When the backup has synced it, the primary acknowledges it. The protocol's
 * guarantee is that an acknowledged value is on the backup's disk, so that the backup can take over.
 *
 * The bug: to save time, the primary forwards an entry before it has synced the entry itself. After a
 * power loss, its log is shorter than the backup's, and it uses an index a second time. The backup takes
 * the new entry for a retry and confirms it without storing it. Kafka had the same class of bug before
 * leader epochs (KIP-101).
 */
import { type MessageHandler, type NodeContext, Simulation } from "kafka-trial/sim";

type Message =
  | { readonly type: "write"; readonly value: string }
  | { readonly type: "written"; readonly value: string }
  | { readonly type: "replicate"; readonly index: number; readonly value: string }
  /** The backup has synced this many entries. */
  | { readonly type: "stored"; readonly count: number };

type Node = NodeContext<Message>;

const RETRY_MS = 200;

function every(node: Node, milliseconds: number, action: () => void): void {
  node.after(milliseconds, () => {
    action();
    every(node, milliseconds, action);
  });
}

function primary(node: Node, syncBeforeForwarding: boolean): MessageHandler<Message> {
  const log = node.log<string>("log");
  const entries = log.read();
  /** The number of entries that may be sent to the backup. */
  let forwardable = 0;
  /** The number of entries that the backup has confirmed. */
  let stored = 0;

  const forward = (): void => {
    const value = entries[stored];
    if (value !== undefined && stored < forwardable) {
      node.send("backup", { type: "replicate", index: stored, value });
    }
  };
  const release = (): void => {
    const count = entries.length;
    const allow = (): void => {
      forwardable = Math.max(forwardable, count);
      forward();
    };
    if (syncBeforeForwarding) log.sync(allow);
    else {
      log.sync(() => {});
      allow();
    }
  };
  release();
  every(node, RETRY_MS, forward);

  return (message) => {
    if (message.type === "write") {
      const index = entries.indexOf(message.value);
      if (index < 0) {
        entries.push(message.value);
        log.append(message.value);
        release();
      } else if (index < stored) node.send("client", { type: "written", value: message.value });
    } else if (message.type === "stored") {
      for (const value of entries.slice(stored, message.count))
        node.send("client", { type: "written", value });
      const isProgress = message.count !== stored;
      stored = Math.min(message.count, entries.length);
      if (isProgress) forward();
    }
  };
}

function backup(node: Node): MessageHandler<Message> {
  const log = node.log<string>("log");
  let length = log.read().length;
  return (message) => {
    if (message.type !== "replicate") return;
    // A lower index is a retry of an entry that is already stored.
    if (message.index === length) {
      log.append(message.value);
      length++;
    }
    const count = length;
    log.sync(() => node.send("primary", { type: "stored", count }));
  };
}

/** Writes a new value every 100 ms, and records the acknowledged ones. It does not retry. */
function client(node: Node, acknowledged: Set<string>): MessageHandler<Message> {
  let next = 0;
  every(node, 100, () => node.send("primary", { type: "write", value: `v${next++}` }));
  return (message) => {
    if (message.type === "written") acknowledged.add(message.value);
  };
}

export interface System {
  readonly simulation: Simulation<Message>;
  readonly acknowledged: ReadonlySet<string>;
}

/** `syncBeforeForwarding` fixes the bug. */
export function primaryBackup(seed: number, syncBeforeForwarding: boolean): System {
  const simulation = new Simulation<Message>(seed);
  const acknowledged = new Set<string>();
  simulation.addNode("primary", (node) => primary(node, syncBeforeForwarding));
  simulation.addNode("backup", backup);
  simulation.addNode("client", (node) => client(node, acknowledged));
  simulation.invariant("acknowledged values are on the backup", () => {
    const stored = new Set(simulation.readLog<string>("backup", "log"));
    const missing = [...acknowledged].find((value) => !stored.has(value));
    return missing === undefined || `${missing} was acknowledged, but the backup does not have it`;
  });
  return { simulation, acknowledged };
}
