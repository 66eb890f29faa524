/**
 * The checks of eligible leader replicas (KIP-966).
 *
 * Nothing is committed while the ISR is below `min.insync.replicas`. A replica that leaves the ISR
 * then has all committed records, and may be elected unless it loses data.
 */
import type { Micros } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import {
  beginsTopic,
  type PartitionShadow,
  type PartitionState,
} from "../shadow/partition-shadow.ts";

export const ELIGIBLE = {
  guarantees: {
    EligibleReplicasApart: {
      description:
        "A replica that leaves an ISR below min.insync.replicas becomes an eligible leader replica. These are outside the ISR, and there are none while it is large enough.",
      source: "KIP-966, [ELR-3]",
      promisedWhen: "`eligible.leader.replicas.enable`",
      clauses: [],
    },
    EligibleReplicasComplete: {
      description: "Every eligible leader replica has all committed records.",
      source: "KIP-966, [ELR-2]",
      promisedWhen:
        "`eligible.leader.replicas.enable` is set, and disks lose data only in a failure",
      clauses: ["K-30"],
    },
    UncleanRestartsNotEligible: {
      description:
        "A broker that registers after an unclean shutdown is not an eligible leader replica.",
      source: "KIP-966, [ELR-6]",
      promisedWhen: "`eligible.leader.replicas.enable`",
      clauses: [],
    },
  },
  watch(context) {
    watchEligible(context);
    watchUncleanRestarts(context);
    watchDepartures(context);
  },
} satisfies Invariants;

/** The `incarnationId` in a broker's registration, such as `b1-2`. */
function incarnationName(broker: number, incarnation: number | undefined): string {
  return `b${broker}-${incarnation}`;
}

function watchUncleanRestarts({ kafka, facts, observers, check }: CheckContext): void {
  const rule = check("UncleanRestartsNotEligible");
  /** Whether each incarnation of a broker, by its name, started after a clean shutdown. */
  const isClean = new Map<string, boolean>();
  const incarnations = new Map<number, number>();
  observers.on("NodeStarted", ({ incarnation }, node) => {
    incarnations.set(node, incarnation);
  });
  observers.on("BrokerStarting", ({ broker, clean }, node) => {
    isClean.set(incarnationName(broker, incarnations.get(node)), clean);
  });
  kafka.view.quorum.onCommitted(({ records }, at) => {
    for (const record of records) {
      if (record.type !== "RegisterBroker" || isClean.get(record.incarnationId) !== false) continue;
      // The same incarnation may register again, and is not treated as restarted then.
      isClean.delete(record.incarnationId);
      if (facts.features.eligibleLeaderReplicas !== true) continue;
      const { brokerId: id } = record;
      rule.evaluated++;
      for (const partition of kafka.partitions) {
        if (partition.deleting || partition.state?.eligible?.includes(id) !== true) continue;
        const observed = `broker ${id} registered after an unclean shutdown, and is still eligible to lead ${partition.name}`;
        rule.fail(at, failure("unclean-shutdown", observed), { partition, brokers: [id] });
      }
    }
  });
}

