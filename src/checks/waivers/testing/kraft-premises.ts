/** For each waiver about KRaft: the same situation with and without its premise. */

import { brokerConfig } from "../../../model/kafka/config.ts";
import type { MetadataRecord } from "../../../model/protocol/metadata-records.ts";
import type { ClusterFacts } from "../../invariants/facts.ts";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";
import {
  crash,
  emit,
  emitStep,
  KRaftStory,
  loss,
  type PremiseCases,
  stall,
  waiverOf,
} from "./premises.ts";

function cluster(features: Partial<ClusterFacts["features"]> = {}): KRaftStory {
  return new KRaftStory(
    new Stream({ features: { kraft: true, eligibleLeaderReplicas: true, ...features } }),
  );
}

/** Controllers 3002 and 3003 follow on nodes 31 and 32. */
function following(): Stream {
  const { stream } = cluster();
  const role = { role: "follower", epoch: 1, leader: 3001 };
  emit(stream, "QuorumRoleChanged", { ...role, controller: 3002 }, 31);
  return emit(stream, "QuorumRoleChanged", { ...role, controller: 3003 }, 32);
}

const lagOf = (stream: Stream, node: object): string | null =>
  waiverOf(stream, "NodesMatchMetadata", { topic: undefined, excusedAs: "Convergence", ...node });

const batchOf = (record: MetadataRecord, prefixHash = 7) => ({
  baseOffset: 0,
  epoch: 1,
  records: [record],
  prefixHash,
});

/** The only controller commits `record`, restarts without it, and leads again. */
function lostMetadata(record: MetadataRecord, losesPower: boolean, fault?: string): Stream {
  const stream = new Stream({ features: { kraft: true } }).wait();
  if (fault !== undefined) stream.fault(fault, "ctl1");
  const batches = [batchOf(record)];
  emit(stream, "MetadataAppended", { controller: 3001, batches, epoch: 1 });
  emit(stream, "MetadataCommitted", { controller: 3001, epoch: 1, highWatermark: 1, batches });
  emit(stream, losesPower ? "NodePoweredOff" : "NodeKilled", { losses: [] });
  emit(stream, "MetadataLoaded", { controller: 3001, logEndOffset: 0, prefixHash: 0 });
  return emit(stream, "QuorumRoleChanged", {
    controller: 3001,
    role: "leader",
    epoch: 2,
    leader: 3001,
  });
}

/** A setting changes while orders-0 has no leader, and the controller clears its eligible replicas. */
function clearedAfter(resourceName: string, name: string): string | null {
  const story = cluster().change({ leader: -1, isr: [], eligibleLeaderReplicas: [2] });
  const setting = { type: "Config", resourceName, name, value: "1" } as const;
  return stall(story.commit(setting, { type: "ClearElr", topicName: "orders" }).stream);
}

/** Broker 2 is eligible while the partition is reduced to `replicas`, and is elected after it grows again. */
function rebuilt(story: KRaftStory, replicas: number[]): string | null {
  story.change({ replicas, isr: [1], eligibleLeaderReplicas: [2] }).stream.delete(2);
  story
    .change({ replicas: [1, 2, 3] })
    .change({ leader: 2, isr: [2], eligibleLeaderReplicas: [1] });
  return loss(story.stream, 2, 0);
}

function forgottenProposal(story: KRaftStory, proposed: number[]): string | null {
  const state = { broker: 1, isr: [1, 2], leaderEpoch: 0, partitionEpoch: 1 };
  emit(story.change({ isr: [1, 2] }).stream, "IsrProposed", { ...state, proposed });
  return loss(emit(story.stream, "IsrCommitted", state), 3, 2);
}

const controllerFault = (story: KRaftStory, problem: string): Stream =>
  emit(story.stream, "ControllerFault", { broker: 3001, caller: 2, problem, reason: "any text" });
const STALE_INDEX = "eligible-in-deleted-topic";
const setBack = (): Stream =>
  emit(cluster().stream, "QuorumClockSetBack", { name: "ctl1", by: 60_000 }, 30);

