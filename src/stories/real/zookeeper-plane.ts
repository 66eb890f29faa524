/** The ZooKeeper control plane: the ensemble, and the broker that is the controller. */
import { decodePartitionState, type Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import type { Settings } from "../../real-kafka/nodes/broker-settings.ts";
import {
  connectString,
  writeServerId,
  ZOOKEEPER_MAIN,
  zooKeeperSettings,
} from "../../real-kafka/nodes/zookeeper-server.ts";
import {
  type ControlPlane,
  names,
  type Processes,
  START_LIMIT_MS,
  startBrokers,
} from "./control-plane.ts";

export interface Znode {
  readonly data: string;
  readonly version: number;
  readonly created: number;
}

export class ZooKeeperPlane implements ControlPlane {
  readonly servers: readonly string[];
  readonly #tickTime: number;

  /** `tickTime` is in milliseconds. */
  constructor(servers: number, tickTime: number) {
    this.servers = names("zk", servers);
    this.#tickTime = tickTime;
  }

  program(node: string, settings: string): readonly string[] {
    return this.servers.includes(node) ? [...ZOOKEEPER_MAIN, settings] : ["Broker", settings];
  }

  server(node: string, disk: string): Settings {
    writeServerId(disk, this.servers.indexOf(node) + 1);
    return zooKeeperSettings(this.servers, { tickTime: this.#tickTime });
  }

  broker(node: string): Settings {
    return {
      "broker.id": node.slice(1),
      "zookeeper.connect": connectString(this.servers),
    };
  }

  /** Broker 1 starts first, so that it becomes the controller. */
  boot(processes: Processes): void {
    for (const node of this.servers) processes.start(node);
    startBrokers(processes);
    const isThere = () => this.controller(processes) !== null;
    processes.until("a controller", isThere, START_LIMIT_MS);
  }

  controller(processes: Processes): string | null {
    const znode = znodeOf(processes, "/controller");
    return znode === null ? null : `b${(JSON.parse(znode.data) as { brokerid: number }).brokerid}`;
  }

  states(processes: Processes, topic: string, partition: number): Leadership[] {
    const path = `/brokers/topics/${topic}/partitions/${partition}/state`;
    const history = historyOf(processes, path);
    return history.map(({ data, version }) => decodePartitionState(data, version));
  }

  isRegistered(processes: Processes, broker: string): boolean {
    return znodeOf(processes, `/brokers/ids/${broker.slice(1)}`) !== null;
  }
}

type Asked = Pick<Processes, "client">;

export function znodeOf(asked: Asked, path: string): Znode | null {
  return asked.client("znode", { path }) as Znode | null;
}

/** Every state of a znode, including those from before it was deleted and recreated. */
export function historyOf(asked: Asked, path: string): readonly Znode[] {
  return asked.client("history", { path }) as readonly Znode[];
}
