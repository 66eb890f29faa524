/** A test double for a trial's outcome. */
import type { Outcome } from "../outcome.ts";

/** Defaults to 100 records, each acknowledged after 2 ms. */
export function fakeOutcome(changes: Partial<Outcome> = {}): Outcome {
  const latency = { count: 100, p50: 2000, p90: 2000, p99: 2000, max: 2000 };
  return {
    acknowledged: 100,
    lost: 0,
    unreadable: 0,
    deleted: 0,
    duplicated: 0,
    outOfOrder: 0,
    skipped: 0,
    reprocessed: 0,
    lag: null,
    backlogs: [],
    unsent: 0,
    refused: 0,
    indeterminate: 0,
    partitions: [],
    outages: [],
    longestOutage: 0,
    downtime: { writes: changes.longestOutage ?? 0, reads: changes.longestOutage ?? 0 },
    controllerElections: 0,
    available: { writes: 1, reads: 1 },
    actuallyAvailable: changes.available ?? { writes: 1, reads: 1 },
    failover: { count: 0, longest: 0 },
    latency: { ...latency, classes: [[2000, 100]] },
    ...changes,
  };
}
