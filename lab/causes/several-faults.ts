/** Generates small trials with two or three harmful faults, every `acks`, and groups that commit early or late. */
import fc from "fast-check";

export interface HarmfulFault {
  readonly kind: string;
  /** The target and the other fields. */
  readonly rest: string;
  /** Milliseconds into the load. No two faults of a trial start together. */
  readonly at: number;
  readonly lasts: number;
}

export interface SeveralFaults {
  readonly seed: string;
  /** The scenario without its faults. */
  readonly base: string;
  readonly faults: readonly HarmfulFault[];
}

/** `$` is a broker, and `#` starts the name of a server of the quorum. */
const HARMFUL = [
  "kill: $",
  "stop: $",
  "pause: $",
  "power-off: $, unsynced: lost",
  "power-off: brokers, unsynced: lost",
  "wipe-disk: $",
  'wipe-disk: "b2, b3"',
  "partition: $",
  "partition: $, peers: servers",
  "partition: $, peers: brokers",
  "partition: $, peers: clients",
  "partition: $, direction: out",
  'partition: $, peers: "#1, #2, #3"',
  "partition: p1, direction: in",
  "clog: $",
  "kill: c1",
  "pause: c1",
  'kill: "#1, #2"',
  'pause: "#2, #3"',
  'partition: #3, peers: "#1, #2"',
  'partition: #1, peers: "#2, #3"',
  'partition: "#1, #2, #3", peers: brokers',
  "kill: brokers",
  'partition: "#1, #2, #3", peers: "#1, #2, #3"',
];

const CONSUMERS = [
  "{}",
  "{ group: app, commit: before, processing: 150ms }",
  "{ group: app, count: 2, commit: after, processing: 50ms }",
  "{ group: app, count: 2, commit: auto }",
  "{ group: app, commit: auto, config: { auto.offset.reset: latest } }, {}",
];

const FAULT = fc.record({
  form: fc.constantFrom(...HARMFUL),
  broker: fc.constantFrom("b1", "b1", "b2", "b3"),
  at: fc.integer({ min: 2000, max: 7000 }),
  lasts: fc.constantFrom(2000, 3000, 4500, 6000),
});

const TRIAL = fc.record({
  isKRaft: fc.boolean(),
  replicas: fc.constantFrom("[1]", "[1, 2]", "[1, 2, 3]", "[1, 2, 3]", "[1, 2, 3], [2, 3, 1]"),
  acks: fc.constantFrom("all", "all", "1", "0"),
  isIdempotent: fc.boolean(),
  isUnclean: fc.boolean(),
  minIsr: fc.constantFrom(1, 2),
  consumers: fc.constantFrom(...CONSUMERS),
  faults: fc.uniqueArray(FAULT, { minLength: 2, maxLength: 3, selector: ({ at }) => at }),
});

export function sampleSeveralFaults(count: number, seed: number): SeveralFaults[] {
  return fc.sample(fc.noBias(TRIAL), { numRuns: count, seed }).map((trial, i) => ({
    seed: String(i + 1),
    faults: trial.faults.map(({ form, broker, at, lasts }) => {
      const [kind = ""] = form.split(":");
      const rest = form.slice(kind.length + 2).replace("$", broker);
      return { kind, at, lasts, rest: rest.replaceAll("#", trial.isKRaft ? "ctl" : "zk") };
    }),
    base: `name: several-faults
description: Two or three harmful faults.
kafka: ${trial.isKRaft ? "4.4" : "3.9"}
timeouts: fast
duration: 14s
converge: 30s
cluster:
  brokers: 3
  ${trial.isKRaft ? "controllers" : "zookeeper"}: 3
  config: { offsets.topic.num.partitions: 1 }
topics:
  - name: orders
    replicas: [${trial.replicas}]
    config:
      min.insync.replicas: ${trial.replicas === "[1]" ? 1 : trial.minIsr}
      unclean.leader.election.enable: ${trial.isUnclean}
producers:
  - rate: 5
    config: { acks: ${trial.acks}, enable.idempotence: ${trial.acks === "all" && trial.isIdempotent} }
consumers: [${trial.consumers}]
`,
  }));
}

export function textOf({ base, faults }: SeveralFaults): string {
  const lines = faults.map(
    ({ kind, rest, at, lasts }) => `  - { ${kind}: ${rest}, at: ${at}ms, for: ${lasts}ms }\n`,
  );
  return `${base}faults:\n${lines.join("")}`;
}
