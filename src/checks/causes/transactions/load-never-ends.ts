/** With ZooKeeper, a transaction coordinator reads a znode before it loads a partition, and never retries. */
import {
  defineCause,
  type Micros,
  recoveryTime,
  TRANSACTIONS_TOPIC,
  time,
  type Waiver,
} from "../cause.ts";

export const LOAD_NEVER_ENDS = defineCause({
  name: "load-never-ends",
  clause: "C-56",
  reason: "a transaction coordinator lost its ZooKeeper session while it loaded a partition",
  fact: "ZooKeeper has ended a session of a real broker's process, and that process has then failed to load a partition of `__transaction_state`",
  reach: "the transactional IDs of that partition, until the broker restarts",
  remedies: ["newer-release"],
  waives: ["EverybodyGoesOn"],
  bug: {
    summary:
      "If a broker's ZooKeeper session expires while it loads transactions, it responds with COORDINATOR_LOAD_IN_PROGRESS until it restarts.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "blocks a transactional ID",
    scenario: "docs/finds/load-never-ends.yaml",
    evidence: "real",
    command: "trial run load-never-ends --seed 1 --real --mode zookeeper",
    needs: { features: { kraft: false }, has: ["transactions"] },
    isOnlyReal: true,
  },
  watch({ observers, shadow, facts, waive }) {
    /** By broker. */
    const expiredAt = new Map<number, Micros>();
    const open: { readonly broker: number; readonly waiver: Waiver }[] = [];
    shadow.view.onRegistration((broker, isLive, at) => {
      if (!isLive) expiredAt.set(broker, at);
    });
    observers.onStep("CoordinatorLoadFailed", ({ broker, topic, partition: index }, _node, at) => {
      const since = expiredAt.get(broker);
      if (topic !== TRANSACTIONS_TOPIC || since === undefined) return;
      const partition = shadow.partition(topic, index);
      const because = `the session of broker ${broker} ended at ${time(since)}, and its load of ${partition.name} failed at ${time(at)}`;
      open.push({ broker, waiver: waive({ at, because, partition }) });
    });
    observers.on("BrokerStarting", ({ broker }, _node, at) => {
      expiredAt.delete(broker);
      for (const one of open) if (one.broker === broker) one.waiver.close(at + recoveryTime(facts));
    });
  },
});
