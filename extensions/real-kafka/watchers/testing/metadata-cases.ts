/** Wrong decisions of a KRaft controller, and brokers that do not follow the right ones. See `wrong-data.ts`. */

import { pendingMetadata } from "../../../../src/cluster/liveness.ts";
import {
  fencing,
  noOp,
  partitionChange,
  partitionRecord,
  producerIds,
  topicConfig,
  unfencing,
} from "./encodings.ts";
import { batchOf } from "./scripted-cluster.ts";

export const METADATA_CASES = [
  {
    checks: ["LeaderFromIsr"],
    flaw: "a replica outside the ISR is elected",
    play(kafka, isWrong) {
      kafka.change({ isr: [1, 2] });
      kafka.change(isWrong ? { leader: 3, isr: [3] } : { leader: 2 });
    },
  },
  {
    checks: ["LeaderInIsr"],
    flaw: "the leader leaves the ISR",
    play(kafka, isWrong) {
      kafka.change({ isr: isWrong ? [2, 3] : [1, 2] });
    },
  },
  {
    checks: ["IsrWithinReplicas"],
    flaw: "an ISR has a member twice",
    play(kafka, isWrong) {
      kafka.change({ isr: isWrong ? [1, 2, 2] : [1, 2] });
    },
  },
  {
    checks: ["PartitionStateMonotonic"],
    flaw: "a record lowers a leader epoch",
    play(kafka, isWrong) {
      kafka.change({ leader: 1 });
      kafka.commit(partitionRecord("orders", isWrong ? 0 : 1, 2));
    },
  },
  {
    checks: ["IsrChangesAuthorized"],
    flaw: "a replica joins the ISR without a proposal",
    play(kafka, isWrong) {
      kafka.change({ isr: [1, 2] });
      if (!isWrong) kafka.leader.propose([1, 2, 3]);
      kafka.change({ isr: [1, 2, 3] });
    },
  },
  {
    checks: ["ChangesHaveCauses"],
    flaw: "a replica leaves the ISR without a proposal",
    play(kafka, isWrong) {
      if (!isWrong) kafka.leader.propose([1, 2]);
      kafka.change({ isr: [1, 2] });
    },
  },
  {
    checks: ["JoinsInPresentLife"],
    flaw: "a proposal outlives the follower's incarnation",
    play(kafka, isWrong) {
      kafka.change({ isr: [1, 2] });
      kafka.leader.propose([1, 2, 3]);
      kafka.wait(1);
      kafka.restart(kafka.follower.broker);
      kafka.join(kafka.follower.broker);
      if (!isWrong) kafka.leader.propose([1, 2, 3]);
      kafka.change({ isr: [1, 2, 3] });
    },
  },
  {
    checks: ["FencedBrokersLeadNothing"],
    flaw: "a fenced broker stays the leader",
    play(kafka, isWrong) {
      if (!isWrong) kafka.change({ leader: 2, isr: [2, 3] });
      kafka.commit(fencing(kafka.leader.broker));
    },
  },
  {
    checks: ["FencedLeadersReplaced"],
    flaw: "a partition with an active ISR gets no leader",
    play(kafka, isWrong) {
      kafka.change({ leader: isWrong ? -1 : 2, isr: [2, 3] });
    },
  },
  {
    checks: ["OnlyActiveBrokersChosen"],
    flaw: "a broker is unfenced before it has caught up",
    play(kafka, isWrong) {
      const { broker } = kafka.follower;
      kafka.restart(broker);
      kafka.register(broker);
      kafka.heartbeat(broker, isWrong ? 0 : broker.epoch);
      kafka.commit(unfencing(broker));
    },
  },
  {
    checks: ["BrokersComeAndGo"],
    flaw: "a broker that has caught up stays fenced",
    play(kafka, isWrong) {
      const { broker } = kafka.follower;
      kafka.restart(broker);
      kafka.register(broker);
      kafka.applyMetadata();
      kafka.wait(3_000);
      kafka.commit(isWrong ? noOp() : unfencing(broker));
    },
  },
  {
    checks: ["SilentBrokersFenced"],
    flaw: "a silent broker is not fenced",
    play(kafka, isWrong) {
      kafka.wait(3_000, () => {
        for (const broker of kafka.brokers.slice(0, isWrong ? 2 : 3)) kafka.heartbeat(broker);
      });
    },
  },
  {
    checks: ["BrokerEpochsRise"],
    flaw: "a new incarnation gets the old broker epoch",
    play(kafka, isWrong) {
      const { broker } = kafka.follower;
      kafka.restart(broker);
      kafka.register(broker, isWrong ? { epoch: broker.epoch } : {});
    },
  },
  {
    checks: ["ControllersAnswerCommitted"],
    flaw: "a broker uses a broker epoch that is not committed",
    play(kafka, isWrong) {
      const { broker } = kafka.follower;
      if (isWrong) broker.epoch = kafka.active.log.end;
      kafka.heartbeat(broker);
    },
  },
  {
    checks: ["ControllersAnswerCommitted"],
    flaw: "a leader learns of an ISR that is not committed",
    play(kafka, isWrong) {
      if (!isWrong) kafka.change({ isr: [1, 2] }, []);
      kafka.leader.set({ isr: [1, 2], partitionEpoch: 1 });
    },
  },
  {
    checks: ["ProducerIdsUnique"],
    flaw: "two brokers get overlapping producer IDs",
    play(kafka, isWrong) {
      kafka.leader.broker.watcher.heard(producerIds(0), { node: 0 });
      kafka.follower.broker.watcher.heard(producerIds(isWrong ? 500 : 1000), { node: 0 });
    },
  },
  {
    checks: ["EligibleReplicasApart"],
    flaw: "a replica that leaves a small ISR is not eligible",
    play(kafka, isWrong) {
      kafka.change({ isr: [1], eligible: isWrong ? [2] : [2, 3] });
    },
  },
  {
    checks: ["EligibleReplicasComplete"],
    flaw: "an eligible replica lacks a committed record",
    play(kafka, isWrong) {
      kafka.change({ isr: [1, 2] });
      kafka.write(batchOf("a"), kafka.replicas.slice(0, 2));
      kafka.change({ isr: [1], eligible: isWrong ? [2, 3] : [2] });
    },
  },
  {
    checks: ["UncleanRestartsNotEligible"],
    flaw: "a broker stays eligible after a crash",
    play(kafka, isWrong) {
      kafka.change({ isr: [1], eligible: [2, 3] });
      kafka.restart(kafka.follower.broker);
      kafka.register(kafka.follower.broker, {
        changes: isWrong ? [] : [partitionChange({ eligible: [2] })],
      });
    },
  },
  {
    checks: ["ReassignmentInSync"],
    flaw: "a reassignment completes while a target replica is out of sync",
    play(kafka, isWrong) {
      const replicas = isWrong ? [1, 2, 4] : [1, 2];
      kafka.change({ replicas, isr: [1, 2], leader: 1 });
    },
  },
  {
    checks: ["RemovedReplicasGo", "ReplicasAsAssigned"],
    flaw: "a broker keeps a replica that was reassigned",
    play(kafka, isWrong) {
      kafka.change({ replicas: [1, 2], isr: [1, 2], leader: 1 }, kafka.replicas.slice(0, 2));
      if (!isWrong) kafka.follower.delete();
      kafka.wait(20_000);
    },
  },
  {
    checks: ["OperationsTakeEffect"],
    flaw: "a created topic is not in the metadata log",
    play(kafka, isWrong) {
      const operation = { kind: "create-topic", topic: "new", partitions: 1, replicationFactor: 3 };
      const step = { kind: "OperationAttempted", operation, description: "create new" };
      kafka.world.observeStep({ ...step, outcome: null }, -1);
      kafka.createTopic(isWrong ? "other" : "new");
      kafka.world.observeStep({ ...step, outcome: "NONE" }, -1);
    },
  },
  {
    checks: ["BrokersApplyCommitted"],
    flaw: "a broker applies uncommitted metadata",
    play(kafka, isWrong) {
      const { end } = kafka.active.log;
      if (!isWrong) kafka.commit(noOp());
      kafka.follower.broker.turn(`applied ${end} 1`);
    },
  },
  {
    checks: ["BrokersApplyCommitted"],
    flaw: "a broker applies another epoch's metadata before it registers",
    play(kafka, isWrong) {
      kafka.restart(kafka.follower.broker);
      kafka.follower.broker.turn(`applied 1 ${isWrong ? 2 : 1}`);
    },
  },
  {
    checks: ["BrokersApplyCommitted"],
    flaw: "a running broker goes back to before its registration",
    play(kafka, isWrong) {
      if (!isWrong) kafka.restart(kafka.follower.broker);
      kafka.follower.broker.turn("applied 1 1");
    },
  },
  {
    checks: ["BrokersTakeTheirRoles"],
    flaw: "a restarted broker ignores a replica",
    play(kafka, isWrong) {
      kafka.restart(kafka.follower.broker);
      kafka.join(kafka.follower.broker);
      if (!isWrong) kafka.follower.set();
      kafka.applyMetadata();
      kafka.wait(1_500);
      kafka.commit(noOp());
    },
  },
  {
    checks: ["NodesMatchMetadata"],
    flaw: "a broker ignores a topic's setting",
    play(kafka, isWrong) {
      kafka.commit(topicConfig("orders", "min.insync.replicas", "3"));
      for (const replica of kafka.replicas.slice(0, isWrong ? 2 : 3))
        replica.configure({ minIsr: 3 });
      kafka.applyMetadata();
      kafka.applyMetadata();
    },
  },
  {
    checks: ["BackgroundWorkDone"],
    flaw: "a broker does not load committed metadata",
    scenario: { cluster: { controllers: 1 } },
    play(kafka, isWrong) {
      const { end } = kafka.active.log;
      kafka.follower.broker.turn(`loader ${isWrong ? 1 : end} ${end} 0 0`);
      kafka.wait(1_500);
    },
  },
  {
    checks: ["Convergence"],
    flaw: "a replica does not return to the ISR",
    play(kafka, isWrong) {
      kafka.change({ isr: [1, 2] });
      if (!isWrong) kafka.change({ isr: [1, 2, 3] });
      kafka.applyMetadata();
      // A trial reports this when it has waited long enough.
      const pending = pendingMetadata(kafka.world.nodes, kafka.cluster.view);
      if (pending !== null) kafka.findings.push({ check: "Convergence", observed: pending.reason });
    },
  },
];
