/** A controller reads /migration before it copies anything. Since 3.9.2, it replaces an empty one. */
import { MIGRATION_ZNODE } from "../../../observe/rollout.ts";
import { eachZnodeWrite } from "../../../observe/state/znodes.ts";
import { defineCause, time, type Waiver } from "../cause.ts";

const AFFECTED = ["3.9.0", "3.9.1"];

export const EMPTY_MIGRATION_ZNODE = defineCause({
  name: "empty-migration-znode",
  clause: "C-66",
  reason: "the controller cannot read an empty /migration",
  fact: "/migration was created without data, and a controller runs 3.9.0 or 3.9.1",
  reach:
    "the start of the migration and the exception from parsing the znode, until the znode is written or deleted",
  waives: ["RolloutCompletes", "KafkaStaysUp"],
  bug: {
    summary: "A migration never starts if /migration already exists without data.",
    versions: "before 3.9.2",
    harm: "blocks a migration",
    evidence: "upstream",
    ticket: "KAFKA-19480",
    scenario: "docs/finds/empty-migration-znode.yaml",
    command: "trial run empty-migration-znode --seed 1 --real --kafka 3.9.1 --cold",
    needs: { has: ["migration"] },
    isOnlyReal: true,
  },
  watch({ observers, shadow, waive }) {
    const { ensemble } = shadow.view;
    const releases = new Map<number, string>();
    const isReached = (): boolean => [...releases.values()].some((one) => AFFECTED.includes(one));
    let open: Waiver | null = null;
    observers.onStep("ControllerDeployed", (o) => void releases.set(o.controller, o.release));
    ensemble.onCommitted((txn, _zxid, at) =>
      eachZnodeWrite(txn, (write) => {
        if (write.path !== MIGRATION_ZNODE) return;
        open?.close(at);
        if (write.op !== "create" || write.data !== "") return;
        const because = `${MIGRATION_ZNODE} was created without data at ${time(at)}`;
        open = waive({
          at,
          because,
          checks: ["metadata-not-copied", "unreadable-migration-state"],
          isReached,
        });
      }),
    );
  },
});
