/** Converts the outcome in the journal of an earlier release to today's. */
import { withCauses } from "../../trial/outcome/outages/outages.ts";
import type { BlockedSpan, Cause, Outage, Outcome } from "../../trial/outcome/outcome.ts";

type Lacking<Whole, Name extends keyof Whole> = Omit<Whole, Name> & Partial<Pick<Whole, Name>>;

interface FormerOutage extends Omit<Lacking<Outage, "rejected" | "reported">, "spans"> {
  readonly spans?: readonly BlockedSpan[];
  readonly causes: readonly Lacking<Cause, "root" | "waits">[];
}

export interface StoredOutcome extends Omit<Outcome, "outages"> {
  readonly outages: readonly (Outage | FormerOutage)[];
}

export function outcomeOf(stored: StoredOutcome): Outcome {
  const outages = stored.outages.map((one) => ("causes" in one ? outageOf(one) : one));
  return { ...stored, outages };
}

function outageOf({ spans, causes: stored, ...outage }: FormerOutage): Outage {
  const causes = stored.map((cause) => ({ root: null, waits: [], ...cause }));
  const { partition } = outage;
  const states =
    spans ??
    causes.map(
      ({ from, to, reason }): BlockedSpan => ({
        from,
        to,
        state: "unknown",
        partition,
        description: reason,
      }),
    );
  return { rejected: [], reported: [], ...outage, spans: withCauses(states, causes) };
}
