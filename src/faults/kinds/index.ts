/** Every kind of fault. Types, schemas, messages and documentation are derived from this list. */
import type { DeclaredEffects, EffectsOf } from "../../observe/declared-effects.ts";
import { DISK_HANG, NEW_ADDRESS, SLOW_RECOVERY } from "./brokers.ts";
import { CLOCK_DRIFT, CLOCK_JUMP, CLOCK_OFFSET } from "./clocks.ts";
import { BIT_ROT, DISK_FULL, DISK_STALL, IO_ERROR, LYING_FSYNC, SLOW_DISK } from "./disks.ts";
import type { Kind } from "./kind.ts";
import { BANDWIDTH, CAPACITY, CLOG, HALF_OPEN, LATENCY, LOSS, RESET, SWIZZLE } from "./links.ts";
import { DELAY_MESSAGES, DROP_MESSAGES, DUPLICATE_MESSAGES, REORDER_MESSAGES } from "./messages.ts";
import { PARTITION } from "./partition.ts";
import { CRASH_POINT, POWER_OFF, WIPE_DISK } from "./power.ts";
import {
  FAST_RESTART,
  KILL,
  PAUSE,
  ROLLING_RESTART,
  SESSION_EXPIRY,
  SLOW,
  STOP,
} from "./processes.ts";
import { REJECT_REQUESTS } from "./requests.ts";
import { THREAD_STALL } from "./threads.ts";

/** The order matters: the nemesis generates faults in this order, so changing it changes every plan. */
const ALL = [
  KILL,
  STOP,
  ROLLING_RESTART,
  POWER_OFF,
  PAUSE,
  SLOW,
  FAST_RESTART,
  CRASH_POINT,
  PARTITION,
  CLOG,
  SWIZZLE,
  LATENCY,
  LOSS,
  BANDWIDTH,
  RESET,
  HALF_OPEN,
  SESSION_EXPIRY,
  DROP_MESSAGES,
  DELAY_MESSAGES,
  DUPLICATE_MESSAGES,
  REORDER_MESSAGES,
  CLOCK_OFFSET,
  CLOCK_DRIFT,
  CLOCK_JUMP,
  LYING_FSYNC,
  SLOW_DISK,
  DISK_STALL,
  DISK_FULL,
  IO_ERROR,
  BIT_ROT,
  WIPE_DISK,
  THREAD_STALL,
  DISK_HANG,
  SLOW_RECOVERY,
  NEW_ADDRESS,
  REJECT_REQUESTS,
  CAPACITY,
];

/** One fault as a plan stores it: its kind, target, times in microseconds, and the fields of its kind. */
export type Fault = NonNullable<(typeof ALL)[number]["fault"]>;

/** The name of a kind of fault, such as `kill` or `partition`. */
export type FaultKind = Fault["kind"];

export const FAULT_KINDS: readonly FaultKind[] = ALL.map(({ kind }) => kind);

export const KINDS = Object.fromEntries(ALL.map((one) => [one.kind, one])) as {
  readonly [K in FaultKind]: Kind;
};

/** The kinds that take `for: ever`. */
export const PERMANENT_KINDS: readonly FaultKind[] = FAULT_KINDS.filter(
  (kind) => "mayBePermanent" in KINDS[kind].duration,
);

const GENERATED = FAULT_KINDS.filter(
  (kind) => !KINDS[kind].needsService && !KINDS[kind].needsNaming,
);

/** The kinds that generators choose from, so that a seed has the same plan on both backends. */
export const MODEL_FAULT_KINDS: readonly FaultKind[] = GENERATED.filter(
  (kind) => !KINDS[kind].needsReal,
);

/** The kinds that do not need a broker, so that a generator can aim them at any server. */
export const GENERAL_FAULT_KINDS: readonly FaultKind[] = GENERATED.filter(
  (kind) => !KINDS[kind].needsBroker,
);

/** Returns what a fault does, as its kind declares it. */
export const effectsOf: EffectsOf = (fault) => {
  const kind = KINDS[fault.kind as FaultKind];
  // A fault that has been applied has its fields in `fault`.
  return kind.otherEffects?.((fault as { fault?: Fault }).fault ?? fault) ?? kind.effects;
};

/** Returns the effects of a fault in the notation of scenario files. It has none if it names no kind. */
export function effectsOfWritten(fault: object): DeclaredEffects {
  const kind = Object.keys(fault).find(isFaultKind);
  return kind === undefined ? {} : effectsOf({ ...fault, kind });
}

export function isFaultKind(word: string): word is FaultKind {
  return Object.hasOwn(KINDS, word);
}
