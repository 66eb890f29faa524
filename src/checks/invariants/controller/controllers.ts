/**
 * ControllerEpochMonotonic, ControllerFencing and BrokerEpochsMonotonic: newer controllers and
 * epochs fence older ones [I-3, I-16, I-5].
 *
 * A write counts as a controller's if it creates a `state` znode, raises the leader epoch, or is
 * conditional on /controller_epoch. A leader's direct ISR write in old versions does none of these
 * [ISR-10].
 */
import type {
  BecameFollower,
  BecameLeader,
  IsrCommitted,
} from "../../../model/kafka/observations.ts";
import { CONTROLLER_EPOCH, checkedVersion, eachZnodeWrite } from "../../../observe/state/znodes.ts";
import type { Micros } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS } from "../premises.ts";

export const CONTROLLERS = {
  guarantees: {
    ControllerEpochMonotonic: {
      description: "Each election of a controller raises the controller epoch by one.",
      source: "KAFKA-1096",
      promisedWhen: ALWAYS,
      clauses: ["C-25"],
    },
    ControllerFencing: {
      description: "A controller's write is accepted only until a newer controller is elected.",
      source: "KAFKA-6082",
      promisedWhen: ALWAYS,
      clauses: ["C-25"],
    },
  },
  watch: watchControllers,
} satisfies Invariants;

function watchControllers(context: CheckContext): void {
  const { kafka, observers } = context;
  const monotonic = context.check("ControllerEpochMonotonic");
  const fencing = context.check("ControllerFencing");
  /** As committed in ZooKeeper; null before the first write. */
  let epoch: number | null = null;
  let version = -1;
  /** The broker elected in each epoch. A broker may learn that it won only after it was deposed. */
  const electedIn = { zookeeper: new Map<number, number>(), kraft: new Map<number, number>() };

  observers.on("ControllerElected", (o, _node, at) => {
    monotonic.evaluated++;
    // During a migration, each control plane counts its own epochs.
    const electedBy = electedIn[kafka.view.quorum.voters.has(o.broker) ? "kraft" : "zookeeper"];
    const other = electedBy.get(o.controllerEpoch);
    if (other !== undefined) {
      const observed =
        `broker ${o.broker} became controller with epoch ${o.controllerEpoch}, ` +
        `in which broker ${other} had already been elected`;
      monotonic.fail(at, failure("elected-twice", observed), { brokers: [o.broker, other] });
    }
    electedBy.set(o.controllerEpoch, o.broker);
  });

  kafka.zooKeeper.onCommitted((txn, _zxid, at) => {
    const checked = checkedVersion(txn);
    if (checked !== null) {
      fencing.evaluated++;
      if (version >= 0 && checked !== version) {
        const observed =
          `a write that expects version ${checked} of ${CONTROLLER_EPOCH} was accepted; ` +
          `it has version ${version}`;
        fencing.fail(at, failure("stale-version", observed));
      }
    }
    eachZnodeWrite(txn, (write) => {
      if (write.path !== CONTROLLER_EPOCH || write.op === "delete") return;
      epochWritten(Number(write.data), write.version, at);
    });
  });

  kafka.zooKeeper.onForgotten(({ restored }) => {
    for (const { path, znode } of restored) {
      if (path !== CONTROLLER_EPOCH) continue;
      epoch = znode === null ? null : Number(znode.data);
      version = znode?.version ?? -1;
    }
  });

  kafka.onStateWritten((partition, { byController, state, at }) => {
    if (!byController || epoch === null || version < 0 || kafka.view.isKRaft) return;
    if (fencing.holds(state.controllerEpoch === epoch)) return;
    const observed =
      `the state of ${partition.name} was written by the controller of epoch ` +
      `${state.controllerEpoch}; the newest controller has epoch ${epoch}`;
    fencing.fail(at, failure("stale-controller", observed), { partition });
  });

  function epochWritten(value: number, newVersion: number, at: Micros): void {
    monotonic.evaluated++;
    // Before reverting a migration, an operator may raise the epoch by any amount.
    const isRaised = kafka.view.isKRaft && value > (epoch ?? 0);
    if (epoch !== null && value !== epoch + 1 && !isRaised) {
      monotonic.fail(at, `${CONTROLLER_EPOCH} went from ${epoch} to ${value}`);
    }
    epoch = value;
    version = newVersion;
  }
}

export const BROKER_EPOCHS = {
  guarantees: {
    BrokerEpochsMonotonic: {
      description:
        "A running broker never goes back to an older leader or partition epoch of a partition.",
      source: "KIP-380",
      promisedWhen: ALWAYS,
      clauses: [],
    },
  },
  watch: watchBrokerEpochs,
} satisfies Invariants;

/** Checks the epochs that each incarnation of a broker applies [I-5]. */
function watchBrokerEpochs(context: CheckContext): void {
  const { kafka, observers } = context;
  const check = context.check("BrokerEpochsMonotonic");
  interface Epochs {
    leaderEpoch: number;
    partitionEpoch: number;
  }
  /** By broker, then by partition name. */
  const epochs = new Map<number, Map<string, Epochs>>();

  observers.on("BrokerStarting", (o) => {
    epochs.delete(o.broker);
  });
  observers.on("ReplicaStopped", (o) => {
    epochs.get(o.broker)?.delete(kafka.partition(o.topic, o.partition).name);
  });
  observers.on("BecameLeader", (o, _node, at) => applied(o, at));
  observers.on("BecameFollower", (o, _node, at) => applied(o, at));
  observers.on("IsrCommitted", (o, _node, at) => applied(o, at));

  function applied(o: BecameLeader | BecameFollower | IsrCommitted, at: Micros): void {
    const partition = kafka.partition(o.topic, o.partition);
    const own = getOrCreate(epochs, o.broker, () => new Map());
    const before = own.get(partition.name);
    own.set(partition.name, { leaderEpoch: o.leaderEpoch, partitionEpoch: o.partitionEpoch });
    check.evaluated++;
    if (before === undefined) return;
    if (o.leaderEpoch >= before.leaderEpoch && o.partitionEpoch >= before.partitionEpoch) return;
    const observed =
      `broker ${o.broker} went from leader epoch ${before.leaderEpoch}, partition epoch ` +
      `${before.partitionEpoch} of ${partition.name} to ${o.leaderEpoch}, ${o.partitionEpoch}`;
    check.fail(at, observed, { partition, brokers: [o.broker] });
  }
}
