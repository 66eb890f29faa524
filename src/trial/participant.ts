/** The interface of anything that takes part in a trial besides the cluster and the built-in clients. */

import type { Finding } from "../checks/finding.ts";
import type { Outside } from "../checks/waivers/outside.ts";
import type { ConsumerRecord } from "../model/clients/api.ts";
import type { SessionHistory } from "../observe/history/znodes.ts";
import type { Requirement } from "../scenario/requirement.ts";
import type { SimNode } from "../sim/index.ts";
import type { TimelineEvent, TrialResult } from "./result.ts";
import type { Unrecovered } from "./settle/stuck.ts";

/** The methods are listed in the order of the phases. One that gets `isStopped` may run the world. */
export interface Participant {
  /** The machines that start with the cluster. */
  readonly servers?: readonly SimNode[];
  /** The sessions of its ZooKeeper clients. */
  readonly sessions?: readonly SessionHistory[];
  /** The machines that the nemesis may target. */
  readonly targets?: readonly SimNode[];
  /** Starts the servers that must be up before the others. */
  bootFirst?(isStopped: () => boolean): void;
  /** Returns what the boot still waits for, or null. */
  pending?(): string | null;
  /** Extends the boot, once the cluster is up. */
  boot?(isStopped: () => boolean): void;
  startLoad?(): void;
  /**
   * True if it has clients that are meant to write, and none of their writes has succeeded yet. With
   * `trustsRetries`, a write that its client is still retrying counts as a success.
   */
  owesWrite?(trustsRetries: boolean): boolean;
  /** Extends the load beyond the scenario's duration. */
  finishLoad?(isStopped: () => boolean): void;
  stopLoad?(): void;
  /** True if healing must not restart this machine. */
  isDone?(node: SimNode): boolean;
  /** Finishes its work after healing, and returns the partitions that it did not read to the end. */
  settle?(isStopped: () => boolean): readonly UnreadInput[];
  /** Runs its checks on the records of the final reads. */
  check?(records: readonly Polled[], isStopped: () => boolean): void;
  /** Runs the checks that need only what it has recorded, even if the trial was cut short. */
  checkHistory?(): void;
  /** Examines the servers after all other checks. Its events are not part of the fingerprint. */
  inspect?(isStopped: () => boolean): void;
  /** Called whenever the result is put together. */
  contribution?(): Contribution;
  /** Runs the checks that need other trials, after the world has closed. Returns null if there are none. */
  review?(result: TrialResult): Review | null;
}

export type Polled = ConsumerRecord<string | null, string | null>;

export type UnreadInput = Required<Pick<Unrecovered, "client" | "place" | "offset">>;

/** What a participant adds to the result. */
export interface Contribution {
  /** What its part of the input required, and what became of that. */
  readonly requirements?: readonly Requirement[];
  /** What a pass does not cover, or what it tolerates. */
  readonly limits?: readonly string[];
  readonly notes?: readonly string[];
  /** What it did, in time order, for the story. */
  readonly events?: readonly TimelineEvent[];
  /** For each of its checks: why it was skipped, or null if it was evaluated. */
  readonly coverage?: ReadonlyMap<string, string | null>;
  /** Why the trial is inconclusive. */
  readonly doubt?: string | null;
  /** Why a trial that held is inconclusive unless `review` settles it. */
  readonly doubtUntilReview?: string | null;
  /** Present if it aimed the trial's faults. It returns why they missed, or null. */
  readonly whyMissed?: () => string | null;
  /** The fields that a replay needs. */
  readonly setup?: Partial<TrialResult>;
  /** The fields that say what it did. */
  readonly activity?: Partial<TrialResult>;
}

export interface WaivedFinding {
  readonly finding: Finding;
  readonly waiver: Outside;
}

export interface Review {
  /** The waived findings that have turned out to be violations. */
  readonly overruled?: readonly WaivedFinding[];
  /** The violations that only other runs could show. */
  readonly violations?: readonly Finding[];
  /** Replaces the reason why the trial is inconclusive. Null clears it. */
  readonly doubt?: string | null;
}
