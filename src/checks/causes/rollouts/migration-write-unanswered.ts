/**
 * In dual write, each write to ZooKeeper is conditional on the version of /migration that the controller
 * remembers. Brokers in ZooKeeper mode learn of a change only after that write.
 */
import { MIGRATION_ZNODE } from "../../../observe/rollout.ts";
import { controllerName } from "../../../observe/state/roles.ts";
import { eachZnodeWrite } from "../../../observe/state/znodes.ts";
import { defineCause, recoveryTime, STALLED, time, type Waiver } from "../cause.ts";

export const MIGRATION_WRITE_UNANSWERED = defineCause({
  name: "migration-write-unanswered",
  clause: "C-66",
  reason: "the controller lost a response from ZooKeeper during dual write",
  fact: "ZooKeeper committed the controller's write of /migration, the connection broke before the response, and the retry was rejected",
  reach:
    "ZooKeeper's copy of the metadata, the controller's exit if the write was to complete the first copy, and the cluster while it has brokers in ZooKeeper mode, until /migration is written again",
  waives: [...STALLED, "DualWriteKeepsUp", "RolloutCompletes", "KafkaStaysUp"],
  bug: {
    summary:
      "During a migration, one lost response from ZooKeeper stops the controller from updating ZooKeeper and the brokers in ZooKeeper mode.",
    versions: { on: ["3.9"], with: "a migration" },
    harm: "leaves partitions unusable",
    evidence: "real",
    scenario: "docs/finds/migration-write-unanswered.yaml",
    command: "trial run migration-write-unanswered --seed 1 --real",
    needs: { has: ["migration"] },
    isOnlyReal: true,
  },
  watch({ observers, shadow, facts, waive }) {
    const { planes, ensemble } = shadow.view;
    /** By controller: the version that its unanswered write expected. */
    const unanswered = new Map<number, number>();
    const open: Waiver[] = [];
    let committed = -1;
    ensemble.onCommitted((txn, _zxid, at) =>
      eachZnodeWrite(txn, (write) => {
        if (write.path !== MIGRATION_ZNODE) return;
        committed = write.op === "delete" ? -1 : write.version;
        for (const waiver of open.splice(0)) waiver.close(at + recoveryTime(facts));
      }),
    );
    observers.onStep("MigrationWriteFailed", ({ controller, version, reason }, _node, at) => {
      if (reason === "connection-loss") return void unanswered.set(controller, version);
      if (unanswered.get(controller) !== version || committed !== version + 1) return;
      unanswered.delete(controller);
      const because = `${controllerName(controller)} lost the response to its write of version ${committed} of ${MIGRATION_ZNODE}, and ZooKeeper rejected its retry at ${time(at)}`;
      open.push(
        waive({ at, because, checks: ["DualWriteKeepsUp", "metadata-not-copied", "copy-aborted"] }),
        waive({ at, because, checks: STALLED, isReached: () => planes.isHybrid }),
      );
    });
  },
});
