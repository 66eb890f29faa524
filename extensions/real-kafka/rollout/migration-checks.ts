/** MigrationKeepsMetadata and DualWriteKeepsUp. */
import {
  backendCheck,
  DUAL_WRITE_KEEPS_UP,
  MIGRATION_KEEPS_METADATA,
} from "../../../src/checks/catalogue.ts";
import type { Finding } from "../../../src/checks/finding.ts";
import type { Check } from "../../../src/checks/invariants/invariant.ts";
import type { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import { MigrationState } from "../../../src/observe/state/control-planes.ts";
import { formatTime, type Micros } from "../../../src/sim/index.ts";
import type { MetadataCopies } from "./metadata-copies.ts";

export class MigrationChecks {
  readonly copied: Check;
  readonly keepsUp: Check;
  readonly #view: ClusterView;
  readonly #copies: MetadataCopies;
  /** Since when ZooKeeper has lagged without an excuse, or null. */
  #lagsSince: Micros | null = null;

  constructor(view: ClusterView, copies: MetadataCopies, report: (finding: Finding) => void) {
    this.#view = view;
    this.#copies = copies;
    this.copied = backendCheck(MIGRATION_KEEPS_METADATA, report);
    this.keepsUp = backendCheck(DUAL_WRITE_KEEPS_UP, report);
    let hasHandedOver = false;
    view.planes.onHandover(() => {
      hasHandedOver = true;
    });
    // The rest of the commit that hands over is part of the copy.
    const compare = (at: Micros): void => {
      if (!hasHandedOver) return;
      hasHandedOver = false;
      const to = view.planes.inCharge ?? "kraft";
      const difference = copies.difference(to);
      if (view.nodeMetadata.isComparable && !this.copied.holds(difference === null))
        this.copied.fail(
          at,
          `${to === "kraft" ? "after the copy" : "after the revert"}: ${difference}`,
        );
    };
    view.quorum.onCommitted((_, at) => compare(at));
    view.ensemble.onCommitted((_txn, _zxid, at) => compare(at));
  }

  /** True while it is open whether ZooKeeper will catch up. */
  get isPending(): boolean {
    return this.#lagsSince !== null && this.keepsUp.found === 0;
  }

  /** `isHindered` is true while a fault is in force or the controllers are retired. */
  review(at: Micros, patience: Micros, isHindered: boolean): void {
    const { planes, nodeMetadata } = this.#view;
    const isDue = planes.inCharge === "kraft" && planes.migration === MigrationState.DUAL_WRITE;
    const isChecked = isDue && !isHindered && nodeMetadata.isComparable;
    const difference = isChecked ? this.#copies.difference("zookeeper") : null;
    if (!isChecked || this.keepsUp.holds(difference === null)) {
      this.#lagsSince = null;
      return;
    }
    this.#lagsSince ??= at;
    if (at - this.#lagsSince <= patience || !this.isPending) return;
    this.keepsUp.fail(
      at,
      `ZooKeeper has lagged since ${formatTime(this.#lagsSince)}: ${difference}`,
    );
  }
}
