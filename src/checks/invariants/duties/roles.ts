/** RolesFollowController: a broker takes each role that it receives, whatever it reports about itself. */
import type { Micros } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";
import { METADATA_KEPT, trackMetadata } from "../steps/partition-states.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";
import { trackBrokers } from "./running-brokers.ts";

export const ROLE_DUTIES = {
  guarantees: {
    RolesFollowController: stepRule(
      "A broker that receives a newer leader epoch for one of its replicas leads or follows in it at once.",
      "[CTL-36], [CTL-37], [MET-5]",
      `${UNHINDERED}, its log directories are healthy, and ${METADATA_KEPT}`,
    ),
  },
  watch: (context) => void new Roles(context),
} satisfies Invariants;

interface Role {
  readonly partition: PartitionShadow;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
}

/** A partition's state in KRaft's committed log. `end` is the end of its batch. */
interface CommittedRole extends Role {
  readonly topicId: string | null;
  end: number;
}

interface Broker {
  readonly id: number;
  /** The roles that it has reported in this incarnation, and those that it still has to take. */
  readonly taken: Map<PartitionShadow, number>;
  readonly owed: Map<PartitionShadow, Role>;
  /** KRaft: how many of the committed roles it has received. */
  received: number;
  isRegistered: boolean;
}

class Roles {
  readonly #deadlines: Deadlines<PartitionShadow>;
  readonly #brokers: ReadonlyMap<number, Broker>;
  readonly #isMetadataKept: () => boolean;

  constructor(context: CheckContext) {
    const { observers, kafka } = context;
    this.#deadlines = new Deadlines(context, "RolesFollowController");
    this.#isMetadataKept = trackMetadata(context);
    this.#brokers = trackBrokers(context, this.#deadlines, ({ broker: id }) => ({
      id,
      taken: new Map(),
      owed: new Map(),
      received: 0,
      isRegistered: false,
    }));
    observers.onStep("RoleReceived", (step, node, at) => {
      // A broker does not follow a leader that it takes for dead [CTL-37].
      if (!step.isLeaderAlive && step.leader !== step.broker) return;
      this.#received(node, { ...step, partition: kafka.partition(step.topic, step.partition) }, at);
    });
    for (const kind of ["BecameLeader", "BecameFollower"] as const) {
      observers.on(kind, (o, node, at) => {
        const partition = kafka.partition(o.topic, o.partition);
        const broker = this.#brokers.get(node);
        broker?.taken.set(partition, o.leaderEpoch);
        const owed = broker?.owed.get(partition);
        const leader = o.kind === "BecameLeader" ? o.broker : o.leader;
        if (owed?.leaderEpoch === o.leaderEpoch && owed.leader === leader) {
          this.#deadlines.end(node, partition, at);
        }
      });
    }
    observers.on("StrayReplica", (o, node, at) => {
      this.#deadlines.end(node, kafka.partition(o.topic, o.partition), at);
    });
    observers.on("ReplicaStopped", (o, node) => {
      if (o.deleted) this.#brokers.get(node)?.taken.delete(kafka.partition(o.topic, o.partition));
    });
    this.#watchMetadata(context);
  }

  /** A KRaft broker has received each partition's last state below the offset that it applies. */
  #watchMetadata({ observers, kafka, facts }: CheckContext): void {
    const committed: CommittedRole[] = [];
    let stamped = 0;
    kafka.onStateWritten((partition, { state: { leader, leaderEpoch } }) => {
      if (facts.features.kraft !== true) return;
      const { assigned, view } = partition;
      const replicas = assigned ?? [];
      committed.push({ partition, leader, leaderEpoch, replicas, topicId: view.topicId, end: 0 });
    });
    kafka.view.quorum.onCommitted(({ baseOffset, records }) => {
      for (const role of committed.slice(stamped)) role.end = baseOffset + records.length;
      stamped = committed.length;
    });
    observers.on("BrokerRegistered", (_, node) => {
      const broker = this.#brokers.get(node);
      if (broker !== undefined) broker.isRegistered = true;
    });
    observers.on("MetadataApplied", ({ offset }, node, at) => {
      const broker = this.#brokers.get(node);
      if (broker === undefined) return;
      const latest = new Map<PartitionShadow, CommittedRole>();
      for (; broker.received < stamped; broker.received++) {
        const role = committed[broker.received] as CommittedRole;
        if (role.end > offset) break;
        latest.set(role.partition, role);
      }
      for (const [{ view }, role] of latest) {
        const isDeleted = view.state === null || view.topicId !== role.topicId;
        // The leadership of a previous incarnation waits for the registration [BRK-1].
        const waits = role.leader === broker.id && !broker.isRegistered;
        if (!isDeleted && !waits) this.#received(node, role, at);
      }
    });
  }

  #received(node: number, role: Role, since: Micros): void {
    const { partition, leader, leaderEpoch, replicas } = role;
    const broker = this.#brokers.get(node);
    if (broker === undefined || !replicas.includes(broker.id) || !this.#isMetadataKept()) return;
    if (leaderEpoch <= (broker.taken.get(partition) ?? -1)) return;
    broker.owed.set(partition, role);
    if (this.#deadlines.has(node, partition)) return;
    const name = leader === broker.id ? "leader" : "a follower";
    this.#deadlines.begin(node, partition, {
      since,
      within: 0,
      omission: () =>
        `broker ${broker.id} has not become ${name} of ${partition.name} in epoch ${leaderEpoch}, which it has known`,
      subject: { partition, brokers: [broker.id] },
    });
  }
}
