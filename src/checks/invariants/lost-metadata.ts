/** Reports the checks that stop when the committed metadata no longer describes what the nodes have. */
import type { Names } from "../finding.ts";
import type { CheckContext } from "./invariant.ts";

export const AFTER_METADATA_LOSS = "after the control plane lost committed metadata";
export const UNKNOWN_SETTINGS =
  "that the settings were committed, once the committed ones were unknown";
const AFTER_UNCOMMITTED_KEPT = "after a ZooKeeper server kept uncommitted transactions";
const AFTER_GAP_SERVED = "after a ZooKeeper server served with a gap in its transactions";

/** Suspends these checks in the coverage once `view.nodeMetadata.isComparable` turns false. */
export function needsIntactMetadata(
  { observers, kafka, check }: CheckContext,
  ...names: Names["invariant"][]
): void {
  const suspend = (part: string): void => {
    for (const name of names) check(name).suspend(part);
  };
  kafka.zooKeeper.onForgotten(() => suspend(AFTER_METADATA_LOSS));
  kafka.zooKeeper.onGapServed(() => suspend(AFTER_GAP_SERVED));
  kafka.view.quorum.onForgotten(() => suspend(AFTER_METADATA_LOSS));
  observers.on("ZkUncommittedKept", () => suspend(AFTER_UNCOMMITTED_KEPT));
}
