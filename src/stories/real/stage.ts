/** A real cluster with what a story has done to it so far. */
import type { Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import type { MemberEvent } from "../member-events.ts";
import { CLIENT, type Cluster, type View } from "./cluster.ts";
import type { Question } from "./helper.ts";
import { NotHere, partitionOf } from "./words.ts";

/** A raw request whose answer nobody has told yet. */
export interface Waiting {
  readonly what: string;
  readonly question: Question;
}

export class Stage {
  /** Replicas by topic, in order of their ids. */
  readonly topics = new Map<string, readonly string[]>();
  /** States that `show states` has told, by partition. */
  readonly reported = new Map<string, number>();
  readonly waiting: Waiting[] = [];
  /** How members of groups were started, to start them again. */
  readonly members = new Map<string, { readonly plan: object; readonly news: MemberEvent }>();
  readonly consumers = new Set<string>();
  readonly producers = new Map<
    string,
    { sent: string[]; reported: number; hasOneLimit: boolean }
  >();
  /** Undoes what cuts, clogs and rules broke; `whom`: whose links they are. */
  repairs: { readonly whom: string | null; readonly undo: () => void }[] = [];

  readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** Every committed state of a partition, by the order in which they were written. */
  states(partition: string): Leadership[] {
    const { topic, partition: number } = partitionOf(partition);
    return this.cluster.states(topic, number);
  }

  state(partition: string): Leadership | undefined {
    return this.states(partition).at(-1);
  }

  view(broker: string, partition: string): View | null {
    const { topic, partition: number } = partitionOf(partition);
    return this.cluster.view(broker, topic, number);
  }

  /** The elected leader of a partition. */
  leader(partition: string): string {
    const leader = this.state(partition)?.leader ?? -1;
    if (leader < 0) throw new Error(`${partition} has no leader`);
    return `b${leader}`;
  }

  /** Names, and the roles that stories use. */
  nodes(text: string): string[] {
    const { brokers, servers } = this.cluster;
    if (brokers.includes(text)) return [text];
    const server = servers[Number(/^(?:zk|ctl)(\d+)$/.exec(text)?.[1]) - 1];
    if (server !== undefined) return [server];
    if (text === "brokers") return [...brokers];
    if (text === "zookeeper" || text === "controllers") return [...servers];
    if (text === "controller" || text === "controller-leader")
      return [this.cluster.controller() ?? "nobody"];
    const leader = /^leader\((.+)\)$/.exec(text)?.[1];
    if (leader !== undefined) return [this.leader(partitionOf(leader).name)];
    if (this.members.has(text)) return [text];
    const group = /^coordinator\((.+)\)$/.exec(text)?.[1];
    if (group !== undefined) return [`b${groupOf(this.cluster, group).coordinator}`];
    const isClient = this.producers.has(text) || this.consumers.has(text);
    if (isClient) return [CLIENT];
    if (text === "clients") return [CLIENT, ...this.members.keys()];
    throw new NotHere(`${text} is nobody here`);
  }

  /** The broker that takes the requests of administrators: the controller, or in KRaft anybody. */
  administrator(): string {
    const controller = this.cluster.controller() ?? "";
    const { brokers } = this.cluster;
    if (brokers.includes(controller)) return controller;
    return brokers.find((broker) => this.cluster.condition(broker) === "up") ?? "nobody";
  }

  node(text: string): string {
    return this.nodes(text)[0] as string;
  }
}

/** As an administrator is told. */
export interface RealGroup {
  readonly state: string;
  readonly assignor: string;
  readonly coordinator: number;
  readonly members: readonly {
    readonly clientId: string;
    readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
  }[];
}

export function groupOf(cluster: Cluster, group: string): RealGroup {
  try {
    return cluster.client("group", { group }) as RealGroup;
  } catch (error) {
    // So Kafka 4 says "Dead" to its own clients (KIP-1043).
    if (!String(error).includes("GroupIdNotFoundException")) throw error;
    return { state: "Dead", assignor: "", coordinator: -1, members: [] };
  }
}

/** `leader/leader epoch/partition epoch [ISR]` */
export function formatState({ leader, leaderEpoch, partitionEpoch, isr }: Leadership): string {
  return `${leader}/${leaderEpoch}/${partitionEpoch} [${isr.join(",")}]`;
}
