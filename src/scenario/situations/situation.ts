/** The definition of a situation. `index.ts` has the library. */
import type { WaiverId } from "../../checks/waivers/table.ts";
import type { FocusName } from "../focus/names.ts";
import type { Owed } from "../schema/owed-schema.ts";
import type { Incident } from "./incident.ts";
import type { Need } from "./needs.ts";
import type { Pattern } from "./pattern.ts";
import type { Stage } from "./stage.ts";

export interface Situation {
  readonly name: string;
  /** The focuses that play it. Each brings a small cluster and workload. */
  readonly focuses: readonly Exclude<FocusName, "none">[];
  readonly needs: readonly Need[];
  /** What the clients are owed, if that is less than everything. */
  readonly owed?: Omit<Owed, "waivers"> & { readonly waivers?: readonly WaiverId[] };
  /** Adds its faults and operations, with times in milliseconds that suit `timeouts: fast`. */
  play(stage: Stage): void;
  /** Present if the audit reports on it. See `asIncident`. */
  readonly incident?: Incident;
  /** Present if it works with whatever kinds and targets a property allows. See `asPattern`. */
  readonly pattern?: Pattern;
}

/** The documented limits of a broker that loses records while the other replicas are behind. */
export const LOST_COPIES: readonly WaiverId[] = [
  "only-copy-lost",
  "disk-lost-records",
  "last-replica-lost-records",
  "last-known-leader",
  "hole-in-log",
  "log-replaced",
  "members-forgotten",
  "transactions-torn",
];

/** The same for a disk that fails or corrupts what it has stored. */
export const BAD_DISK: readonly WaiverId[] = [
  ...LOST_COPIES,
  "unreadable-batch",
  "corrupt-read-replica",
  "files-unreadable",
  "unreadable-metadata",
  "duplicate-log",
];

/** The same for a controller that loses its disk. */
export const LOST_METADATA: readonly WaiverId[] = ["quorum-lost-metadata", "voters-without-disks"];
