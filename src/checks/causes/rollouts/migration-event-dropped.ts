/**
 * An expired ZooKeeper session fails the event that the migration driver is handling. It retries neither
 * its own election, in which it reads /migration, nor a change of metadata.
 */
import { MIGRATION_ZNODE } from "../../../observe/rollout.ts";
import { controllerName } from "../../../observe/state/roles.ts";
import { eachZnodeWrite } from "../../../observe/state/znodes.ts";
import { orElse } from "../../../util/or-else.ts";
import { defineCause, recoveryTime, STALLED, time, type Waiver } from "../cause.ts";

export const MIGRATION_EVENT_DROPPED = defineCause({
  name: "migration-event-dropped",
  clause: "C-66",
  reason: "the controller's ZooKeeper session expired during a migration",
  fact: "the active controller's ZooKeeper session expired before it had read /migration in its epoch, or before it had written a committed change",
  reach:
    "the start of the migration or else ZooKeeper's copy of the metadata, and the cluster while it has brokers in ZooKeeper mode, until an active controller reads /migration",
  waives: [...STALLED, "DualWriteKeepsUp", "RolloutCompletes"],
  bug: {
    summary:
      "During a migration, a controller whose ZooKeeper session expires drops its election or a change of metadata, and never retries it.",
    versions: { on: ["3.9"], with: "a migration" },
    harm: "blocks a migration",
    evidence: "real",
    scenario: "docs/finds/migration-event-dropped.yaml",
    command: "trial run migration-event-dropped --seed 1 --real",
    needs: { has: ["migration"] },
    isOnlyReal: true,
  },
  watch({ observers, shadow, facts, waive }) {
    const { planes, quorum, ensemble } = shadow.view;
    const open: Waiver[] = [];
    let readInEpoch = -1;
    /** The offsets of the last change in the metadata log, and of the last record that ZooKeeper has. */
    let [changed, written] = [-1, -1];
    quorum.onCommitted(({ baseOffset, records }) => {
      if (records.some(({ type }) => type !== "NoOp" && type !== "LeaderChange"))
        changed = baseOffset;
    });
    ensemble.onCommitted((txn) =>
      eachZnodeWrite(txn, (write) => {
        if (write.path !== MIGRATION_ZNODE || write.op === "delete") return;
        written = orElse(() => Number(JSON.parse(write.data).kraft_metadata_offset), -1);
      }),
    );
    observers.onStep("MigrationStateRead", (_, node, at) => {
      if (quorum.leader?.node !== node) return;
      readInEpoch = quorum.leader.epoch;
      for (const waiver of open.splice(0)) waiver.close(at + recoveryTime(facts));
    });
    observers.onStep("MigrationSessionExpired", ({ controller }, node, at) => {
      if (quorum.leader?.node !== node) return;
      const isElected = readInEpoch !== quorum.leader.epoch;
      if (!isElected && !(planes.inCharge === "kraft" && changed > written)) return;
      const event = isElected ? "its election" : "a change";
      const because = `the ZooKeeper session of ${controllerName(controller)} expired at ${time(at)}, before it had handled ${event}`;
      open.push(
        waive({ at, because, checks: ["DualWriteKeepsUp", "metadata-not-copied"] }),
        waive({ at, because, checks: STALLED, isReached: () => planes.isHybrid }),
      );
    });
  },
});
