/** Holes in the middle of a log. Readers skip one [LOG-30], but get stuck at a torn batch [LOG-26]. */
import { type CheckName, endOf, GONE, LACKS, MISSED, SKIPS, type Watch } from "../cause.ts";
import { Disks } from "./disks.ts";
import { hasDivergedReplica } from "./divergence.ts";
import { Replicas } from "./replicas.ts";

/** Waives the holes on disks that broke their contract, or those on disks that only lost power. */
export function watchHoles({ use, waive }: Watch, disk: "faulty" | "sound"): void {
  const disks = use(Disks);
  use(Replicas).damaged.listen((partition, loss, { broker, node, cause }) => {
    const { kind, at, since, from, to, reason, batches } = loss;
    if (kind !== "hole") return;
    // Bit rot can make a batch unreadable, but removes none.
    const failure =
      disks.lieOf(broker, node, since) ??
      (reason === "torn" ? disks.failureOf(broker, node) : null);
    // On a sound disk, recovery must find a torn batch and truncate the log there [LOG-30].
    if (failure === null && reason === "torn") return;
    if (disk !== (failure === null ? "sound" : "faulty")) return;
    const causes = failure === null ? cause : `${failure}; ${cause}`;
    const because =
      `${causes}; offsets ${from} to ${to - 1} in the middle of its log of ${partition.name} are ` +
      `${reason}, which Kafka does not detect`;
    const extent = { at, because, partition, from };
    const inHole = { ...extent, to };
    // No replica can fetch past a torn batch, so the records after it are at risk too.
    const atRisk = reason === "torn" ? extent : inHole;
    const lacks = LACKS.filter((name) => name !== "EnoughCopies");
    // An only replica is in sync as soon as it is elected, but the loss shows when it starts to lead.
    const persists = (): boolean =>
      partition.state?.leader === broker &&
      partition.newestLeaderEpoch < partition.state.leaderEpoch;
    waive({ ...atRisk, checks: lacks, untilInSync: true, persists });
    waive({ ...extent, checks: ["EpochCache"], untilInSync: true });
    const isReached = (): boolean =>
      partition.newestLeader?.broker === broker || hasDivergedReplica(partition);
    const stalls: CheckName[] = ["Convergence", "unseen", "WritesProceed"];
    waive({ ...extent, checks: stalls, isReached, untilInSync: true });
    // No follower gets past the hole, so the ISR can stay too small to commit even the records
    // before it [REP-41].
    const offsets = {
      has(offset: number) {
        const { newestLeader: leader } = partition;
        return leader?.broker === broker && leader.highWatermark <= Math.min(offset, from);
      },
    };
    waive({ at, because, partition, offsets, checks: ["unseen"], untilInSync: true });
    // After the hole, the log must match the others.
    waive({ ...inHole, checks: ["LogMatching"], untilInSync: true });
    // A reader that is already past the torn batch skips the rest of the hole.
    const [torn] = batches ?? [];
    const start = reason !== "torn" ? from : torn === undefined ? to : endOf(torn);
    if (start >= to) return;
    const skipped = [...SKIPS, ...GONE, ...MISSED];
    waive({ ...inHole, from: start, checks: skipped });
  });
}
