/** Describes a fault without its time, as in `partition b1 for 12s (peers b2, b3)`. */
import type { Fault } from "../../faults/plan.ts";
import { toWritten } from "../../faults/written.ts";
import { formatTime } from "../../sim/index.ts";

export function describeFault(fault: Fault): string {
  // A recorded plan uses this target for a fault that matched no node.
  if (fault.target === "none") return `${fault.kind}: the target matched no node`;
  const { at: _at, [fault.kind]: target, for: _for, ...rest } = toWritten(fault);
  const details = Object.entries(rest).map(([key, value]) => `${key} ${value}`);
  const extra = details.length === 0 ? "" : ` (${details.join(", ")})`;
  return `${fault.kind} ${target}${formatFaultDuration(fault)}${extra}`;
}

/** For example ` for 12s`. Empty if the fault has no duration of its own. */
export function formatFaultDuration(fault: Fault): string {
  const { for: duration } = toWritten(fault);
  if (duration === undefined) return "";
  // Recorded plans can have durations such as `5965026us`. Show those as `5.965s`.
  const odd = typeof duration === "string" && duration.length > 6;
  return ` for ${odd ? formatTime(fault.duration ?? 0) : duration}`;
}
