/** Wrong recovery, flushing, retention and compaction. See `wrong-data.ts`. */

import { appendFileSync } from "node:fs";
import { markerBatch } from "../../../../src/model/protocol/transaction-marker.ts";
import { cleanedBatch, newBatch } from "../../../../src/protocol/records.ts";
import { record, topicConfig } from "./encodings.ts";
import { batchOf } from "./scripted-cluster.ts";

const PRODUCER = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
const TRANSACTIONAL = { ...PRODUCER, isTransactional: true };

/** Commits these batches to a compacted topic, and returns them as stored. */
function writeCompacted(kafka, ...batches) {
  kafka.commit(topicConfig("orders", "cleanup.policy", "compact"));
  for (const batch of batches) kafka.write(batch);
  return kafka.leader.log.batches;
}

const abortMarker = () => markerBatch({ ...PRODUCER, committed: false, coordinatorEpoch: 0 }, 1);

export const LOG_CASES = [
  {
    checks: ["HighWatermarkRemembered"],
    flaw: "a restart loses a checkpointed high watermark",
    play(kafka, isWrong) {
      kafka.write();
      kafka.wait(2_000);
      kafka.restart(kafka.leader.broker);
      kafka.leader.set({ highWatermark: isWrong ? 0 : 1 });
    },
  },
  {
    checks: ["NoCommittedRecordLost"],
    flaw: "recovery replaces a committed batch",
    play(kafka, isWrong) {
      kafka.write();
      kafka.restart(kafka.follower.broker);
      kafka.follower.log.truncate(0);
      kafka.follower.append(batchOf(isWrong ? "b" : "a"));
    },
  },
  {
    checks: ["HighWatermarkBelowIsr"],
    flaw: "a follower writes a wrong batch just as it loses power",
    play(kafka, isWrong) {
      kafka.follower.log.append(batchOf(isWrong ? "b" : "a"), 0);
      kafka.follower.broker.node.disk.writeBack();
      kafka.world.powerOff(kafka.follower.broker.node);
      kafka.world.start(kafka.follower.broker.node);
      kafka.follower.set();
      kafka.write(batchOf("a"), kafka.replicas.slice(0, 2));
    },
  },
  {
    checks: ["EpochCacheMatchesLog"],
    flaw: "recovery keeps another leader's epoch at the log end",
    play(kafka, isWrong) {
      kafka.write();
      kafka.change({ leader: isWrong ? 2 : 3 }, []);
      kafka.restart(kafka.follower.broker);
      kafka.follower.set({}, { epochs: "0:0,1:1," });
    },
  },
  {
    checks: ["ProducerStateMatchesLog"],
    flaw: "recovery gives a producer another sequence",
    play(kafka, isWrong) {
      kafka.write(batchOf("a", PRODUCER));
      kafka.restart(kafka.follower.broker);
      kafka.follower.set({}, { producers: `7:0:${isWrong ? 5 : 0}:-1,` });
    },
  },
  {
    checks: ["SequenceContinuity"],
    flaw: "a leader appends a duplicate",
    play(kafka, isWrong) {
      kafka.write(batchOf("a", PRODUCER));
      kafka.write(batchOf("a", { ...PRODUCER, baseSequence: isWrong ? 0 : 1 }));
    },
  },
  {
    checks: ["RecoveryPointSynced"],
    flaw: "the recovery point passes a segment that is not synced",
    play(kafka, isWrong) {
      kafka.write();
      kafka.leader.log.roll();
      if (!isWrong) kafka.leader.broker.node.disk.writeBack();
      kafka.leader.set({ recoveryPoint: 1 });
    },
  },
  {
    checks: ["RetentionAsConfigured"],
    flaw: "retention deletes a recent segment",
    play(kafka, isWrong) {
      kafka.commit(topicConfig("orders", "retention.ms", "500"));
      kafka.leader.configure({ retentionMs: 500 });
      kafka.write();
      kafka.wait(isWrong ? 250 : 750);
      kafka.leader.log.restartAt(1);
      kafka.leader.set({ start: 1 });
    },
  },
  {
    checks: ["ReplicaFilesIntact"],
    flaw: "a segment ends with stray bytes",
    play(kafka, isWrong) {
      kafka.write();
      appendFileSync(kafka.follower.log.path, isWrong ? "stray" : "");
    },
  },
  {
    checks: ["CompactionKeepsLatest"],
    flaw: "the cleaner removes the latest record of a key",
    play(kafka, isWrong) {
      const other = newBatch({ records: [record("c", "other")] });
      const stored = writeCompacted(kafka, batchOf("a"), batchOf("b"), other);
      kafka.leader.clean(stored.toSpliced(isWrong ? 1 : 0, 1));
    },
  },
  {
    checks: ["CompactionKeepsLatest"],
    flaw: "the cleaner removes a record of an open transaction",
    play(kafka, isWrong) {
      const next = isWrong ? newBatch({ records: [record("b", "other")] }) : abortMarker();
      kafka.leader.clean(writeCompacted(kafka, batchOf("a", TRANSACTIONAL), next).slice(1));
    },
  },
  {
    checks: ["LogMatching"],
    flaw: "the cleaner changes a record that it keeps",
    play(kafka, isWrong) {
      const [stored] = writeCompacted(
        kafka,
        newBatch({ records: [record("a", "k"), record("b", "k")] }),
      );
      const records = stored.records.with(1, record(isWrong ? "c" : "b", "k"));
      kafka.leader.clean([
        cleanedBatch({ ...stored, records }, { kept: [1], deleteHorizonMs: -1 }),
      ]);
    },
  },
  {
    checks: ["CompactionKeepsSequences"],
    flaw: "the cleaner removes a producer's last batch",
    play(kafka, isWrong) {
      const next = batchOf("b", isWrong ? {} : { ...PRODUCER, baseSequence: 1 });
      kafka.leader.clean(writeCompacted(kafka, batchOf("a", PRODUCER), next).slice(1));
    },
  },
  {
    checks: ["MarkersOutliveRecords"],
    flaw: "the cleaner removes a marker before its records",
    play(kafka, isWrong) {
      const [aborted, , last] = writeCompacted(
        kafka,
        batchOf("a", TRANSACTIONAL),
        abortMarker(),
        batchOf("b"),
      );
      kafka.leader.clean(isWrong ? [aborted, last] : [last]);
    },
  },
];
