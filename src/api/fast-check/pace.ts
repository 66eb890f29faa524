/** Fits the default times of generated faults, actions and workloads to a trial's timeouts. */
import type { Layer } from "../../faults/dense-layers.ts";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import type { MixedSetup } from "./mixed-setup.ts";
import type { Site } from "./scenario/site.ts";
import type { Offer } from "./situations.ts";

/** The default duration of the load with `timeouts: fast`. */
export const LOAD: Micros = 8 * SECOND;
/** The default of `within` and `maxDuration` with `timeouts: fast`. */
export const FAULT_WINDOW: Micros = 6 * SECOND;

/** A fault that outlasts one timeout of a client. */
export interface LongFault {
  readonly client: "producer" | "consumer";
  /** True if the timeout expires when the client is silent, and false if it expires when the brokers are. */
  readonly detectsClient: boolean;
  readonly duration: Micros;
}

/** What a trial with dense faults gets, once its cluster is known. */
export interface DenseSetup {
  readonly layer: Layer;
  /** The default rates of the producers. */
  readonly rates: readonly number[];
  /** The default numbers of producers, if they differ from the usual ones. */
  readonly producers?: readonly number[];
  readonly thresholds: readonly (readonly [name: string, value: unknown])[];
  /** They apply unless the user gives `actions`. */
  readonly actions: readonly AdminEntry[];
}

export interface Pace {
  /** How many times longer the timeouts are than those of `fast`. */
  readonly scale: number;
  /** The duration of the load. */
  readonly load: Micros;
  readonly longFault: LongFault | null;
  /** True if the cluster has no brokers. */
  readonly isEnsemble?: boolean;
  /** A situation from the library, which takes the place of generated faults and actions. */
  readonly offer?: Offer;
  readonly dense?: DenseSetup;
  readonly mixed?: MixedSetup;
  /** Set if the cluster and the clients come from a scenario file. */
  readonly site?: Site;
}

/** The default of `within`. It grows with the timeouts, as far as the load has room for that. */
export function windowOf({ scale, load, site }: Pace): Micros {
  // A file's load has a fixed length, and a session should still expire after the last fault has started.
  if (site !== undefined) {
    const window = Math.max(load - 1.5 * site.layout.session, load / 4);
    return Math.ceil(window / MILLISECOND) * MILLISECOND;
  }
  return Math.floor(FAULT_WINDOW * Math.min(scale, Math.max(1, load / LOAD)));
}
