/** Wrong leaders, followers and high watermarks. See `wrong-data.ts`. */

import { ErrorCode } from "../../../../src/protocol/errors.ts";
import { batchOf } from "./scripted-cluster.ts";

export const REPLICATION_CASES = [
  {
    checks: ["NoAcknowledgedWriteLost", "EnoughCopies", "WritesNeedLeaderAndIsr"],
    flaw: "a leader acknowledges a write that only it has",
    play(kafka, isWrong) {
      if (isWrong) kafka.leader.append(batchOf("a"));
      else kafka.write();
      kafka.leader.acknowledge();
    },
  },
  {
    checks: ["NoCommittedRecordLost", "OffsetImmutability", "LogMatching"],
    flaw: "a replica with another record is elected",
    play(kafka, isWrong) {
      kafka.leader.append(batchOf("a"));
      kafka.follower.append(batchOf(isWrong ? "b" : "a"));
      kafka.replicas[1].append(batchOf("a"));
      kafka.leader.set({ highWatermark: 1 });
      kafka.change({ leader: 3 });
    },
  },
  {
    checks: ["HighWatermarkBelowIsr", "HighWatermarkFromFetches"],
    flaw: "a leader commits without a member of its ISR",
    play(kafka, isWrong) {
      kafka.write(batchOf("a"), kafka.replicas.slice(0, isWrong ? 2 : 3));
    },
  },
  {
    checks: ["LogMatching"],
    flaw: "a follower skips a batch that no replica has compacted",
    play(kafka, isWrong) {
      for (const value of ["a", "b", "c"]) kafka.leader.append(batchOf(value));
      if (!isWrong) kafka.leader.log.rewrite(kafka.leader.log.batches.toSpliced(1, 1));
      kafka.follower.append(batchOf("a"));
      kafka.follower.append(batchOf("c"), { offset: 2 });
    },
  },
  {
    checks: ["EpochCache"],
    flaw: "a leader stamps another epoch",
    play(kafka, isWrong) {
      kafka.leader.append(batchOf("a"), { epoch: isWrong ? 1 : 0 });
    },
  },
  {
    checks: ["MonotonicHighWatermark"],
    flaw: "a leader lowers its high watermark",
    play(kafka, isWrong) {
      kafka.write();
      kafka.leader.set({ highWatermark: isWrong ? 0 : 1 });
    },
  },
  {
    checks: ["HighWatermarkInLog"],
    flaw: "a high watermark passes the log end",
    play(kafka, isWrong) {
      kafka.write();
      kafka.leader.set({ highWatermark: isWrong ? 2 : 1 });
    },
  },
  {
    checks: ["HighWatermarkInLog"],
    flaw: "a truncation leaves the high watermark where it was",
    play(kafka, isWrong) {
      kafka.write();
      kafka.follower.set({ highWatermark: 1 });
      kafka.follower.log.truncate(0);
      kafka.follower.set({ highWatermark: isWrong ? 1 : 0 });
    },
  },
  {
    checks: ["ReadBelowHighWatermark"],
    flaw: "a consumer gets an uncommitted record",
    play(kafka, isWrong) {
      kafka.write();
      if (isWrong) kafka.leader.append(batchOf("b"));
      kafka.leader.serve();
    },
  },
  {
    checks: ["FollowerHighWatermark", "FollowerObeysCurrentLeader"],
    flaw: "a follower's high watermark passes its leader's",
    play(kafka, isWrong) {
      kafka.write();
      for (const replica of kafka.replicas) replica.append(batchOf("b"));
      kafka.follower.fetchFrom(kafka.leader);
      kafka.follower.set({ highWatermark: isWrong ? 2 : 1 });
    },
  },
  {
    checks: ["FollowerReconcilesFirst"],
    flaw: "a follower sends no last fetched epoch to a new leader",
    play(kafka, isWrong) {
      kafka.write();
      kafka.change({ leader: 2 });
      kafka.follower.fetchFrom(kafka.replicas[1], { lastFetchedEpoch: isWrong ? -1 : 0 });
    },
  },
  {
    checks: ["TruncationAsInstructed"],
    flaw: "a follower truncates too much",
    play(kafka, isWrong) {
      kafka.write();
      kafka.follower.append(batchOf("b"));
      kafka.follower.fetchFrom(kafka.leader, {}, { divergingEpoch: { epoch: 0, endOffset: 1 } });
      kafka.follower.log.truncate(isWrong ? 0 : 1);
      kafka.follower.set();
    },
  },
  {
    checks: ["TruncationByLeader"],
    flaw: "a follower truncates for a broker that does not lead yet",
    play(kafka, isWrong) {
      kafka.follower.append(batchOf("a"));
      kafka.change({ leader: 2 }, isWrong ? [kafka.follower] : kafka.replicas);
      kafka.follower.log.truncate(0);
      kafka.follower.set();
    },
  },
  {
    checks: ["JoinsCaughtUp"],
    flaw: "a leader proposes a follower that is behind",
    play(kafka, isWrong) {
      kafka.change({ isr: [1, 2] });
      kafka.write(batchOf("a"), kafka.replicas.slice(0, isWrong ? 2 : 3));
      kafka.leader.propose([1, 2, 3]);
    },
  },
  {
    checks: ["SingleLeaderPerEpoch", "BrokersUseCommittedState"],
    flaw: "a follower makes itself the leader",
    play(kafka, isWrong) {
      kafka.follower.set({ leader: isWrong ? 3 : 1 });
    },
  },
  {
    checks: ["BrokersUseCommittedState"],
    flaw: "a leader shrinks its ISR without the controller",
    play(kafka, isWrong) {
      if (!isWrong) kafka.change({ isr: [1, 2] }, []);
      kafka.leader.set({ isr: [1, 2] });
    },
  },
  {
    checks: ["BrokerEpochsMonotonic"],
    flaw: "a follower returns to an older leader epoch",
    play(kafka, isWrong) {
      kafka.change({ leader: 1 });
      kafka.follower.set({ leaderEpoch: isWrong ? 0 : 1 });
    },
  },
  ...["has committed it", "waits for a follower that is catching up"].map((excuse) => ({
    checks: ["HighWatermarkFollowsIsr"],
    flaw: `a record stays uncommitted after an ISR shrink, unlike on a leader that ${excuse}`,
    play(kafka, isWrong) {
      const [leader, member, leaving] = kafka.replicas;
      for (const value of ["a", "b"]) {
        for (const replica of [leader, member]) replica.append(batchOf(value));
        member.fetchFrom(leader);
      }
      kafka.wait(2_500);
      const waits = !isWrong && excuse.startsWith("waits");
      if (waits) leaving.fetchFrom(leader);
      kafka.change({ isr: [1, 2] });
      if (!isWrong && !waits) leader.set({ highWatermark: 2 });
      kafka.wait(500);
    },
  })),
  {
    checks: ["WritesProceed", "LaggingFollowersLeave"],
    flaw: "a leader waits forever for its followers",
    play(kafka, isWrong) {
      if (isWrong) kafka.leader.append(batchOf("a"));
      else kafka.write();
      kafka.wait(15_000);
    },
  },
  {
    checks: ["WritesProceed"],
    flaw: "a dead leader is not replaced",
    play(kafka, isWrong) {
      kafka.world.kill(kafka.leader.broker.node);
      if (!isWrong) kafka.change({ leader: 2, isr: [2, 3] }, kafka.replicas.slice(1));
      kafka.wait(5_000);
    },
  },
  {
    checks: ["RequestsFencedByEpoch"],
    flaw: "a leader serves a fetch of an older epoch",
    play(kafka, isWrong) {
      kafka.write();
      kafka.change({ leader: 1 });
      kafka.leader.serve(isWrong ? 0 : 1);
    },
  },
  {
    checks: ["ServedOffsetsMatchLog"],
    flaw: "a leader lists an end offset that it has not committed",
    play(kafka, isWrong) {
      const topics = (fields) => [
        { name: "orders", partitions: [{ partitionIndex: 0, ...fields }] },
      ];
      kafka.leader.append(batchOf("a"));
      kafka.leader.broker.respond(
        "ListOffsets",
        { topics: topics({ timestamp: -1, currentLeaderEpoch: 0 }) },
        { topics: topics({ errorCode: 0, offset: isWrong ? 1 : 0 }) },
      );
    },
  },
  {
    checks: ["ProducersMoveOn"],
    flaw: "a follower keeps rejecting the same producer",
    play(kafka, isWrong) {
      kafka.wait(isWrong ? 20_000 : 1_000, () => {
        kafka.follower.acknowledge(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        kafka.client("RecordSent", { producer: "p1", value: "a", attempt: 2 });
      });
    },
  },
  {
    checks: ["OrderPerKey"],
    flaw: "a leader appends two records in reverse order",
    play(kafka, isWrong) {
      for (const value of ["a", "b"])
        kafka.client("RecordSent", { producer: "p1", value, attempt: 1 });
      for (const [offset, value] of (isWrong ? ["b", "a"] : ["a", "b"]).entries()) {
        kafka.write(batchOf(value));
        kafka.client("RecordAcknowledged", { producer: "p1", value, offset });
      }
    },
  },
  {
    checks: ["TruncationIsReal"],
    flaw: "a consumer is told of a truncation that no log has had",
    play(kafka, isWrong) {
      kafka.write();
      if (!isWrong) kafka.follower.log.truncate(0);
      kafka.change({ leader: 3 });
      kafka.client("TruncationDetected", {
        consumer: "c1",
        position: 1,
        divergentOffset: 0,
        offsetEpoch: 0,
      });
    },
  },
  {
    checks: ["ReadsFromReset"],
    flaw: "a consumer misses a record that the log has at its reset offset",
    play(kafka, isWrong) {
      kafka.write();
      kafka.write();
      kafka.client("ConsumerReset", { consumer: "final", from: -1, to: 0 });
      kafka.poll(isWrong ? [1] : [0, 1]);
    },
  },
  {
    checks: ["KafkaStaysUp"],
    flaw: "a broker has an uncaught exception",
    play(kafka, isWrong) {
      kafka.leader.broker.logged(`${isWrong ? "ERROR" : "WARN"} KafkaScheduler Uncaught exception`);
      kafka.leader.broker.turn();
    },
  },
];
