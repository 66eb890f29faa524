/** Says what a server waits for its disk to do. A disk is named only where the outage's cause leads to it. */

import type { AppliedFault } from "../../../faults/injector.ts";
import { effectsOf, KINDS } from "../../../faults/plan.ts";
import { slowsSyncs } from "../../../observe/declared-effects.ts";
import { joined } from "../../../observe/spans.ts";
import type { DiskTask } from "../../../sim/index.ts";
import { LATE_FROM } from "../traffic/connection-log.ts";
import {
  type DiskWait,
  diskWaitOf,
  diskWaitsOf,
  restartWaitOf,
  slowVoters,
} from "../waits/disks.ts";
import type { Instant } from "./instant.ts";

const ACTIVITIES: { readonly [Task in DiskTask]: string } = {
  takeover: "is syncing its leader epochs to",
  "new-epoch": "is syncing its leader epochs to",
  follow: "is syncing its leader epochs to",
  roll: "is rolling a segment on",
  election: "is syncing its quorum state to",
  startup: "is starting on",
  shutdown: "is shutting down on",
};

/** The disks of some voters. */
export interface VoterDisks {
  /** For example `a slow disk`. */
  readonly disk: string;
  readonly voters: readonly string[];
}

function diskOf({ kind }: AppliedFault): string {
  return `a ${KINDS[kind].obstacle?.state} disk`;
}

function conditionOf(now: Instant, wait: DiskWait | undefined): string | null {
  if (wait === undefined || !now.mayBlame(wait.fault)) return null;
  const disk = diskOf(wait.fault);
  return wait.to <= now.at
    ? `was killed while ${disk} held up its shutdown`
    : `${ACTIVITIES[wait.task]} ${disk}`;
}

/** For example `is syncing its leader epochs to a slow disk`. */
export function syncOf(
  now: Instant,
  node: string,
  tasks: readonly DiskTask[],
  partition: string | null,
): string | null {
  const { evidence, at } = now;
  now.during(diskWaitsOf(evidence, node, partition));
  return conditionOf(now, diskWaitOf(evidence, node, tasks, partition, at));
}

/** For example `is starting on a slow disk`. */
export function slowRestartOf(now: Instant, broker: string): string | null {
  return conditionOf(now, restartWaitOf(now.evidence, broker, now.at));
}

/** Returns the disks that keep the voters from finishing an election. */
export function disksInElection(now: Instant): VoterDisks | null {
  const slow = slowVoters(now.evidence, now.at).filter(({ wait }) => now.mayBlame(wait.fault));
  if (slow[0] === undefined) return null;
  const disk = diskOf(slow[0].wait.fault);
  const alike = slow.filter(({ wait }) => diskOf(wait.fault) === disk);
  return { disk, voters: alike.map(({ voter }) => voter) };
}

/** Returns the disks of the voters, while one of them delays a sync. */
export function disksInCommit(now: Instant): VoterDisks | null {
  const { watch, period, at } = now;
  if (period.causes === undefined) return null;
  const running = watch.votersAt(at).filter((voter) => watch.machineAt(voter, at) === "running");
  for (const fault of now.faults) {
    if (!slowsSyncs(effectsOf(fault)) || !now.mayBlame(fault)) continue;
    const voters = running.filter((voter) => fault.targets.includes(voter));
    const syncs = voters.flatMap((voter) => watch.traffic.slowSyncsOf(voter, period.span));
    // A commit is a series of syncs, with a few messages between them.
    if (now.isDuring(joined(syncs, LATE_FROM))) return { disk: diskOf(fault), voters };
  }
  return null;
}
