/**
 * The columns of the short log: what every server says of itself, in a cell each.
 *
 * ZooKeeper, and controllers of KRaft: `?` looking, `\` following, `.` the same without a vote, `/3` leading
 * epoch 3. Broker: `~` not
 * registered, `.` registered,
 * `*` controller, then the number of partitions it leads; in lines about one partition `/` leader or `\`
 * follower with its log end offset and high watermark. `#` down, `X` without power, `=` paused.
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

const DEAD: { readonly [life: string]: string } = { down: "#", "no power": "X", paused: "=" };

/** Who keeps the metadata, under the name that it has as that: a controller may be a broker, too. */
export interface Keeper {
  readonly id: number;
  readonly name: string;
  readonly group: string;
}

export class Board {
  /** ZooKeeper servers or controllers, then brokers, in the order of their ids. */
  readonly keepers: readonly Keeper[];
  readonly brokers: readonly SimNode[];
  /** Behind the trial's own: a transition is told by what was before it. */
  readonly view: ClusterView;
  readonly #observers = new Observers();

  constructor(world: World) {
    const keepers = [...world.nodesOf("zookeeper"), ...world.nodesOf("controller")];
    this.keepers = keepers.map(({ id, name, group, also }) => ({ id, name, group, ...also }));
    this.brokers = world.nodesOf("broker");
    this.view = new ClusterView(this.#observers);
  }

  update(observation: Observation, node: number, at: number): void {
    this.#observers.emit(observation, node, at);
  }

  /** What a broker has of a partition; undefined before it has anything. */
  replica(broker: SimNode, { topic, partition }: TopicPartition): ReplicaView | undefined {
    return this.view.partition(topic, partition).replicas[idOf(broker)];
  }

  keeperCell(node: Keeper): string {
    const dead = this.#deadMark(node);
    if (dead !== undefined) return dead;
    if (node.group === "controller") return this.#controllerCell(node);
    const { state, epoch } = this.view.ensemble.server(idOf(node));
    if (state === "LOOKING") return "?";
    return state === "LEADING" ? `/${epoch}` : "\\";
  }

  #controllerCell(node: Keeper): string {
    const { role, epoch, hasVote } = this.view.quorum.voter(controllerId(idOf(node)));
    if (role === "leader") return `/${epoch}`;
    if (role !== "follower") return "?";
    return hasVote ? "\\" : ".";
  }

  /** Without a partition: the number of partitions that the broker leads. */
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

  #deadMark(node: Keeper): string | undefined {
    return DEAD[this.view.lives[node.id] ?? "down"];
  }
}

/** Of `b3` and `zk3`. */
function idOf({ name }: Keeper): number {
  return Number(/\d+$/.exec(name)?.[0]);
}
