/** The control plane of a real cluster: ZooKeeper with a controller broker, or KRaft controllers. */
import type { Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import type { Settings } from "../../real-kafka/nodes/broker-settings.ts";
import { ZOOKEEPER_DATA } from "../../real-kafka/nodes/zookeeper-server.ts";

/** The data folder of every server and broker, relative to its disk. */
export const DATA = ZOOKEEPER_DATA;

/** The operations that a control plane needs from its cluster. */
export interface Processes {
  readonly brokerNames: readonly string[];
  start(node: string): void;
  pass(ms: number): void;
  /** Queries a server's process. Returns null if it does not respond. */
  query(node: string, op: string, call?: object): unknown;
  /** Calls an operation in the client process. */
  client(op: string, call: object): unknown;
  until(what: string, test: () => boolean, limitMs: number): void;
}

export interface ControlPlane {
  /**
   * The server nodes, in the order in which a story numbers them. With KRaft, the first is the
   * initial leader.
   */
  readonly servers: readonly string[];
  /** A node's main class and arguments. `settings` is the path of a properties file. */
  program(node: string, settings: string): readonly string[];
  /** The settings of a server. Its disk may be empty. */
  server(node: string, disk: string): Settings;
  /** The settings that give a broker its id and the addresses of the servers. */
  broker(node: string): Settings;
  /** Starts all servers and brokers, and returns when there is a controller. */
  boot(processes: Processes): void;
  controller(processes: Processes): string | null;
  /** Every committed state of a partition, oldest first. */
  states(processes: Processes, topic: string, partition: number): Leadership[];
  /** True if the broker is registered and not fenced. */
  isRegistered(processes: Processes, broker: string): boolean;
}

export const START_LIMIT_MS = 30_000;

/** Starts the brokers one at a time, as the model does, and returns when all of them are serving. */
export function startBrokers(processes: Processes): void {
  for (const node of processes.brokerNames) {
    processes.start(node);
    const serves = () => processes.query(node, "ready") === true;
    processes.until(`${node} to start`, serves, START_LIMIT_MS);
  }
}

export function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}${i + 1}`);
}
