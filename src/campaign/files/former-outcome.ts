/** Converts the outcome in the journal of an earlier release to today's. */

import { covered } from "../../observe/spans.ts";
import type { Micros } from "../../sim/index.ts";
import { withExistingData } from "../../trial/outcome/existing-counts.ts";
import type { ExistingSkip } from "../../trial/outcome/existing-outcome.ts";
import { withCauses } from "../../trial/outcome/outages/outages.ts";
import type {
  BlockedSpan,
  Cause,
  Outage,
  Outcome,
  ScopeOutcome,
} from "../../trial/outcome/outcome.ts";

type Lacking<Whole, Name extends keyof Whole> = Omit<Whole, Name> & Partial<Pick<Whole, Name>>;

interface FormerOutage extends Omit<Lacking<Outage, "rejected" | "reported">, "spans"> {
  readonly spans?: readonly BlockedSpan[];
  readonly causes: readonly Lacking<Cause, "root" | "waits">[];
}

type Added =
  | "reprocessed"
  | "unsent"
  | "controllerElections"
  | "lag"
  | "backlogs"
  | "downtime"
  | "actuallyAvailable";

export interface StoredOutcome extends Omit<Lacking<Outcome, Added>, "outages"> {
  readonly outages: readonly (Outage | FormerOutage)[];
}

export function outcomeOf(stored: StoredOutcome): Outcome {
  const outcome = withAddedFields(stored);
  const { existing } = outcome;
  if (existing === undefined || countsExistingData(stored)) return outcome;
  const skips = existing.skips?.map(skipOf);
  return withExistingData(outcome, { ...existing, ...(skips && { skips }) });
}

/** Release 2.0.0 left harmed existing data out of the counts of records. */
function countsExistingData({ volumes = {} }: StoredOutcome): boolean {
  return Object.values(volumes).some(({ existing }) => existing !== undefined);
}

/** The usual size of a batch of existing data. */
const BATCH_BYTES = 16 * 1024;

/** A stored skip has its bytes, but no offsets, time or cause. */
function skipOf({ client, partition, bytes }: ExistingSkip): ExistingSkip {
  const offsets = [0, Math.ceil(bytes / BATCH_BYTES) - 1] as const;
  return { client, partition, bytes, offsets, at: 0, cause: null };
}

function withAddedFields(stored: StoredOutcome): Outcome {
  const outages = stored.outages.map((one) => ("causes" in one ? outageOf(one) : one));
  const timeWithout = (kind: Outage["of"]): Micros =>
    covered(outages.filter(({ of }) => of === kind));
  return {
    reprocessed: 0,
    unsent: 0,
    controllerElections: 0,
    lag: null,
    backlogs: [],
    // A journal lists only the longest outage of each kind, so this is a lower bound.
    downtime: { writes: timeWithout("writes"), reads: timeWithout("reads") },
    // The stored share of reads leaves out the time without a leader, and would mislead.
    actuallyAvailable: { writes: stored.available.writes, reads: null },
    ...(stored.health && !stored.topicHealth && { isHealthUndivided: true }),
    ...(stored.load && !stored.scopes && { scopes: [wholeLoadOf(stored)] }),
    ...stored,
    outages,
  };
}

/**
 * A limit on latency holds for each topic.
 * An outcome without topics has its load as that of a nameless one.
 */
function wholeLoadOf(stored: StoredOutcome): ScopeOutcome {
  const { acknowledged, lost, unreadable, duplicated, outOfOrder, skipped, load } = stored;
  const { reprocessed = 0, refused, indeterminate, lag = null, longestOutage } = stored;
  const counts = { acknowledged, lost, unreadable, duplicated, outOfOrder, skipped, reprocessed };
  const figures = { ...counts, refused, indeterminate, lag, longestOutage, ...(load && { load }) };
  return { kind: "topic", name: "", related: [], figures };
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
