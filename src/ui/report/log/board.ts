/**
 * The columns of the short log. Each cell shows one server's own view of its state.
 *
 * ZooKeeper servers and KRaft controllers: `?` looking for a leader, `\` following, `.` following
 * without a vote, `/3` leading epoch 3.
 *
 * Brokers: `~` not registered, `.` registered, `*` controller, followed by the number of partitions
 * led. On a line about one partition, `/` (leader) or `\` (follower) is followed by the log end
 * offset and the high watermark.
 *
 * Any server: `#` down, `X` powered off, `=` paused.
 */
import type { KafkaObservation } from "../../../model/kafka/observations.ts";
import type { ZooKeeperObservation } from "../../../model/zookeeper/observations.ts";
import { ClusterView, type ReplicaView } from "../../../observe/state/cluster-view.ts";
import { controllerId } from "../../../observe/state/roles.ts";
import {
  type NodeObservation,
  type Observation,
  Observers,
  type SimNode,
  type World,
} from "../../../sim/index.ts";

export type Known = KafkaObservation | ZooKeeperObservation | NodeObservation;

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

const DEAD: { readonly [status: string]: string } = { down: "#", "no power": "X", paused: "=" };

/** A ZooKeeper server or KRaft controller. A combined node appears under its controller name. */
export interface MetadataServer {
  readonly id: number;
  readonly name: string;
  readonly group: string;
}

export class Board {
  /** Both lists are sorted by ID. */
  readonly metadataServers: readonly MetadataServer[];
  readonly brokers: readonly SimNode[];
  /** Lags behind the trial's view, because describing a transition needs the state before it. */
  readonly view: ClusterView;
  readonly #observers = new Observers();

  constructor(world: World) {
    const metadataServers = [...world.nodesOf("zookeeper"), ...world.nodesOf("controller")];
    this.metadataServers = metadataServers.map(({ id, name, group, also }) => ({
      id,
      name,
      group,
      ...also,
    }));
    this.brokers = world.nodesOf("broker");
    this.view = new ClusterView(this.#observers);
  }

  update(observation: Observation, node: number, at: number): void {
    this.#observers.emit(observation, node, at);
  }

  /** Returns a broker's replica of a partition, or undefined if it has none yet. */
  replica(broker: SimNode, { topic, partition }: TopicPartition): ReplicaView | undefined {
    return this.view.partition(topic, partition).replicas[idOf(broker)];
  }

  metadataServerCell(node: MetadataServer): string {
    const dead = this.#deadMark(node);
    if (dead !== undefined) return dead;
    if (node.group === "controller") return this.#controllerCell(node);
    const { state, epoch } = this.view.ensemble.server(idOf(node));
    if (state === "LOOKING") return "?";
    return state === "LEADING" ? `/${epoch}` : "\\";
  }

  #controllerCell(node: MetadataServer): string {
    const { role, epoch, hasVote } = this.view.quorum.voter(controllerId(idOf(node)));
    if (role === "leader") return `/${epoch}`;
    if (role !== "follower") return "?";
    return hasVote ? "\\" : ".";
  }

  /** If `partition` is null, the cell shows how many partitions the broker leads. */
  brokerCell(node: SimNode, partition: TopicPartition | null): string {
    const mark = this.brokerMark(node);
    if (partition === null) return `${mark}${this.view.ledBy(idOf(node)) || ""}`;
    const replica = this.replica(node, partition);
    if (replica === undefined) return mark;
    const role = replica.role === "leader" ? "/" : replica.role === "follower" ? "\\" : " ";
    return `${mark}${role}${replica.logEndOffset}:${replica.highWatermark}`;
  }

  brokerMark(node: SimNode): string {
    const broker = this.view.brokers[idOf(node)];
    const alive = broker?.controllerEpoch != null ? "*" : broker?.registered ? "." : "~";
    return this.#deadMark(node) ?? alive;
  }

  #deadMark(node: MetadataServer): string | undefined {
    return DEAD[this.view.lives[node.id] ?? "down"];
  }
}

/** Returns the number in a name such as `b3` or `zk3`. */
function idOf({ name }: MetadataServer): number {
  return Number(/\d+$/.exec(name)?.[0]);
}