/** Without an eligible replica, the controller may later elect one that lacks committed records. */
function watchDepartures({ kafka, facts, observers, check }: CheckContext): void {
  const rule = check("EligibleReplicasApart");
  let isEnabled = false;
  // The model writes no record for this feature.
  observers.onStep("ControllerConfigured", ({ config }) => {
    isEnabled = config["eligible.leader.replicas.enable"];
  });
  /** Brokers that may have lost data. One that has registered again is removed when it is unfenced. */
  const suspects = new Map<number, "started" | "registered" | "disk failed">();
  observers.on("BrokerStarting", ({ broker }) => void suspects.set(broker, "started"));
  observers.on("LogDirectoryFailed", ({ broker }) => {
    suspects.set(broker, "disk failed");
  });
  kafka.view.quorum.onCommitted(({ records }) => {
    for (const record of records) {
      if (record.type === "FeatureLevel" && record.name === "eligible.leader.replicas.version") {
        isEnabled = record.featureLevel > 0;
      } else if (record.type === "RegisterBroker" && suspects.get(record.brokerId) === "started") {
        suspects.set(record.brokerId, "registered");
      } else if (record.type === "BrokerRegistrationChange" && record.fenced === false) {
        if (suspects.get(record.brokerId) === "registered") suspects.delete(record.brokerId);
      }
    }
  });
  kafka.onStateWritten((partition, write) => {
    const { state, previous, at } = write;
    const { isr, leader, eligible = [] } = state;
    const topic = facts.topics.find(({ name }) => name === partition.topic);
    if (!isEnabled || topic === undefined || previous === null || beginsTopic(write)) return;
    const replicas = partition.assigned ?? [];
    const isUnclean = leader >= 0 && !previous.isr.includes(leader);
    // The controller caps min.insync.replicas at the replication factor of the topic's first partition.
    const first = kafka.partition(partition.topic, 0).assigned?.length ?? 0;
    const required = Math.min(
      topic.minInsyncReplicas,
      topic.replicationFactor,
      first,
      replicas.length,
    );
    if (isUnclean || isr.length >= required) return;
    for (const id of previous.isr) {
      if (isr.includes(id) || suspects.has(id) || !replicas.includes(id)) continue;
      if (rule.holds(eligible.includes(id))) continue;
      const observed = `broker ${id} left the ISR of ${partition.name}, which is now [${isr.join(", ")}], without becoming an eligible leader replica`;
      rule.fail(at, failure("not-eligible", observed), { partition, brokers: [id] });
    }
  });
}

function watchEligible(context: CheckContext): void {
  const { kafka, facts, observers } = context;
  const apart = context.check("EligibleReplicasApart");
  const complete = context.check("EligibleReplicasComplete");
  /**
   * Brokers that have restarted but not registered yet. The controller does not know what they
   * lost.
   */
  const unknown = new Set<number>();
  /** Previous incarnations. Their delayed registrations do not tell the controller of a restart. */
  const ended = new Set<string>();

  kafka.onStateWritten((partition, { state, at }) => {
    if ((state.eligible?.length ?? 0) === 0) return;
    checkLists(partition, state, at);
    checkLogs(partition, at);
  });
  observers.on("NodeStarted", ({ incarnation }, node) => {
    for (const [broker, of] of kafka.nodes) {
      if (of !== node) continue;
      unknown.add(broker);
      ended.add(incarnationName(broker, incarnation - 1));
    }
  });
  kafka.view.quorum.onCommitted(({ records }, at) => {
    for (const record of records) {
      if (record.type !== "RegisterBroker" || ended.has(record.incarnationId)) continue;
      if (!unknown.delete(record.brokerId)) continue;
      for (const partition of kafka.partitions) checkLogs(partition, at);
    }
  });
  observers.on("LogLoaded", ({ topic, partition }, _node, at) => {
    checkLogs(kafka.partition(topic, partition), at);
  });

  function checkLists(partition: PartitionShadow, state: PartitionState, at: Micros): void {
    const { isr, eligible = [] } = state;
    const topic = facts.topics.find(({ name }) => name === partition.topic);
    if (topic === undefined) return;
    apart.evaluated++;
    const least = topic.strictestMinIsr ?? topic.minInsyncReplicas;
    const both = eligible.filter((id) => isr.includes(id));
    if (both.length === 0 && isr.length < least) return;
    const lists = `eligible replicas [${eligible.join(", ")}] in addition to the ISR [${isr.join(", ")}]`;
    apart.fail(at, `${partition.name} has ${lists}, which is large enough`, {
      partition,
      brokers: eligible,
    });
  }

  function checkLogs(partition: PartitionShadow, at: Micros): void {
    const { state, committed } = partition;
    if (state === null || partition.deleting || !facts.features.hwGatedByMinIsr) return;
    for (const id of state.eligible ?? []) {
      if (unknown.has(id)) continue;
      if (complete.holds(partition.has(id, committed.end))) continue;
      // After a leader with a hole in its log, a replica can have more than the committed records.
      const { log } = partition.replica(id);
      if (committed.log.sharedBetween(partition.deletedBelow, committed.end, log)) continue;
      const offset = Math.min(partition.sharedEnd(committed.log, log), committed.end - 1);
      const observed = `broker ${id} is eligible to lead ${partition.name}, but lacks the committed record at offset ${offset}`;
      complete.fail(at, observed, { partition, brokers: [id], offset });
    }
  }
}
