/**
 * Remembers which faults, operator actions and settings came from a generator. Those may miss by chance,
 * whereas everything that a user wrote must take effect.
 */
import type { LayerName } from "../../faults/dense-layers.ts";
import type { Micros } from "../../sim/index.ts";
import type { MaxDown } from "./fault-plan-options.ts";
import type { SurvivableLoss } from "./survivable-losses.ts";

/** A node that only some workloads have. `trialProperty` resolves it once the workload is known. */
export type WorkloadRole = "consumer" | "producer" | "coordinator";

/** The target of each role, or undefined if the workload lacks it. */
export type WorkloadNodes = { readonly [Role in WorkloadRole]: string | undefined };

export interface Origin {
  /** The user's options that this entry exercises, such as `target "b1"`. */
  readonly options: readonly string[];
  /** The `within` option, if the user set it. */
  readonly within?: Micros | undefined;
  /** The `maxDuration` option, if the user set it. */
  readonly maxDuration?: Micros | undefined;
  /** The `maxDown` option, if the user set it. */
  readonly maxDown?: MaxDown | undefined;
  /** True if the fault was generated to outlast a client's timeout. */
  readonly isLong?: boolean;
  /** The `dense` option, if the fault is part of a dense plan. */
  readonly dense?: true | LayerName;
  /** True for an operator action that only gives the quorum something to write. */
  readonly isBackground?: true;
  /** True if the fault is part of a mixed plan. */
  readonly isMixed?: true;
  /** Why Kafka survives the fault, if a mixed plan destroys data with it. */
  readonly loss?: SurvivableLoss;
  /** The roles that replace the fault's target and peers. */
  readonly target?: WorkloadRole | undefined;
  readonly peers?: WorkloadRole | undefined;
}

/** How messages name a piece of a property's input, such as `the target "b1"`. */
export function nameOfInput(type: string, name: unknown): string {
  return `the ${type} "${name}"`;
}

const origins = new WeakMap<object, Origin>();

export function withOrigin<Entry extends object>(entry: Entry, origin: Origin): Entry {
  origins.set(entry, origin);
  return entry;
}

/** Returns undefined for an entry that a user wrote. */
export function originOf(entry: object): Origin | undefined {
  return origins.get(entry);
}

export function hasLongFault(faults: readonly object[]): boolean {
  return faults.some((fault) => originOf(fault)?.isLong);
}

export function maxDownOf(faults: readonly object[]): MaxDown | undefined {
  return faults.map((fault) => originOf(fault)?.maxDown).find(Boolean);
}

/** The generated consumers for which the user did not choose how they commit. */
export const withDefaultCommit = new WeakSet<object>();

/** For each result of `settings()`, the names in it that the user did not ask for. */
export const variations = new WeakMap<object, readonly string[]>();

/** Returns the names of the settings that the user asked for. */
export function writtenNames(generated: object): string[] {
  return Object.entries(generated).flatMap(([name, value]) =>
    value === undefined || variations.get(generated)?.includes(name) ? [] : name,
  );
}
