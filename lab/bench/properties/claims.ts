/** False claims about Kafka, as a new user might state them. They use the default faults of the generators. */
import {
  settings,
  type TrialArbitraries,
  type TrialPredicate,
  workloads,
} from "../../../entries/fast-check.ts";

export interface FalseClaim {
  readonly claim: string;
  readonly parts: TrialArbitraries;
  readonly predicate: TrialPredicate;
}

export const FALSE_CLAIMS: readonly FalseClaim[] = [
  {
    claim: "min.insync.replicas=3 makes acks=1 safe",
    parts: { settings: settings({ acks: 1, "min.insync.replicas": 3 }) },
    predicate: ({ outcome }) => outcome.lost === 0,
  },
  {
    claim: "Flushing every record makes unclean elections safe",
    parts: { settings: settings({ "unclean.leader.election.enable": true, "flush.messages": 1 }) },
    predicate: ({ outcome }) => outcome.lost === 0,
  },
  {
    claim: "One request in flight prevents duplicates without idempotence",
    parts: {
      settings: settings({
        "enable.idempotence": false,
        "max.in.flight.requests.per.connection": 1,
      }),
    },
    predicate: ({ outcome }) => outcome.duplicated === 0,
  },
  {
    claim: "Two requests in flight are too few to reorder records without idempotence",
    parts: {
      settings: settings({
        "enable.idempotence": false,
        "max.in.flight.requests.per.connection": 2,
      }),
    },
    predicate: ({ outcome }) => outcome.outOfOrder === 0,
  },
  {
    claim: "With three replicas, no outage lasts five seconds",
    parts: {},
    predicate: ({ outcome }) => outcome.longestOutage < 5_000_000,
  },
  {
    claim: "Without retries, a producer always learns whether its write was stored",
    parts: { settings: settings({ "enable.idempotence": false, retries: 0 }) },
    predicate: ({ outcome }) => outcome.indeterminate === 0,
  },
  {
    claim: "A group that commits after processing handles each record once",
    parts: { workload: workloads({ kind: "group" }) },
    predicate: ({ outcome }) => outcome.reprocessed === 0,
  },
  {
    claim: "A group with auto.offset.reset=latest skips nothing once it has started",
    parts: {
      workload: workloads({ kind: "group" }),
      settings: settings({ "auto.offset.reset": "latest" }),
    },
    predicate: ({ outcome }) => outcome.skipped === 0,
  },
  {
    claim: "Every transaction commits unless the application aborts it",
    parts: { workload: workloads({ kind: "transactions" }) },
    predicate: ({ transfers }) => (transfers?.never ?? 0) <= (transfers?.givenUp ?? 0),
  },
  {
    claim: "A transactional producer always learns that its transaction committed",
    parts: { workload: workloads({ kind: "transactions" }) },
    predicate: ({ transfers }) => !transfers?.episodes.some(({ fate }) => fate === "once"),
  },
];
