/** The message that starts a native program's turn. */
import { MILLISECOND, type ProcessContext } from "../../../src/sim/index.ts";
import { longOf, messageOf } from "../protocol.ts";

/** Gives the time on both of the machine's clocks, to the microsecond. */
export function timeMessage(context: ProcessContext): Buffer {
  const { clock } = context.machine;
  const withinMilli = BigInt(context.now() + clock.wallOffset) % 1000n;
  const millis = BigInt(clock.wallMillis(context.kernel.now));
  const wall = millis * BigInt(MILLISECOND) + ((withinMilli + 1000n) % 1000n);
  return messageOf("T", context.now() * 1000, longOf(wall * 1000n));
}
