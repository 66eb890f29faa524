/** What keeps the metadata of a real cluster: ZooKeeper and a broker, or the controllers of KRaft. */
import type { Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import type { Settings } from "../../real-kafka/broker-settings.ts";
import { ZOOKEEPER_DATA } from "../../real-kafka/zookeeper-server.ts";

/** Where each server and each broker has its files, on its disk. */
export const DATA = ZOOKEEPER_DATA;

/** What a control plane does with the processes of its cluster. */
export interface Processes {
  readonly brokerNames: readonly string[];
  start(node: string): void;
  pass(ms: number): void;
  /** An operation of a server's own process; null when it does not answer. */
  query(node: string, op: string, call?: object): unknown;
  /** An operation of the clients' process. */
  client(op: string, call: object): unknown;
  until(what: string, test: () => boolean, limitMs: number): void;
}

export interface ControlPlane {
  /** The first one, as a story counts them, is the controller of KRaft when all begins. */
  readonly servers: readonly string[];
  /** The class that runs a node, and its arguments; `settings` is a file. */
  program(node: string, settings: string): readonly string[];
  /** Of a server, whose disk may be empty. */
  server(node: string, disk: string): Settings;
  /** Of a broker: who it is, and where its servers are. */
  broker(node: string): Settings;
  /** Starts all servers and brokers, and ends when there is a controller. */
  boot(processes: Processes): void;
  controller(processes: Processes): string | null;
  /** Every state of a partition, by the order in which they were committed. */
  states(processes: Processes, topic: string, partition: number): Leadership[];
  /** Whether it may lead. */
  isRegistered(processes: Processes, broker: string): boolean;
}

export const START_LIMIT_MS = 30_000;

/** Starts the brokers one after the other, as the simulator does; done when all of them serve. */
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
