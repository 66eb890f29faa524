/** Step rules for the fences of the ZooKeeper-based control plane: znode versions, sessions and epochs. */
import { brokerIdOf, CONTROLLER_EPOCH, eachZnodeWrite } from "../../../observe/state/znodes.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { METADATA_KEPT, trackMetadata } from "./partition-states.ts";
import { evaluate, replicaOf, replicaRule, stepRule } from "./step-rule.ts";

export const CONTROL_FENCING_STEPS = {
  guarantees: {
    StateWritesConditional: stepRule(
      "Writes of partition state, the controller epoch and producer id blocks name a znode version, and a controller's writes check its epoch.",
      "[ZK-4], [ZK-31], [ZK-44], KAFKA-428, KAFKA-6082",
    ),
    ControlRequestsFenced: {
      ...stepRule(
        "A broker rejects a controller's request exactly when its controller epoch, broker epoch or leader epoch is stale.",
        "[CTL-36], KIP-380, KIP-570, KAFKA-9839",
      ),
      modelOnly: "controller epochs, broker epochs, and requests that delete no replica",
    },
    RegistrationOwnedBySession: stepRule(
      "A broker considers itself registered only with a znode that its current ZooKeeper session created.",
      "[ZK-10], [ZK-11], KAFKA-7165",
      METADATA_KEPT,
    ),
  },
  watch(context) {
    watchWrites(context);
    watchRequests(context);
    watchRegistrations(context);
  },
} satisfies Invariants;

function needsVersion(path: string): boolean {
  return (
    path === CONTROLLER_EPOCH || path === "/latest_producer_id_block" || path.endsWith("/state")
  );
}

function watchWrites({ observers, kafka, check }: CheckContext): void {
  const rule = check("StateWritesConditional");
  let isModel = false;
  observers.onStep("ZkRequestSent", ({ request }, _node, at) => {
    isModel = true;
    for (const op of request.op === "multi" ? request.ops : [request]) {
      if (op.op !== "setData" || !needsVersion(op.path)) continue;
      evaluate(
        rule,
        at,
        op.version < 0 ? `${op.path} was written without an expected version` : null,
      );
    }
  });
  kafka.onStateWritten((partition, { byController, fenced, at }) => {
    if (!isModel || !byController) return;
    const problem = `a controller wrote the state of ${partition.name} without checking ${CONTROLLER_EPOCH}`;
    evaluate(rule, at, fenced ? null : problem);
  });
}

function watchRequests({ observers, kafka, check }: CheckContext): void {
  const rule = check("ControlRequestsFenced");
  const partitionRule = replicaRule(kafka, rule);
  /** By node, for the current incarnation. */
  const known = new Map<number, { brokerEpoch: number; controllerEpoch: number }>();
  observers.on(
    "BrokerStarting",
    (_, node) => void known.set(node, { brokerEpoch: -1, controllerEpoch: -1 }),
  );
  observers.on("BrokerRegistered", ({ brokerEpoch }, node) => {
    const own = known.get(node);
    if (own !== undefined) own.brokerEpoch = brokerEpoch;
  });
  observers.onStep("ControlRequestFenced", (step, node, at) => {
    const own = known.get(node);
    if (own === undefined) return;
    const { broker, brokerEpoch, controllerEpoch, isAccepted } = step;
    const isStale =
      controllerEpoch < own.controllerEpoch || (brokerEpoch >= 0 && brokerEpoch < own.brokerEpoch);
    const problem =
      isAccepted === isStale
        ? `broker ${broker} ${isAccepted ? "accepted" : "rejected"} a request with controller epoch ${controllerEpoch} and broker epoch ${brokerEpoch}; it knows ${own.controllerEpoch} and ${own.brokerEpoch}`
        : null;
    evaluate(rule, at, problem);
    if (!isStale) own.controllerEpoch = controllerEpoch;
  });
  observers.onStep("StopReplicaFenced", (step, _node, at) => {
    const leaderEpoch = step.currentLeaderEpoch ?? replicaOf(kafka, step).leaderEpoch;
    // Negative epochs mean "any epoch" and "the topic is being deleted".
    const isStale = step.leaderEpoch >= 0 && step.leaderEpoch < leaderEpoch;
    const problem =
      step.isAccepted === isStale
        ? `${step.isAccepted ? "accepted" : "rejected"} StopReplica for leader epoch ${step.leaderEpoch} while in epoch ${leaderEpoch}`
        : null;
    partitionRule(step, at, problem);
  });
}

function watchRegistrations(context: CheckContext): void {
  const { observers, zooKeeper } = context;
  const rule = context.check("RegistrationOwnedBySession");
  const isKnown = trackMetadata(context, "RegistrationOwnedBySession");
  /** By node. */
  const sessions = new Map<number, number>();
  /** The owner of each registration, by its creation zxid, which is the broker epoch. */
  const owners = new Map<number, number>();
  observers.on("ZkClientState", ({ session }, node) => void sessions.set(node, session));
  zooKeeper.onCommitted((txn, zxid) =>
    eachZnodeWrite(txn, (write) => {
      if (write.op === "create" && brokerIdOf(write.path) !== null)
        owners.set(zxid, write.ephemeralOwner);
    }),
  );
  observers.on("BrokerRegistered", ({ broker, brokerEpoch }, node, at) => {
    const session = sessions.get(node);
    if (session === undefined || !isKnown()) return;
    const problem = `broker ${broker} took broker epoch ${brokerEpoch} from a registration that its session did not create`;
    evaluate(rule, at, owners.get(brokerEpoch) === session ? null : problem);
  });
}
