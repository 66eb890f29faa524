/** The shape of one entry in the catalog of known bugs. */
import type { ClusterFacts } from "../invariants/facts.ts";
import type { BugHarm } from "./bug-harms.ts";
import { hasFeatures, isInRange, type Preconditions } from "./preconditions.ts";

/** A Kafka release, such as `3.9`. */
type Release = `${number}.${number}`;

/** The releases that have shown a bug: a range, or single ones. `with` names what else it needs. */
export type Releases = { readonly with?: string } & (
  | { readonly from: Release; readonly to: Release }
  | { readonly on: readonly [Release, ...Release[]] }
);

/** For a bug in ZooKeeper: its own releases that have shown it, such as `3.8.4`. */
export interface ZooKeeperReleases {
  readonly zooKeeper: readonly [string, ...string[]];
}

/** The fields that every known bug has. */
interface Description {
  /** Defaults to the name of its cause. A bug that several causes share needs its own. */
  readonly name?: string;
  /** One sentence. */
  readonly summary: string;
  /** The worst consequence, such as "skips records". */
  readonly harm: BugHarm;
  /** The path of a scenario that shows the bug. `trial run NAME` runs it. */
  readonly scenario?: string;
  /** For a fixed bug without a waiver: the checks that it violates, from one release to another. */
  readonly violates?: {
    readonly checks: readonly string[];
    readonly from?: string;
    readonly to: string;
    /** The patch release from which an earlier minor release has the fix too. */
    readonly backportedTo?: string;
  };
  readonly needs: Preconditions;
  /** True if `scenario` shows the bug only on real Kafka or ZooKeeper, and not on the model. */
  readonly isOnlyReal?: true;
}

/** Others have reported the bug. */
interface Upstream {
  readonly evidence: "upstream";
  /** The affected Kafka versions, as its report names them. */
  readonly versions: string;
  /** Its key in Apache's JIRA, such as `KAFKA-1211`. */
  readonly ticket: string;
  /** A command that shows it, in the model or on unmodified Kafka. */
  readonly command?: string;
}

/** We have reproduced the bug on unmodified Kafka. Its page is docs/finds/NAME.md. */
interface Reproduced {
  readonly evidence: "real";
  readonly versions: Releases | ZooKeeperReleases;
  /**
   * A shell command that shows it on unmodified Kafka, and prints its name or, if it is a Java program, its
   * verdict. It runs in the package's folder.
   */
  readonly command: string;
}

/** Only the model has shown the bug. Its page, docs/finds/NAME.md, says what was tried on real Kafka. */
interface Suspected {
  readonly evidence: "model";
  /** The Kafka versions whose model shows it. */
  readonly versions: string;
  /** A command that shows it in the model. */
  readonly command?: string;
}

/** A known bug in the catalog, with the evidence for it. */
export type BugEntry = Description & (Upstream | Reproduced | Suspected);

export type BugEntries = { readonly [name: string]: BugEntry };

/** False if a cluster's release and settings rule out the bug. */
export function hasBug(facts: ClusterFacts, bug: BugEntry | undefined): boolean {
  if (bug === undefined) return true;
  const { zooKeeperRelease = "0" } = facts;
  return hasFeatures(facts, bug.needs) && isInRange(zooKeeperRelease, bug.needs.zooKeeper);
}

export function usesZooKeeper(facts: ClusterFacts): boolean {
  return facts.features.kraft !== true;
}
