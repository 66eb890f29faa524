/** What a known bug needs, as data. The faults that it takes are those of its scenario. */
import { isOlder } from "../../util/versions.ts";
import type { ClusterFacts } from "../invariants/facts.ts";

type Features = Partial<ClusterFacts["features"]>;

/** Something that a scenario has. `src/explore/engine/scenario-traits.ts` defines each. */
export type Trait =
  | "several-voters"
  | "sole-voter"
  | "dynamic-voters"
  | "log-directories"
  | "migration"
  | "reverted-migration"
  | "min-isr-above-one"
  | "changed-min-isr"
  | "unclean-elections"
  | "compaction"
  | "deleted-records"
  | "flushed-writes"
  | "timestamp-limit"
  | "tiny-batches"
  | "pipelined-idempotence"
  | "no-retries"
  | "few-retries"
  | "transactions"
  | "groups"
  | "static-members"
  | "classic-members"
  | "consumer-protocol"
  | "mixed-protocols"
  | "no-downgrades"
  | "mixed-assignors"
  | "sticky-assignors";

/** Both ends are included. */
export interface ReleaseRange {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

/** All of them must be met. A waiver reads only `features` and `zooKeeper`. */
export interface Preconditions {
  /** The control plane, and what the release and the settings provide. One entry of a list is enough. */
  readonly features?: Features | readonly Features[];
  /** The releases of ZooKeeper. The model behaves like the oldest. */
  readonly zooKeeper?: ReleaseRange;
  /** The releases of Kafka, unless the entry's `versions` or `violates` already limit them. */
  readonly releases?: ReleaseRange;
  /** The fewest replicas of a partition. */
  readonly replicas?: number;
  readonly has?: readonly Trait[];
  /** The operator's actions, as a scenario's `admin` names them. */
  readonly actions?: readonly string[];
}

/** The features that a cluster has unless its facts deny them. */
const BY_DEFAULT: Features = { transactionsVerified: true, minIsrCapped: true };

export function hasFeatures({ features }: ClusterFacts, needs: Preconditions): boolean {
  return [needs.features ?? {}]
    .flat()
    .some((needed) =>
      (Object.keys(needed) as (keyof Features)[]).every(
        (key) => (features[key] ?? BY_DEFAULT[key] ?? false) === needed[key],
      ),
    );
}

export function isInRange(release: string, { from, to }: ReleaseRange = {}): boolean {
  return !isOlder(release, from ?? release) && !isOlder(to ?? release, release);
}
