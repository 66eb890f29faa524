/** The words for the time that restarted brokers took to be in sync, which `--fail-on resync>30s` limits. */
import { type Micros, SECOND } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";
import type { Resync } from "../outcome/health/resync-watch.ts";
import { briefly } from "../phrases.ts";

/** Says how a trial breaks a limit, or returns null if it does not. */
export function exceededResync(resync: Resync | undefined, limit: Micros): string | null {
  if (resync === undefined) return null;
  const { broker, time, state } = resync;
  if (time <= limit) return null;
  return `${broker} took ${state === "unknown" || resync.isShortened ? "at least " : ""}${briefly(time)} to be in sync after its restart${formatRecovery(resync)}`;
}

/** Recovery reads the active segments whole, so smaller ones shorten it. */
function formatRecovery({ recovery = 0, isShutdownCutShort }: Resync): string {
  const longer = `raise the fault's "for" or num.recovery.threads.per.data.dir`;
  if (recovery < SECOND)
    return isShutdownCutShort ? `; its shutdown was cut short (${longer})` : "";
  const advice = isShutdownCutShort
    ? `after its shutdown was cut short (${longer}, or lower segment.bytes)`
    : "(lower segment.bytes or segment.ms)";
  return `, including ${briefly(recovery)} to recover its logs ${advice}`;
}

export function formatResync(resync: Resync): string {
  return formatTimeToSync(resync) + (resync.underLoad ? "" : formatRecovery(resync));
}

function formatTimeToSync(resync: Resync): string {
  const { broker, time, state, brokers, afterLoad, underLoad } = resync;
  if (state === "unknown") return `${broker} not yet in sync ${briefly(time)} after its restart`;
  if (underLoad !== undefined) {
    const left =
      underLoad.bytesLeft > 0 ? `, with ${formatSize(underLoad.bytesLeft)} left to copy` : "";
    return `${afterLoad} not yet in sync when the load ended, ${briefly(underLoad.time)} after its restart${left}`;
  }
  const slowest = brokers > 1 ? ` (slowest of ${brokers})` : "";
  const other =
    afterLoad === undefined || afterLoad === broker ? "" : `, ${afterLoad} without load`;
  const caveat = resync.isShortened ? ", without load" : other;
  return `${broker} in sync after ${briefly(time)}${slowest}${caveat}`;
}
