/** Describes writes to Redis. They count when they happen, because Redis may evict or lose a key later. */
import type { KeyWrite } from "../neighbors/service-host.ts";
import type { EffectNames } from "./names.ts";

/** These clean up, and store nothing. */
const REMOVES = /DEL$|^UNLINK$|EXPIRE|^PERSIST$|REM|POP|TRIM$|^FLUSH|^XACK$/;
const EXPIRES = /^(P?EXPIRE|P?SETEX|SET .*\b[EP]X)/i;
const SCRIPT = /^(EVAL|FCALL)/;
/** Repeating these changes the data again. */
const ACCUMULATES = /^Redis (H?INCR|DECR|ZINCR|[LR]PUSH|APPEND|XADD)/;

/** For example, `Redis INCR order:*`. Null for a command that is no effect. */
export function placeOfWrite(
  { command: [first = "", key = ""] }: KeyWrite,
  names: EffectNames,
): string | null {
  const name = first.toUpperCase();
  if (REMOVES.test(name)) return null;
  if (SCRIPT.test(name)) return "Redis script";
  return placeOfKey(names.secrets.traffic.restore(key), names, `Redis ${name} `);
}

/** For example, `Redis order:*`. */
export function placeOfKey(key: string, names: EffectNames, prefix = "Redis "): string {
  return names.of(key, {
    prefix,
    generalize: (text) => text.replace(/[^:]*[\d@][^:]*/g, "*"),
  });
}

export const accumulates = (place: string): boolean => ACCUMULATES.test(place);

/** The keys that commands such as INCR have added to. */
export function accumulatedKeys(writes: readonly KeyWrite[], names: EffectNames): Set<string> {
  return new Set(
    writes.flatMap(({ command: [name = "", key = ""] }) =>
      accumulates(`Redis ${name.toUpperCase()}`) ? names.secrets.traffic.restore(key) : [],
    ),
  );
}

/** The keys that commands have given a time to live. */
export function expiringKeys(writes: readonly KeyWrite[], names: EffectNames): Set<string> {
  return new Set(
    writes.flatMap(({ command: [name = "", key = "", , ...options] }) =>
      EXPIRES.test([name, ...options].join(" ")) ? names.secrets.traffic.restore(key) : [],
    ),
  );
}
