/** Generates sends and faults whose counts follow from how they are built. Times are in milliseconds. */
import fc from "fast-check";
import type { RecordCounts } from "../../../../src/api/fast-check/cluster-records.ts";
import type { Mode } from "../../../../src/scenario/cluster/mode.ts";

export interface CaseFault {
  readonly kind: "kill" | "pause" | "partition" | "power-off";
  readonly target: string;
  readonly peers?: string;
  readonly at: number;
  readonly lasts: number;
}

export interface Case {
  readonly incident: IncidentName;
  readonly mode: Mode;
  readonly seed: number;
  readonly replicationFactor: number;
  readonly acks: 1 | -1;
  /** When each record is sent to `orders-0`. */
  readonly sends: readonly number[];
  /** The value of each record, for the ways in that allow any value. */
  readonly values: readonly (string | null)[];
  readonly faults: readonly CaseFault[];
  readonly duration: number;
  readonly expected: RecordCounts;
}

interface Incident extends Partial<Pick<Case, "replicationFactor" | "acks">> {
  readonly faults: readonly (Omit<CaseFault, "at" | "lasts"> & Partial<CaseFault>)[];
  /** What happens to the records that were sent before the fault. */
  readonly before?: "lost";
  /** If set, records are also sent right after the fault starts, with this result. */
  readonly during?: "kept" | "lost" | "duplicated";
}

const FAULT_AT = 4_000;
const RECOVERED_AT = 22_000;
const LEADER = "leader(orders-0)";
const FOLLOWERS = "followers(orders-0)";

const INCIDENTS = {
  "no fault": { faults: [] },
  "the leader crashes": { faults: [{ kind: "kill", target: LEADER }], during: "kept" },
  "the leader loses power": { faults: [{ kind: "power-off", target: LEADER }] },
  "the leader pauses": { faults: [{ kind: "pause", target: LEADER }] },
  "the followers are cut off": { faults: [{ kind: "partition", target: FOLLOWERS }] },
  "the only replica crashes": { replicationFactor: 1, faults: [{ kind: "kill", target: LEADER }] },
  "the only replica loses power": {
    replicationFactor: 1,
    faults: [{ kind: "power-off", target: LEADER }],
    before: "lost",
  },
  "all replicas lose power": { faults: [{ kind: "power-off", target: "brokers" }], before: "lost" },
  "an isolated leader acknowledges alone": {
    acks: 1,
    faults: [{ kind: "partition", target: LEADER, peers: "servers" }],
    during: "lost",
  },
  // The paused followers delay the response until the leader is dead, but they get the record.
  "the leader crashes before it responds": {
    faults: [
      { kind: "pause", target: FOLLOWERS, lasts: 500 },
      { kind: "kill", target: LEADER, at: FAULT_AT + 400 },
    ],
    during: "duplicated",
  },
} satisfies { readonly [name: string]: Incident };

type IncidentName = keyof typeof INCIDENTS;
const NAMES = Object.keys(INCIDENTS) as IncidentName[];

/** This many consecutive cases have every incident on both control planes. */
export const ROUND = 2 * NAMES.length;

const CHOICES = fc.record({
  seed: fc.nat(99_999),
  before: fc.integer({ min: 1, max: 6 }),
  during: fc.integer({ min: 1, max: 3 }),
  after: fc.nat(3),
  lasts: fc.integer({ min: 6_000, max: 9_000 }),
  values: fc.array(fc.constantFrom("a", "a", "a [2]", "é", "", null), {
    minLength: 12,
    maxLength: 12,
  }),
});

function burst(from: number, length: number): number[] {
  return Array.from({ length }, (_, i) => from + 50 * i);
}

export function generateCases(count: number, seed: number): Case[] {
  return fc.sample(CHOICES, { numRuns: count, seed, unbiased: true }).map((choice, i) => {
    const name = NAMES[(i >> 1) % NAMES.length] as IncidentName;
    const incident: Incident = INCIDENTS[name];
    const { before, after, lasts } = choice;
    const duplicated = incident.during === "duplicated" ? 1 : 0;
    const during = incident.during === undefined ? 0 : duplicated || choice.during;
    // A record just before the fault renews the followers' fetches, so that they do not expire during it.
    const sends = [
      ...burst(1_000, before - 1),
      FAULT_AT - 200,
      ...burst(FAULT_AT + 150, during),
      ...burst(RECOVERED_AT, after),
    ];
    const lost =
      (incident.before === "lost" ? before : 0) + (incident.during === "lost" ? during : 0);
    return {
      incident: name,
      mode: i % 2 === 0 ? "kraft" : "zookeeper",
      seed: choice.seed,
      replicationFactor: incident.replicationFactor ?? 3,
      acks: incident.acks ?? -1,
      sends,
      values: choice.values.slice(0, sends.length),
      faults: incident.faults.map((fault) => ({ at: FAULT_AT, lasts, ...fault })),
      // With nothing left to send, the trial ends before the cluster has noticed the fault.
      duration: during + after === 0 ? FAULT_AT + 100 : RECOVERED_AT + 5_000,
      expected: { acknowledged: sends.length, lost, deleted: 0, duplicated, outOfOrder: 0 },
    };
  });
}
