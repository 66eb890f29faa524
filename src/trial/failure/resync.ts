/** The words for the time that restarted brokers took to be in sync, which `--fail-on resync>30s` limits. */
import type { Micros } from "../../sim/index.ts";
import type { Resync } from "../outcome/health/resync-watch.ts";
import { briefly } from "../phrases.ts";

/** Says how a trial breaks a limit, or returns null if it does not. */
export function exceededResync(resync: Resync | undefined, limit: Micros): string | null {
  if (resync === undefined) return null;
  const { broker, time, state } = resync;
  if (time <= limit) return null;
  return `${broker} took ${state === "unknown" ? "at least " : ""}${briefly(time)} to be in sync after its restart`;
}

export function formatResync({ broker, time, state, brokers }: Resync): string {
  if (state === "unknown") return `${broker} not yet in sync ${briefly(time)} after its restart`;
  const slowest = brokers > 1 ? ` (slowest of ${brokers})` : "";
  return `${broker} in sync ${briefly(time)} after its restart${slowest}`;
}