/** Broker 1 restarts after it was replaced, and writes in its old epoch where the others have "b". */
function staleWriter(losesPower: boolean): Stream {
  const { stream } = cluster().change({ leader: 2, isr: [2, 3] });
  return crash(stream, 1, losesPower).restart(1, 1).lead(1, 0).write(1, "x").lead(2, 1, [2, 3]);
}

/** Broker 1 has applied metadata up to offset 9, and restarts with `offset`. */
function restartedAt(losesMetadata: boolean, offset: number): Stream {
  const { stream } = cluster();
  const node = stream.invariants.shadow.nodes.get(1);
  const losses = losesMetadata ? [{ path: "metadata/__cluster_metadata-0/log" }] : [];
  emit(stream, "MetadataApplied", { broker: 1, offset: 9 }, node);
  emit(stream, "NodePoweredOff", { losses }, node).restart(1, 2);
  return emit(stream, "MetadataApplied", { broker: 1, offset }, node);
}

function forgotEpochs(losesMetadata: boolean, offset: number): string | null {
  const step = { epoch: 0, from: 0, to: 1 };
  const stream = emitStep(restartedAt(losesMetadata, offset), "EpochsForgotten", step);
  return waiverOf(stream, "EpochCacheMatchesLog", { brokers: [1] });
}

/** A topic with retention.ms=1000 is recreated without it, and broker 1 then uses `retentionMs`. */
function inherited(retentionMs: number, hasSeenSettings: boolean): string | null {
  const story = cluster();
  const { stream } = story;
  const step = (kind: string, fields: object): void =>
    stream.observers.emitStep({ kind, broker: 1, ...fields } as never, 11, stream.at);
  step("PropertiesRead", { config: brokerConfig() });
  story.commit(
    { type: "Topic", name: "events", topicId: "first" },
    { type: "Config", resourceName: "events", name: "retention.ms", value: "1000" },
  );
  const { endOffset: offset } = stream.invariants.shadow.view.quorum;
  if (hasSeenSettings) emit(stream, "MetadataApplied", { broker: 1, offset, prefixHash: 0 });
  story.commit({ type: "RemoveTopic", topicId: "first" });
  story.commit({ type: "Topic", name: "events", topicId: "second" });
  step("TopicSettingsUsed", { topic: "events", config: { "retention.ms": retentionMs } });
  return waiverOf(stream, "NodesMatchMetadata", {
    topic: "events",
    brokers: [1],
    excusedAs: "wrong-settings",
  });
}

function skipsMetadata({ isCorrupt = true, hasFailed = true, restarts = false }): string | null {
  const { stream } = cluster();
  if (isCorrupt) emitStep(stream, "MetadataLogCorrupted");
  if (hasFailed) emitStep(stream, "MetadataLoadFailed");
  if (restarts) emit(stream, "NodeStarted", {}, 11);
  return stall(stream);
}

function servesCorruptMetadata({ node = 30, isStarting = true }): string | null {
  const story = cluster();
  for (const brokerId of isStarting ? [1, 2] : [1, 2, 3])
    story.commit({ type: "BrokerRegistrationChange", brokerId, brokerEpoch: 0, fenced: false });
  const { stream } = story;
  stream.observers.emitStep({ kind: "MetadataLogCorrupted" }, node, stream.at);
  return stall(stream);
}

function lacksVoters({ incarnation = 2, exits = true, recovers = false }): string | null {
  const { stream } = cluster();
  emit(stream, "NodeStarted", { incarnation }, 11);
  if (exits) emitStep(stream, "VotersMissing");
  if (recovers) emit(stream, "MetadataApplied", { broker: 1, offset: 0, prefixHash: 0 }, 11);
  return stall(stream);
}

function returnsWithDisk({ fault = "wipe-disk", last = 1, leader = -1 }): string | null {
  const story = cluster({ eligibleLeaderReplicas: false }).change({ leader: -1, isr: [last] });
  story.stream.wait().fault(fault, "b1");
  story.commit(
    { type: "BrokerRegistrationChange", brokerId: 1, brokerEpoch: 0, fenced: false },
    { type: "PartitionChange", topicId: "id", partitionId: 0, leader },
  );
  return stall(story.stream);
}

