/** Wrong elections and wrong replication in the metadata quorum. See `wrong-data.ts`. */

import { writeFileSync } from "node:fs";
import { writeBatches } from "../../../../src/protocol/record-batch.ts";
import { newBatch } from "../../../../src/protocol/records.ts";
import { segmentPath } from "../../decode/log-file.ts";
import { featureLevel, leaderChange, noOp, transaction } from "./encodings.ts";

const idleBatch = () => newBatch({ records: [noOp()] });
const otherBatch = () => newBatch({ records: [featureLevel("other", 1)] });

/** The last controller wins epoch 2 with the vote of the second. */
function electVoter({ voter, controllers }) {
  voter.set({ role: "Candidate", epoch: 2, vote: voter.id });
  controllers[1].set({ role: "Unattached", epoch: 2, vote: voter.id });
  voter.set({ role: "Leader", vote: -1, highWatermark: -1 });
}

/** Gives the last controller a snapshot of the whole log, or one that lacks its last batch. */
function writeSnapshot({ active, voter }, isShort) {
  const { batches, end } = active.log;
  const path = segmentPath(voter.log.folder, end).replace(/\.log$/, "-0000000001.checkpoint");
  writeFileSync(path, writeBatches(isShort ? batches.slice(0, -1) : batches));
}

export const QUORUM_CASES = [
  {
    checks: ["QuorumLeaderPerEpoch", "QuorumElectionsValid"],
    flaw: "a follower leads without an election",
    play(kafka, isWrong) {
      if (isWrong) kafka.voter.set({ role: "Leader" });
      else electVoter(kafka);
    },
  },
  {
    checks: ["QuorumVotesOnce"],
    flaw: "a controller votes twice in an epoch",
    play(kafka, isWrong) {
      kafka.voter.set({
        role: "Unattached",
        epoch: isWrong ? 1 : 2,
        vote: kafka.controllers[1].id,
      });
    },
  },
  {
    checks: ["QuorumKeepsCommitted", "QuorumElectionsValid"],
    flaw: "a controller with a short log is elected",
    play(kafka, isWrong) {
      kafka.commitBatch(idleBatch(), kafka.controllers.slice(0, isWrong ? 2 : 3));
      electVoter(kafka);
    },
  },
  {
    checks: ["QuorumKeepsCommitted"],
    flaw: "a controller skips metadata without having a snapshot",
    play(kafka, isWrong) {
      const { log } = kafka.voter;
      kafka.commitBatch(idleBatch(), kafka.controllers.slice(0, 2));
      log.restartAt(log.end + 1);
      if (!isWrong) writeSnapshot(kafka, false);
      kafka.voter.set();
      electVoter(kafka);
    },
  },
  {
    checks: ["QuorumStateRestored"],
    flaw: "a fetched snapshot lacks a record",
    play(kafka, isWrong) {
      kafka.commitBatch(otherBatch(), kafka.controllers.slice(0, 2));
      writeSnapshot(kafka, isWrong);
      kafka.voter.log.restartAt(kafka.active.log.end);
      kafka.voter.set();
    },
  },
  {
    checks: ["QuorumStateRestored"],
    flaw: "a controller restarts from a snapshot that lacks a topic",
    play(kafka, isWrong) {
      writeSnapshot(kafka, isWrong);
      kafka.restart(kafka.voter);
      kafka.voter.set();
    },
  },
  {
    checks: ["QuorumStateRestored"],
    flaw: "a snapshot lacks a transaction that was not aborted",
    play(kafka, isWrong) {
      kafka.commit(...transaction(featureLevel("other", 1), isWrong));
      writeSnapshot(kafka, true);
      kafka.restart(kafka.voter);
      kafka.voter.set();
    },
  },
  {
    checks: ["QuorumEpochsRise"],
    flaw: "a restart loses the quorum epoch",
    play(kafka, isWrong) {
      kafka.restart(kafka.voter);
      kafka.voter.set({ epoch: isWrong ? 0 : 1 });
    },
  },
  {
    checks: ["OnlyVotersStand"],
    flaw: "an observer stands for election",
    scenario: { cluster: { controllers: 3, voters: 2, config: { "kraft.version": 1 } } },
    play(kafka, isWrong) {
      kafka.controllers[isWrong ? 2 : 1].set({ role: "Prospective" });
    },
  },
  {
    checks: ["MetadataOnMajority"],
    flaw: "a leader commits alone",
    play(kafka, isWrong) {
      kafka.commitBatch(idleBatch(), kafka.controllers.slice(0, isWrong ? 1 : 2));
    },
  },
  {
    checks: ["CommittedMetadataStay"],
    flaw: "a follower truncates committed metadata",
    play(kafka, isWrong) {
      const { end } = kafka.voter.log;
      if (isWrong) kafka.commitBatch(idleBatch());
      else kafka.voter.append(idleBatch());
      kafka.voter.log.truncate(end);
      kafka.voter.turn();
    },
  },
  {
    checks: ["ControllersFlushFirst"],
    flaw: "a follower fetches again before it syncs",
    play(kafka, isWrong) {
      kafka.voter.append(idleBatch(), { syncs: !isWrong });
      kafka.voter.append(idleBatch());
    },
  },
  {
    checks: ["MetadataFollowsLeader"],
    flaw: "a follower treats a diverging record as committed",
    play(kafka, isWrong) {
      kafka.commitBatch(idleBatch(), kafka.controllers.slice(0, 2));
      kafka.commitBatch(isWrong ? otherBatch() : idleBatch(), [kafka.voter]);
    },
  },
  {
    checks: ["MetadataFollowsLeader"],
    flaw: "a deposed leader commits what its successor lacks",
    play(kafka, isWrong) {
      for (const controller of isWrong ? [kafka.active] : kafka.controllers)
        controller.append(otherBatch());
      electVoter(kafka);
      kafka.commitBatch(leaderChange(kafka.voter.id), [kafka.voter, kafka.controllers[1]]);
      kafka.active.set({ highWatermark: kafka.active.log.end });
    },
  },
  {
    checks: ["QuorumLeadersAreHeard"],
    flaw: "a leader goes on without followers",
    play(kafka, isWrong) {
      kafka.wait(6_000, () => (isWrong ? kafka.active.append(idleBatch()) : kafka.commit(noOp())));
    },
  },
  {
    checks: ["VotersLeaveSilentLeader"],
    flaw: "a voter follows a silent leader",
    play(kafka, isWrong) {
      kafka.wait(2_000, () => {
        for (const { watcher } of kafka.controllers.slice(1, isWrong ? 2 : 3))
          watcher.heard({ type: "FetchMetadata.response" }, { node: kafka.active.node.id });
      });
    },
  },
  {
    checks: ["ControllersLeadTheQuorum", "ControllerEpochMonotonic"],
    flaw: "a follower becomes the active controller",
    play(kafka, isWrong) {
      if (!isWrong) electVoter(kafka);
      kafka.voter.set({ active: kafka.voter.state.epoch });
    },
  },
  {
    checks: ["LoneControllerLeads"],
    flaw: "the only controller resigns",
    scenario: { cluster: { controllers: 1 } },
    play(kafka, isWrong) {
      kafka.active.set({ role: isWrong ? "Resigned" : "Leader" });
    },
  },
];
