/** An outage before `causes.ts` has explained it. */

import { OUTAGE_FROM, type Span, without } from "../../../observe/spans.ts";
import type { Micros } from "../../../sim/index.ts";
import type { Outage } from "../outcome.ts";

export interface Stall extends Omit<Outage, "spans" | "rejected" | "reported"> {
  /** When the client last made progress. For writes, this is the start of the outage. */
  readonly lastGood: Micros;
  /** The spans between a failed send and the next one, in which the producer tried nothing. */
  readonly idle?: readonly Span[];
}

/** Returns the parts of a stall that are outages, leaving out the time in which the client did not try. */
export function outagesWithin(stall: Stall, notTrying: readonly Span[]): Stall[] {
  return without(stall, notTrying)
    .filter(({ from, to }) => to - from >= OUTAGE_FROM)
    .map((part) => ({
      ...stall,
      ...part,
      lastGood: part.from > stall.from ? part.from : stall.lastGood,
    }));
}
