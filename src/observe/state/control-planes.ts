/**
 * During a migration, both ZooKeeper and the KRaft quorum commit metadata. This keeps what each of
 * them has, and passes on only the changes of the one in charge.
 */
import type { TopicOverrides } from "../../model/kafka/config.ts";
import type {
  Leadership,
  ReplicaAssignment,
  TopicNode,
} from "../../model/kafka/zookeeper/znodes.ts";
import type { Micros } from "../../sim/index.ts";
import type { Metadata } from "./metadata.ts";

/** One of the two control planes. */
export type Plane = "zookeeper" | "kraft";

/** The values of Kafka's ZkMigrationStateRecord. */
export const MigrationState = { NONE: 0, DUAL_WRITE: 1, PREPARING: 2, FINALIZED: 3 } as const;

/** What one control plane has committed. A null entry was deleted. */
export class PlaneMetadata {
  readonly topics = new Map<
    string,
    (TopicNode & { readonly partitions: ReplicaAssignment[] }) | null
  >();
  /** By partition name. */
  readonly states = new Map<string, Leadership | null>();
  /** By resource, such as `topic orders`. */
  readonly settings = new Map<string, TopicOverrides | null>();
  readonly deletions = new Set<string>();
  /** Whether each broker is live. */
  readonly brokers = new Map<number, boolean>();
  controller: number | null = null;
  epoch: number | null = null;
}

/** Tracks which control plane is in charge. */
export class ControlPlanes {
  /** At first, this is the plane that commits first. Null before that. */
  inCharge: Plane | null = null;
  /** The value of the quorum's last ZkMigrationStateRecord. */
  migration: number = MigrationState.NONE;
  readonly zookeeper = new PlaneMetadata();
  readonly kraft = new PlaneMetadata();
  readonly #view: Metadata;
  readonly #handovers: ((to: Plane, at: Micros) => void)[] = [];

  constructor(view: Metadata) {
    this.#view = view;
  }

  /** True while brokers in ZooKeeper mode depend on a KRaft controller, from its claim of /controller on. */
  get isHybrid(): boolean {
    const { controller, brokers } = this.zookeeper;
    const hasClaimed =
      this.inCharge === "zookeeper" && controller !== null && !brokers.has(controller);
    const isDualWrite = this.inCharge === "kraft" && this.migration === MigrationState.DUAL_WRITE;
    return (hasClaimed || isDualWrite) && [...brokers.values()].includes(true);
  }

  onHandover(listener: (to: Plane, at: Micros) => void): void {
    this.#handovers.push(listener);
  }

  /** Where a plane's reader reports its commits. */
  input(plane: Plane): Metadata {
    const own = this[plane];
    const view = (): Metadata | null => ((this.inCharge ??= plane) === plane ? this.#view : null);
    return {
      topic(name, topic, commit) {
        own.topics.set(name, topic && { ...topic, partitions: [...topic.partitions] });
        view()?.topic(name, topic, commit);
      },
      assignment(topic, partition, assignment, commit) {
        const partitions = own.topics.get(topic)?.partitions;
        if (partitions !== undefined) partitions[partition] = assignment;
        view()?.assignment(topic, partition, assignment, commit);
      },
      state(topic, partition, state, commit) {
        own.states.set(`${topic}-${partition}`, state);
        view()?.state(topic, partition, state, commit);
      },
      settings(resource, overrides) {
        own.settings.set(`${resource.type} ${resource.name || "defaults"}`, overrides);
        view()?.settings(resource, overrides);
      },
      deletion: (topic, requested) => {
        own.deletions[requested ? "add" : "delete"](topic);
        // KRaft completes the deletions that were pending when it took over.
        (requested ? view() : this.#view)?.deletion(topic, requested);
      },
      broker(id, isLive, commit) {
        own.brokers.set(id, isLive);
        view()?.broker(id, isLive, commit);
      },
      controller: (id, commit) => {
        own.controller = id;
        view()?.controller(id, commit);
        // A migration has been reverted when a broker owns /controller again.
        if (plane === "zookeeper" && own.brokers.has(id ?? -1)) this.#handOver(plane, commit.at);
      },
      controllerEpoch(epoch, commit) {
        own.epoch = epoch;
        view()?.controllerEpoch(epoch, commit);
      },
    };
  }

  /** The quorum has committed a migration state. Dual write begins after the last copied record. */
  migrated(state: number, at: Micros): void {
    this.migration = state;
    if (state === MigrationState.DUAL_WRITE) this.#handOver("kraft", at);
  }

  /** Partitions stay as they are in the view, because both planes must agree on them now. */
  #handOver(to: Plane, at: Micros): void {
    if (this.inCharge === to) return;
    this.inCharge = to;
    const { brokers, epoch, controller } = this[to];
    const commit = { at, fenced: true, restored: false };
    for (const id of new Set([...this.zookeeper.brokers.keys(), ...this.kraft.brokers.keys()]))
      this.#view.broker(id, brokers.get(id) ?? false, commit);
    this.#view.controllerEpoch(epoch, commit);
    this.#view.controller(controller, commit);
    for (const listener of this.#handovers) listener(to, at);
  }
}
