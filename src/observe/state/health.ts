/** Follows the figures that operators watch: the state of replication, the quorum and the controller. */
import type { Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import type { Micros, ObservationKind, ObservationOf, SimNode, World } from "../../sim/index.ts";
import { covered, type Span } from "../spans.ts";
import type { ClusterView, PartitionView } from "./cluster-view.ts";

/**
 * The health of a cluster from the start of the load until it has settled. Times are totals, and internal
 * topics count, as in Kafka's metrics. Without brokers, every figure except `noQuorum` is 0.
 */
export interface Health {
  /** The time in which `UnderReplicatedPartitions` was above 0. */
  readonly underReplicated: Micros;
  /** The time in which `UnderMinIsrPartitionCount` was above 0. */
  readonly underMinIsr: Micros;
  /** The time in which `OfflinePartitionsCount` was above 0. */
  readonly offline: Micros;
  /** The highest values of those three metrics. */
  readonly mostPartitions: { readonly [State in PartitionState]: number };
  /** The changes that removed a replica from an ISR, whether the leader or the controller made them. */
  readonly isrShrinks: number;
  /** The changes that added a replica to an ISR. */
  readonly isrExpands: number;
  /** The time in which ZooKeeper or the KRaft quorum had no leader that a majority followed. */
  readonly noQuorum: Micros;
  /** The time in which `ActiveControllerCount` was 0 on every running node that had not been deposed. */
  readonly noController: Micros;
}

type PartitionState = "underReplicated" | "underMinIsr" | "offline";

/** Counts the things that are in some state, over time. */
class Gauge {
  readonly #members = new Set<string>();
  readonly #changes: { readonly at: Micros; readonly value: number }[] = [];

  set(name: string, isMember: boolean, at: Micros): void {
    if (this.#members.has(name) === isMember) return;
    if (isMember) this.#members.add(name);
    else this.#members.delete(name);
    this.#changes.push({ at, value: this.#members.size });
  }

  /** Returns the parts of a span in which it was above 0. */
  within(span: Span): (Span & { readonly value: number })[] {
    return this.#changes.flatMap(({ at, value }, i) => {
      const from = Math.max(at, span.from);
      const to = Math.min(this.#changes[i + 1]?.at ?? Infinity, span.to);
      return value > 0 && from < to ? { from, to, value } : [];
    });
  }

  peakWithin(span: Span): number {
    return this.within(span).reduce((most, { value }) => Math.max(most, value), 0);
  }
}

/** What a server believes that it is to its quorum. A ZooKeeper follower's epoch is not observed. */
interface QuorumRole {
  readonly leads: boolean;
  readonly epoch?: number;
}

/** A running leader, and the running voters that follow it. */
interface Following {
  readonly leader: SimNode;
  readonly followers: readonly SimNode[];
  readonly voters: number;
}

export interface HealthSources {
  /** The names of the servers that vote in the control plane in charge. */
  votersAt(at: Micros): readonly string[];
  /** The `min.insync.replicas` that the leader of a partition applies. */
  minIsrOf(partition: PartitionView): number;
}

export class HealthWatch {
  readonly #world: World;
  readonly #view: ClusterView;
  readonly #sources: HealthSources;
  readonly #partitions = {
    underReplicated: new Gauge(),
    underMinIsr: new Gauge(),
    offline: new Gauge(),
  };
  /** The partitions that the control plane has lost. Nobody deleted them, so they are offline. */
  readonly #forgotten = new Set<PartitionView>();
  readonly #shrinks: Micros[] = [];
  readonly #expansions: Micros[] = [];
  readonly #noQuorum = new Gauge();
  readonly #noController = new Gauge();
  readonly #roles = new Map<SimNode, QuorumRole>();
  /** The ID of each node that believes that it is the controller. */
  readonly #controllers = new Map<SimNode, number>();
  readonly #paused = new Set<SimNode>();
  #followings: readonly Following[] = [];
  #changedAt: Micros = 0;
  #endedAt: Micros = Infinity;

  constructor(world: World, view: ClusterView, sources: HealthSources) {
    this.#world = world;
    this.#view = view;
    this.#sources = sources;
    view.onAssigned((partition, _before, { at, restored }) => {
      this.#forgotten[restored && partition.assignment === null ? "add" : "delete"](partition);
      this.#measure(partition, at);
    });
    view.onState((partition, before, { at, restored }) => {
      if (before !== null && !restored) this.#countIsrChange(partition, before, at);
      this.#measure(partition, at);
    });
    const measureAll = (): void => {
      for (const partition of [...view.topics.values()].flat()) this.#measure(partition, world.now);
    };
    view.settings.onChanged(measureAll);
    view.onRegistration((_broker, _isLive, at) => {
      if (view.liveBrokers.size <= 1) measureAll();
      this.#measureController(at);
    });
    this.#watchControlPlane();
  }

  /** Call it before the trial itself disturbs a cluster that has settled. */
  end(): void {
    this.#endedAt = Math.min(this.#endedAt, this.#world.now);
  }

  summary({ from, to }: Span): Health {
    const span = { from, to: Math.min(to, this.#endedAt) };
    const count = (times: readonly Micros[]): number =>
      times.filter((at) => at > span.from && at <= span.to).length;
    const { underReplicated, underMinIsr, offline } = this.#partitions;
    this.#measureQuorum();
    const hasBrokers = this.#world.nodesOf("broker").length > 0;
    return {
      underReplicated: covered(underReplicated.within(span)),
      underMinIsr: covered(underMinIsr.within(span)),
      offline: covered(offline.within(span)),
      mostPartitions: {
        underReplicated: underReplicated.peakWithin(span),
        underMinIsr: underMinIsr.peakWithin(span),
        offline: offline.peakWithin(span),
      },
      isrShrinks: count(this.#shrinks),
      isrExpands: count(this.#expansions),
      noQuorum: covered(this.#noQuorum.within(span)),
      noController: hasBrokers ? covered(this.#noController.within(span)) : 0,
    };
  }

  /** Only a leader reports too few replicas, and it does not count those that are being added. */
  #measure(partition: PartitionView, at: Micros): void {
    const { name, topic, state, assignment } = partition;
    const exists = state !== null && assignment !== null && !this.#view.deletions.has(topic);
    // With ZooKeeper, the last broker to go leaves no controller to remove it as the leader.
    const isLed = exists && state.leader >= 0 && this.#view.liveBrokers.size > 0;
    const { underReplicated, underMinIsr, offline } = this.#partitions;
    const replicas = exists ? assignment.replicas.length - assignment.addingReplicas.length : 0;
    underReplicated.set(name, isLed && state.isr.length < replicas, at);
    underMinIsr.set(name, isLed && state.isr.length < this.#sources.minIsrOf(partition), at);
    offline.set(name, (exists && !isLed) || this.#forgotten.has(partition), at);
  }

  /** A reassignment changes the ISR on purpose, so the replicas that it moves do not count. */
  #countIsrChange(
    { topic, state, assignment }: PartitionView,
    before: Leadership,
    at: Micros,
  ): void {
    if (state === null || assignment === null || this.#view.deletions.has(topic)) return;
    const { replicas, addingReplicas, removingReplicas } = assignment;
    const staying = replicas.filter(
      (id) => !addingReplicas.includes(id) && !removingReplicas.includes(id),
    );
    if (staying.some((id) => before.isr.includes(id) && !state.isr.includes(id)))
      this.#shrinks.push(at);
    if (staying.some((id) => !before.isr.includes(id) && state.isr.includes(id)))
      this.#expansions.push(at);
  }

  #watchControlPlane(): void {
    const world = this.#world;
    const on = <Kind extends ObservationKind>(
      kind: Kind,
      listener: (observation: ObservationOf<Kind>, node: number) => void,
    ): void =>
      world.observers.on(kind, (observation, node, at) => {
        this.#measureQuorum();
        listener(observation, node);
        this.#controlPlaneChanged(at);
      });
    for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"] as const) {
      on(kind, (_, id) => {
        for (const nodes of [this.#roles, this.#controllers, this.#paused])
          nodes.delete(world.node(id));
      });
    }
    on("NodePaused", (_, id) => void this.#paused.add(world.node(id)));
    on("NodeResumed", (_, id) => void this.#paused.delete(world.node(id)));
    on("ControllerElected", ({ broker }, id) => void this.#controllers.set(world.node(id), broker));
    on("ControllerResigned", (_, id) => void this.#controllers.delete(world.node(id)));
    on("ZkLeaderServing", (_, id) => void this.#roles.set(world.node(id), { leads: true }));
    on("ZkStateChanged", ({ state }, id) => {
      if (state === "FOLLOWING") this.#roles.set(world.node(id), { leads: false });
      else this.#roles.delete(world.node(id));
    });
    on("QuorumRoleChanged", ({ role, epoch }, id) => {
      if (role !== "leader" && role !== "follower") this.#roles.delete(world.node(id));
      else this.#roles.set(world.node(id), { leads: role === "leader", epoch });
    });
    for (const kind of ["QuorumVotersChanged", "FaultStarted", "FaultEnded"] as const)
      on(kind, () => {});
  }

  #controlPlaneChanged(at: Micros): void {
    const isRunning = (node: SimNode): boolean => !this.#paused.has(node);
    this.#measureController(at);
    const voters = this.#sources.votersAt(at);
    const roles = [...this.#roles].filter(
      ([node]) => isRunning(node) && voters.includes(node.name),
    );
    this.#changedAt = at;
    this.#followings = roles
      .filter(([, { leads }]) => leads)
      .map(([leader, { epoch }]) => ({
        leader,
        followers: roles.flatMap(([node, role]) =>
          !role.leads && role.epoch === epoch ? node : [],
        ),
        voters: voters.length,
      }));
  }

  /** A broker that has lost its ZooKeeper session controls nothing, although it may not know that yet. */
  #measureController(at: Micros): void {
    const isActive = ([node, id]: readonly [SimNode, number]): boolean =>
      !this.#paused.has(node) && (this.#view.isKRaft || this.#view.liveBrokers.has(id));
    this.#noController.set("", ![...this.#controllers].some(isActive), at);
  }

  /** A fault is observed just before it changes the links, so each span is measured when it ends. */
  #measureQuorum(): void {
    const { network } = this.#world;
    const hasQuorum = this.#followings.some(({ leader, followers, voters }) => {
      const connected = followers.filter(
        ({ id }) => network.link(leader.id, id).open && network.link(id, leader.id).open,
      );
      return 2 * (connected.length + 1) > voters;
    });
    this.#noQuorum.set("", !hasQuorum, this.#changedAt);
  }
}