/** Broker 1 restarts with an uncommitted record at offset 2, and takes itself for the whole ISR. */
function leadsAlone(formerIsr: number[], offset: number): string | null {
  const story = cluster().change({ isr: formerIsr });
  const { stream } = story.change({ isr: [1, 2] });
  emitStep(stream.write(1, "c").kill(1).restart(1, 3), "LeadsUnregistered", { isr: [1] });
  return waiverOf(stream, "HighWatermarkBelowIsr", { offset, brokers: [2, 1] });
}

export const KRAFT_PREMISES: PremiseCases = {
  "new-disk-not-elected": {
    "the disk is new": (holds) => returnsWithDisk({ fault: holds ? "wipe-disk" : "slow-disk" }),
    "the partition waits for that broker": (holds) => returnsWithDisk({ last: holds ? 1 : 2 }),
    "the broker was not elected": (holds) => returnsWithDisk({ leader: holds ? -1 : 1 }),
  },
  "voters-forgotten": {
    "the broker has restarted": (holds) => lacksVoters({ incarnation: holds ? 2 : 1 }),
    "it lacks the voters": (exits) => lacksVoters({ exits }),
    "it has not fetched metadata since": (holds) => lacksVoters({ recovers: !holds }),
  },
  "quorum-lost-metadata": {
    "a power loss exposed the disk that ignored fsync": (premise) =>
      stall(lostMetadata({ type: "NoOp" }, premise, "lying-fsync")),
  },
  "sole-voter-unsynced": {
    "the only controller lost power": (premise) => stall(lostMetadata({ type: "NoOp" }, premise)),
    "the cluster cannot recover from what was lost": (premise) => {
      const topic = { type: "Topic", name: "orders", topicId: "id" } as const;
      const stream = lostMetadata(premise ? topic : { type: "NoOp" }, true);
      const batches = [batchOf({ type: "NoOp" }, 8)];
      return stall(
        emit(stream, "MetadataCommitted", {
          controller: 3001,
          epoch: 2,
          highWatermark: 1,
          batches,
        }),
      );
    },
  },
  "settings-of-deleted-topic": {
    "the broker uses the deleted topic's value": (premise) =>
      inherited(premise ? 1000 : 2000, false),
    "no image of the broker had the settings": (premise) => inherited(1000, !premise),
  },
  "unreadable-metadata": {
    "the disk corrupted the metadata log": (isCorrupt) => skipsMetadata({ isCorrupt }),
    "the controller leads": (holds) => servesCorruptMetadata({ node: holds ? 30 : 31 }),
    "a broker has to catch up": (isStarting) => servesCorruptMetadata({ isStarting }),
    "the broker failed to load it": (hasFailed) => skipsMetadata({ hasFailed }),
    "the broker has not restarted": (holds) => skipsMetadata({ restarts: !holds }),
  },
  "files-unreadable": {
    "the disk ignored fsync": (premise) => {
      const stream = cluster()
        .stream.fault(premise ? "lying-fsync" : "slow-disk", "b1")
        .powerOff(1);
      return stall(
        emit(stream, "QuorumNodeHalted", { name: "b1", reason: "", failedStarts: 6 }, 11),
      );
    },
    "the disk has not been replaced": (premise) => {
      const stream = cluster().stream.fault("lying-fsync", "b1").powerOff(1);
      emit(stream, "QuorumNodeHalted", { name: "b1", reason: "", failedStarts: 6 }, 11);
      return stall(stream.wait().fault("wipe-disk", premise ? "b2" : "b1"));
    },
  },
  "proposal-forgotten": {
    "the proposal expands the ISR": (premise) =>
      forgottenProposal(cluster(), premise ? [1, 2, 3] : [1]),
    "the release has the bug": (premise) =>
      forgottenProposal(cluster({ knownStateIsNoNews: !premise }), [1, 2, 3]),
  },
  "former-replica-eligible": {
    "the broker was removed from the partition": (premise) =>
      rebuilt(cluster(), premise ? [1] : [1, 2]),
    "the release has the bug": (premise) =>
      rebuilt(cluster({ onlyReplicasAreEligible: !premise }), [1]),
  },
  "removed-disk-eligible": {
    "a log directory was removed": (premise) => {
      const { stream } = cluster().change({ isr: [1], eligibleLeaderReplicas: [3] });
      emit(stream, "BrokerStarting", { broker: 3, directories: ["a", "b"] }, 13);
      emit(stream, "BrokerStarting", { broker: 3, directories: premise ? ["a"] : ["a", "b"] }, 13);
      return loss(stream.load(3, 0), 3, 0);
    },
  },
  "nobody-eligible": {
    "min.insync.replicas has changed": (premise) =>
      clearedAfter("orders", premise ? "min.insync.replicas" : "retention.ms"),
    "the change applies to this topic": (premise) =>
      clearedAfter(premise ? "" : "payments", "min.insync.replicas"),
    "no eligible broker is a replica": (premise) => {
      const replicas = premise ? [1] : [1, 2];
      return stall(
        cluster().change({ replicas, leader: -1, isr: [], eligibleLeaderReplicas: [2] }).stream,
      );
    },
  },
  "endless-rollback": {
    "a replica is both added and removed": (premise) => {
      const lists = {
        replicas: [1, 2, 3],
        addingReplicas: [3],
        removingReplicas: [premise ? 3 : 2],
      };
      return stall(cluster({ reassignmentAwaitsAdded: true }).change(lists).stream);
    },
    "the release has the bug": (premise) => {
      const lists = { replicas: [1, 2, 3], addingReplicas: [3], removingReplicas: [3] };
      return stall(cluster({ reassignmentAwaitsAdded: premise }).change(lists).stream);
    },
  },
  "broker-locked-out": {
    "the exception is a known one": (premise) =>
      stall(controllerFault(cluster(), premise ? STALE_INDEX : "other")),
    "the broker is still fenced": (premise) => {
      const story = cluster();
      controllerFault(story, STALE_INDEX);
      story.commit({
        type: "BrokerRegistrationChange",
        brokerId: premise ? 1 : 2,
        brokerEpoch: 1,
        fenced: false,
      });
      return stall(story.stream.wait(60));
    },
  },
  "former-leader-not-a-replica": {
    "the exception is a known one": (premise) =>
      stall(controllerFault(cluster(), premise ? "not-a-replica" : "other")),
  },
  "registration-taken-over": {
    "the registration is from a previous incarnation": (premise) => {
      const story = cluster();
      emit(story.stream, "NodeStarted", { incarnation: 2 }, 11).restart(1, 2);
      return stall(story.register(1, premise ? 1 : 2).stream);
    },
  },
  "stale-leadership": {
    "the broker lost power": (premise) => {
      const { stream } = cluster().change({ leader: 2, isr: [2, 3] });
      return waiverOf(crash(stream, 1, premise).restart(1, 1).lead(1, 0), "LogMatching", {
        offset: 1,
      });
    },
    "the broker whose cache moved the start of an epoch had lost records": (premise) => {
      const { stream } = cluster().change({ leader: 2, isr: [2, 3] });
      crash(stream, 1, premise).restart(1, 1).follow(1, 2, 1);
      emitStep(stream, "EpochStartMoved", { epoch: 0, from: 0, to: 1 });
      return waiverOf(stream, "HighWatermarkBelowIsr", { offset: 0, brokers: [1] });
    },
    "the broker that forgot epochs had lost metadata": (premise) => forgotEpochs(premise, 5),
    "the broker that leads alone was once the whole ISR": (premise) =>
      leadsAlone(premise ? [1] : [1, 3], 2),
    "the record that it commits alone was not committed": (premise) =>
      leadsAlone([1], premise ? 2 : 1),
    "it is still behind the metadata that it had": (premise) => forgotEpochs(true, premise ? 5 : 9),
    "a replica with different records has stopped fetching": (premise) => {
      const stream = staleWriter(true);
      return stall(
        premise ? emit(stream, "FollowerFailed", { broker: 1, reason: "append" }) : stream,
      );
    },
    "the high watermark is within the batch that it truncated": (premise) => {
      const stream = staleWriter(true).write(1, "y").follow(1, 2, 1).truncate(1, 1);
      return waiverOf(stream, "HighWatermarkInLog", { offset: premise ? 2 : 3, brokers: [1] });
    },
    "the coordinator that failed to load has such records": (premise) => {
      const stream = staleWriter(premise).lead(1, 2);
      const step = { kind: "CoordinatorLoadFailed", ...PLACE, broker: 1 };
      stream.observers.emitStep(step, 0, stream.at);
      return waiverOf(stream.wait(), "EverybodyGoesOn");
    },
  },
  "log-taken-for-stray": {
    "the broker had lost metadata": (premise) => loss(restartedAt(premise, 5).delete(1), 1, 0),
    "it is still behind the metadata that it had": (premise) =>
      loss(restartedAt(true, premise ? 5 : 9).delete(1), 1, 0),
    "that broker lacks the records": (premise) =>
      loss(restartedAt(true, 5).delete(1), premise ? 1 : 2, 0),
  },
  "voters-without-disks": {
    "a majority lost their disks": (premise) => {
      const { stream } = cluster();
      emit(stream, "QuorumVotersChanged", { controller: 3001, voters: [3001, 3002, 3003] });
      for (const controller of premise ? [3002, 3003] : [3003]) {
        emit(stream, "QuorumRoleChanged", {
          controller,
          role: "unattached",
          epoch: 0,
          leader: -1,
          isObserver: true,
        });
      }
      return stall(stream);
    },
  },
  "leader-removed-itself": {
    "the removed voter is the leader": (premise) => {
      const { stream } = cluster();
      emit(stream, "QuorumVotersChanged", { controller: 3001, voters: [3001, 3002] });
      const record = { type: "Voters", voters: [{ voterId: premise ? 3002 : 3001 }] };
      emit(stream, "MetadataAppended", {
        controller: 3001,
        epoch: 1,
        batches: [batchOf(record as never)],
      });
      return stall(
        emit(stream, "QuorumRoleChanged", {
          controller: 3001,
          role: "resigned",
          epoch: 1,
          leader: -1,
        }),
      );
    },
  },
  "quorum-clock-set-back": {
    "the clock has not caught up": (premise) => stall(setBack().wait(premise ? 30 : 70)),
    "the process has not restarted": (premise) =>
      stall(emit(setBack(), "NodeStarted", { incarnation: 2 }, premise ? 31 : 30).wait(30)),
    "that controller leads the quorum": (premise) => {
      const stream = emit(
        cluster().stream,
        "QuorumRoleChanged",
        { controller: 3002, role: "follower", epoch: 1, leader: 3001 },
        31,
      );
      return stall(
        emit(stream, "QuorumClockSetBack", { name: "ctl", by: 60_000 }, premise ? 30 : 31),
      );
    },
    "its successor was elected only recently": (premise) => {
      const next = { epoch: 2, leader: 3002 };
      const stream = emit(
        setBack(),
        "QuorumRoleChanged",
        { ...next, controller: 3002, role: "leader" },
        31,
      );
      emit(stream, "QuorumRoleChanged", { ...next, controller: 3001, role: "follower" }, 30);
      return stall(stream.wait(premise ? 5 : 30));
    },
    "the lagging controller is the one whose backoff is frozen": (premise) => {
      const stream = emit(following(), "QuorumClockSetBack", { name: "ctl", by: 60_000 }, 31);
      stream.observers.emitStep({ kind: "LeaderBackoffFrozen" } as never, 31, stream.at);
      return lagOf(stream, { controller: premise ? 3002 : 3003 });
    },
    "the lagging node is that broker, and not a controller": (premise) => {
      const stream = emit(following(), "QuorumClockSetBack", { name: "b3", by: 60_000 }, 13);
      return lagOf(stream, premise ? { brokers: [3] } : { controller: 3003 });
    },
    "that broker hosts the partition": (premise) => {
      const stream = emit(cluster().stream, "BrokerStarting", { broker: 4 }, 14);
      return stall(
        emit(stream, "QuorumClockSetBack", { name: "b", by: 60_000 }, premise ? 13 : 14),
      );
    },
  },
};
