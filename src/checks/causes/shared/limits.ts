/** What the settings alone keep clients from doing. */

/** The most bytes that a batch of one record needs, besides the key and the value. */
const RECORD_OVERHEAD = 87;

/** A setting that makes some or all writes of these producers to a topic fail. */
export interface WriteLimit {
  readonly topic: string;
  readonly producers: readonly string[];
  readonly rejects: "all" | "keyless" | "unbuffered" | { readonly largerThan: number };
  /** Names the setting and its value. */
  readonly because: string;
}

/** A workload that no coordinator would ever serve. */
export interface UnservedClients {
  readonly workload: "transfers" | "streams";
  /** Names the setting and its value. */
  readonly because: string;
}

/** What follows from the settings alone. Only settings that never change during the trial count. */
export interface ConfiguredLimits {
  readonly writeLimits?: readonly WriteLimit[];
  readonly unserved?: readonly UnservedClients[];
  /** Why the coordinator cannot store any group. Absent if it can. */
  readonly groupLimit?: string;
}

export function sizeOf({ key, value }: { key: string | null; value: string | null }): number {
  return (key?.length ?? 0) + (value?.length ?? 0) + RECORD_OVERHEAD;
}
