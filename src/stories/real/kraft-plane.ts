/** The KRaft control plane. Each controller is a separate process. */
import type { Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import { controllerId } from "../../observe/state/roles.ts";
import {
  CONTROLLER_PORT,
  FEW_THREADS,
  headStartMs,
  type Settings,
} from "../../real-kafka/nodes/broker-settings.ts";
import {
  type ControlPlane,
  DATA,
  names,
  type Processes,
  START_LIMIT_MS,
  startBrokers,
} from "./control-plane.ts";

export class KRaftPlane implements ControlPlane {
  servers: readonly string[];
  readonly #settings: Settings;
  readonly #features: readonly string[];

  /** `settings` apply to all nodes. `features` are set when the disks are formatted. */
  constructor(controllers: number, settings: Settings, features: readonly string[]) {
    this.servers = names("ctl", controllers);
    this.#settings = settings;
    this.#features = features;
  }

  program(_node: string, settings: string): readonly string[] {
    return ["Server", settings, ...this.#features];
  }

  server(node: string): Settings {
    return {
      ...FEW_THREADS,
      ...this.#common(node),
      "process.roles": "controller",
      listeners: `CONTROLLER://${node}:${CONTROLLER_PORT}`,
      ...this.#settings,
      "log.dirs": DATA,
    };
  }

  broker(node: string): Settings {
    return { ...this.#common(node), "process.roles": "broker" };
  }

  #common(node: string): Settings {
    const voters = this.servers.map((one) => `${idOf(one)}@${one}:${CONTROLLER_PORT}`);
    return {
      "node.id": String(idOf(node)),
      "controller.listener.names": "CONTROLLER",
      "controller.quorum.voters": voters.join(","),
    };
  }

  /** The controller that wins the first election moves to the front of `servers`. */
  boot(processes: Processes): void {
    processes.start(this.servers[0] as string);
    processes.pass(headStartMs(this.servers.length, this.#settings));
    for (const node of this.servers) processes.start(node);
    const isThere = () => this.controller(processes) !== null;
    processes.until("an active controller", isThere, START_LIMIT_MS);
    const first = this.controller(processes) as string;
    this.servers = [first, ...this.servers.filter((node) => node !== first)];
    startBrokers(processes);
  }

  /** The controller that reports itself as active. */
  controller(processes: Processes): string | null {
    const active = this.servers.map((node) => processes.query(node, "active"));
    return this.servers[active.indexOf(true)] ?? null;
  }

  states(processes: Processes, topic: string, partition: number): Leadership[] {
    return processes.client("states", { topic, partition }) as Leadership[];
  }

  isRegistered(processes: Processes, broker: string): boolean {
    return processes.client("registered", { broker: idOf(broker) }) as boolean;
  }
}

function idOf(node: string): number {
  return node.startsWith("ctl") ? controllerId(Number(node.slice(3))) : Number(node.slice(1));
}
