/** Finds the work of a server that was seen to wait for its disk, for both the chains and the spans. */

import type { AppliedFault } from "../../../faults/injector.ts";
import { effectsOf } from "../../../faults/plan.ts";
import { slowsSyncs } from "../../../observe/declared-effects.ts";
import { clipped, covered, OUTAGE_FROM, type Span } from "../../../observe/spans.ts";
import type { DiskTask } from "../../../sim/index.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import type { ClusterWatch } from "../health/cluster-watch.ts";
import { delayOf, isActive } from "../outages/blame.ts";
import type { ReportedWait } from "../outages/disk-waits.ts";

interface DiskEvidence {
  readonly watch: ClusterWatch;
  readonly faults: readonly AppliedFault[];
}

/** A wait that a fault has made long enough to matter. */
export interface DiskWait extends Readonly<ReportedWait> {
  readonly fault: AppliedFault;
}

/** A voter whose syncs made it miss an election tries again within this time. */
const NEXT_ROUND: Micros = 2 * SECOND;

/** The tasks during which a leader rejects its followers. */
export const LEADING: readonly DiskTask[] = ["takeover", "new-epoch"];

/** Returns a node's waits in the order of their start. The rounds of an election leave no gaps. */
export function diskWaitsOf(
  { watch, faults }: DiskEvidence,
  node: string,
  partition: string | null,
): DiskWait[] {
  const own = faults.filter(
    (fault) => fault.targets.includes(node) && slowsSyncs(effectsOf(fault)),
  );
  if (own.length === 0) return [];
  return watch.diskWaits.of(node, partition).flatMap((wait, i, waits) => {
    const fault = faultBehind(wait, watch.traffic.slowSyncsOf(node, wait), own);
    if (fault === undefined) return [];
    const next = waits[i + 1];
    const isRepeated =
      wait.task === "election" &&
      !wait.isCutShort &&
      next?.task === "election" &&
      next.from - wait.to <= NEXT_ROUND;
    return { ...wait, fault, to: isRepeated ? Math.max(wait.to, next.from) : wait.to };
  });
}

/** A slightly slow disk counts only if its syncs add up to an outage, as with many partitions. */
function faultBehind(
  wait: Span,
  syncs: readonly Span[],
  faults: readonly AppliedFault[],
): AppliedFault | undefined {
  const time = covered(clipped(syncs, wait));
  const [worst] = faults
    .filter((fault) => syncs.some(({ from }) => isActive(fault, from)))
    .sort((a, b) => (delayOf(b) ?? 0) - (delayOf(a) ?? 0));
  if (worst === undefined || time === 0) return undefined;
  return Math.max(time, delayOf(worst) ?? 0) >= OUTAGE_FROM ? worst : undefined;
}

/** Returns the last of these waits that was under way at some time from `since` to `at`. */
export function diskWaitOf(
  evidence: DiskEvidence,
  node: string,
  tasks: readonly DiskTask[],
  partition: string | null,
  at: Micros,
  since = at,
): DiskWait | undefined {
  return diskWaitsOf(evidence, node, partition).findLast(
    ({ task, from, to }) => tasks.includes(task) && from <= at && since < to,
  );
}

/** True if a broker is closing its logs, and a fault would keep it down for now even if it had finished. */
export function isClosingForFault(evidence: DiskEvidence, broker: string, at: Micros): boolean {
  return (
    diskWaitOf(evidence, broker, ["shutdown"], null, at) !== undefined &&
    evidence.faults.some(
      (fault) =>
        effectsOf(fault).node?.shutdown === "graceful" &&
        fault.targets.includes(broker) &&
        isActive(fault, at),
    )
  );
}

/** Returns the wait that keeps a running broker from finishing its restart. */
export function restartWaitOf(
  evidence: DiskEvidence,
  node: string,
  at: Micros,
): DiskWait | undefined {
  const { watch } = evidence;
  if (!/^b\d+$/.test(node)) return undefined;
  const startedAt = watch.restartedAt(node, at);
  if (startedAt === null)
    return isClosingForFault(evidence, node, at)
      ? undefined
      : diskWaitOf(evidence, node, ["shutdown"], null, at);
  if (!watch.isRegistered(Number(node.slice(1)), at))
    return diskWaitOf(evidence, node, ["startup", "election"], null, at);
  // No disk could be fast enough while the old session lasts. A finished shutdown would have closed that.
  const stoppedAt = watch.stopsOf(node).findLast((stop) => stop.at <= startedAt)?.at ?? 0;
  const shutdown = diskWaitOf(evidence, node, ["shutdown"], null, stoppedAt, stoppedAt - 1);
  return shutdown?.isCutShort ? shutdown : undefined;
}

/** Returns the voters whose elections wait for their disks, if the others are no majority without them. */
export function slowVoters(
  evidence: DiskEvidence,
  at: Micros,
): { readonly voter: string; readonly wait: DiskWait }[] {
  const { watch } = evidence;
  const voters = watch.votersAt(at);
  const running = voters.filter((voter) => watch.machineAt(voter, at) === "running");
  const slow = running.flatMap((voter) => {
    const wait = diskWaitOf(evidence, voter, ["election"], null, at);
    return wait === undefined ? [] : { voter, wait };
  });
  const isMajority = (count: number): boolean => 2 * count > voters.length;
  return isMajority(running.length) && !isMajority(running.length - slow.length) ? slow : [];
}
