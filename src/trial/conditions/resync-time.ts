/** The words for the time that restarted brokers took to be in sync, which `--fail-on resync>30s` limits. */
import { type Micros, SECOND } from "../../sim/index.ts";
import type { Resync } from "../outcome/health/resync-watch.ts";
import { briefly } from "../phrases.ts";

/** The load would have added little to a shorter one. */
const LONG_COPY: Micros = 30 * SECOND;

/** Says how a trial breaks a limit, or returns null if it does not. */
export function exceededResync(resync: Resync | undefined, limit: Micros): string | null {
  if (resync === undefined) return null;
  const { broker, time, state } = resync;
  if (time <= limit) return null;
  return `${broker} took ${state === "unknown" ? "at least " : ""}${briefly(time)} to be in sync after its restart`;
}

export function formatResync({ broker, time, state, brokers, afterLoad }: Resync): string {
  if (state === "unknown") return `${broker} not yet in sync ${briefly(time)} after its restart`;
  const slowest = brokers > 1 ? ` (slowest of ${brokers})` : "";
  const caveat = afterLoad === broker && time >= LONG_COPY ? ", once the load had ended" : "";
  return `${broker} in sync after ${briefly(time)}${slowest}${caveat}`;
}
