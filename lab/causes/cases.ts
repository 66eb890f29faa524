/** Generates small trials with one severe fault and two light ones. Twins decide whether they do harm. */
import fc from "fast-check";

export interface WrittenFault {
  readonly kind: string;
  /** Milliseconds into the load. No two faults of a case start together. */
  readonly at: number;
  /** The target and the other fields. */
  readonly rest: string;
}

export interface Case {
  readonly seed: string;
  /** The scenario without its faults. */
  readonly base: string;
  readonly faults: readonly WrittenFault[];
  /** The severe one among `faults`. */
  readonly suspect: WrittenFault;
}

/** b1 is the first leader. */
const SEVERE = [
  "kill: $, for: 5s",
  "stop: $, for: 5s",
  "pause: $, for: 5s",
  "power-off: $, for: 4s, unsynced: lost",
  "power-off: brokers, for: 2s, unsynced: lost",
  "wipe-disk: $, for: 3s",
  "crash-point: $, for: 5s, step: write, nth: 3, by: power-off",
  "disk-full: $, for: 5s",
  "io-error: $, for: 5s",
  "partition: $, for: 6s",
  "partition: $, for: 6s, peers: servers",
  "partition: $, for: 4s, peers: clients",
  "partition: $, for: 5s, direction: out",
  "session-expiry: $, for: 6s",
  "clog: $, for: 4s",
  "half-open: $",
  "latency: $, for: 5s, by: 1500ms",
  "drop-messages: $, for: 4s, type: Produce.request",
  "latency: b2, for: 6s, by: 800ms, peers: b1",
  "disk-stall: $, for: 5s",
];

const LIGHT = [
  "latency: $, for: 6s, by: 5ms",
  "slow: $, for: 6s, by: 100us",
  "slow-disk: $, for: 6s, by: 10ms",
  "bandwidth: $, for: 6s, bytesPerSecond: 5000000",
  "loss: $, for: 4s, rate: 0.1%",
  "loss: p1, for: 6s, rate: 1%",
  "loss: c1, for: 6s, rate: 2%",
  "delay-messages: $, for: 6s, peers: p1, type: Produce.request, by: 150ms",
  "lying-fsync: $, for: 6s",
  "clock-drift: $, for: 6s, ppm: 200",
  "pause: $, for: 100ms",
  "clog: $, for: 100ms",
  "partition: $, for: 100ms",
  "reset: $",
  "kill: b4, for: 3s",
  "disk-full: b4, for: 3s",
  "kill: #, for: 3s",
];

function faultFrom(
  forms: readonly string[],
  targets: readonly string[],
  [min, max]: readonly [number, number],
): fc.Arbitrary<WrittenFault> {
  return fc
    .tuple(fc.constantFrom(...forms), fc.constantFrom(...targets), fc.integer({ min, max }))
    .map(([form, target, at]) => {
      const [kind = ""] = form.split(":");
      return { kind, at, rest: form.slice(kind.length + 2).replace("$", target) };
    });
}

const light = faultFrom(LIGHT, ["b1", "b2", "b3"], [1000, 9000]);

export function sampleCases(clients: string, count: number, seed: number): Case[] {
  const cases = fc.record({
    isKRaft: fc.boolean(),
    replicas: fc.constantFrom("1", "1, 2", "1, 2, 3", "1, 2, 3"),
    acks: fc.constantFrom("all", "all", "1", "1", "0"),
    isUnclean: fc.boolean(),
    minIsr: fc.constantFrom(1, 2),
    consumer: fc.constantFrom("{}", "{ group: app }"),
    faults: fc
      .tuple(faultFrom(SEVERE, ["b1", "b1", "b1", "b2"], [4000, 6000]), light, light)
      .filter((faults) => new Set(faults.map(({ at }) => at)).size === faults.length),
  });
  return fc.sample(fc.noBias(cases), { numRuns: count, seed }).map((one, i) => ({
    seed: String(i + 1),
    suspect: one.faults[0],
    faults: one.faults
      .map((fault) => ({ ...fault, rest: fault.rest.replace("#", one.isKRaft ? "ctl3" : "zk1") }))
      .sort((a, b) => a.at - b.at),
    base: `name: causes
description: One harmful fault among harmless ones.
kafka: ${one.isKRaft ? "4.4" : "3.9"}
clients: ${clients}
timeouts: fast
duration: 12s
cluster: { brokers: 4, ${one.isKRaft ? "controllers" : "zookeeper"}: 3 }
topics:
  - name: orders
    replicas: [[${one.replicas}]]
    config:
      min.insync.replicas: ${one.replicas === "1" ? 1 : one.minIsr}
      unclean.leader.election.enable: ${one.isUnclean}
      ${one.faults[0].kind === "disk-stall" ? "flush.messages: 1" : ""}
producers: [{ rate: 5, config: { acks: ${one.acks}, enable.idempotence: ${one.acks === "all"} } }]
consumers: [${one.consumer}]
`,
  }));
}

export function scenarioText({ base, faults }: Case): string {
  const lines = faults.map(({ kind, at, rest }) => `  - { ${kind}: ${rest}, at: ${at}ms }\n`);
  return `${base}faults:\n${lines.join("")}`;
}
