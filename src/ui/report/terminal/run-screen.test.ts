/** The screens of one trial, from a result made by hand. */
import { describe, expect, test } from "vitest";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { fakeOutcome } from "../../../trial/outcome/testing/fake-outcome.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { withFormerNames } from "../../../util/former-names.ts";
import { planLines } from "./plan-lines.ts";
import { openingLines, verdictLines } from "./run-screen.ts";
import { paint } from "./text.ts";

const TEXT = `name: leader-flap
description: The leader of orders-0 goes and comes back, again and again, until somebody loses patience.
cluster: { brokers: { between: [3, 3] } }
topics: [{ name: orders, partitions: 2 }]
producers: [{ count: 2 }]
faults:
  - { kill: leader(orders-0), at: 10s, for: 5s }
expect: { outside: [C-9] }
`;
const resolved = resolveScenario(parseScenarioFile(TEXT, "leader-flap.yaml"), "8831");
const colours = paint(false);

const FINE = fakeOutcome({
  acknowledged: 2_990,
  available: { writes: 1, reads: null },
  latency: { count: 2_990, p50: 1500, p90: 2000, p99: 3000, max: 4000, classes: [] },
});

const HELD: TrialResult = {
  scenario: resolved.scenario,
  seed: "8831",
  variant: null,
  drawn: resolved.drawn,
  verdict: "held",
  why: null,
  violations: [],
  outside: [],
  findings: {},
  fingerprint: "00112233445566ff",
  events: 41_170,
  virtualMicros: 62_000_000,
  goals: ["leader changed"],
  plan: { faults: [{ kind: "kill", at: 11_000_250, duration: 5_000_000, target: "b1" }] },
  phases: [
    { name: "boot", from: 0, to: 1_000_250 },
    { name: "chaos", from: 1_000_250, to: 61_000_250 },
    { name: "final reads", from: 61_000_250, to: 62_000_000 },
  ],
  counts: { acknowledged: 2_990, failed: 3, indeterminate: 7, polled: 6_001 },
  history: [],
  outcome: FINE,
};

function screen(result: TrialResult, picture: readonly string[] = [], verbose = false): string {
  return verdictLines({ result, wallMs: 62, picture, verbose }, colours).join("\n");
}

describe("before the trial", () => {
  const opening = {
    tool: { version: "0.1.0", build: "abc" },
    resolved,
    seed: "8831",
    variant: "no-truncation",
    seedDrawn: false,
    verbose: true,
  };

  test("--verbose: seed first, then all that was drawn, then what breaks", () => {
    const lines = [...openingLines(opening, colours), ...planLines(resolved.scenario, null, true)];
    expect(lines.join("\n")).toMatchInlineSnapshot(`
      "SEED 8831   kafka-trial 0.1.0 (abc)
        scenario     leader-flap: The leader of orders-0 goes and comes back, again
                     and again, until somebody loses patience.
        variant      no-truncation (known to be wrong)
        cluster      Kafka 3.9: 3 ZooKeeper servers, 3 brokers; orders (2 x RF 3); 2
                     producers, 0 consumers; default time-outs; 60s of load
        drawn        cluster.brokers=3
        faults       { kill: leader(orders-0), at: 10s, for: 5s }"
    `);
  });

  test("in short: draws by what they belong to, without what is said or as by default", () => {
    const text = `name: drawn
description: Everything is drawn. For this test.
cluster:
  brokers: { pick: [3] }
  config: { log.segment.bytes: { pick: [4000] }, log.retention.ms: { pick: [604800000] } }
topics: [{ name: orders, config: { min.insync.replicas: { pick: [1] } } }]
producers: [{ count: { pick: [2] }, rate: { pick: [5] }, config: { acks: { pick: ["1"] } } }]
nemesis: { reactive: { pick: [false] } }
maintenance: { operations: [2, 2], kinds: [reassign] }
`;
    const drawn = resolveScenario(parseScenarioFile(text, "drawn.yaml"), "1");
    const lines = openingLines({ ...opening, resolved: drawn, verbose: false }, colours);
    expect(lines.join("\n")).toMatchInlineSnapshot(`
      "SEED 8831   kafka-trial 0.1.0 (abc)
        scenario     drawn: Everything is drawn.
        variant      no-truncation (known to be wrong)
        cluster      Kafka 3.9: 3 ZooKeeper servers, 3 brokers; orders (1 x RF 3); 2
                     producers, 0 consumers; default time-outs; 60s of load
        drawn        brokers: log.segment.bytes=4000
                     orders: min.insync.replicas=1
                     producers: rate=5 acks=1
                     others: nemesis.reactive=false
                     maintenance: reassign orders-0, reassign orders-0
                     1 other setting as by default"
    `);
  });

  test("a nemesis in short: kinds by how often they strike, what is off, the moments", () => {
    const kind = (name: string, every?: number) => ({
      kind: name,
      enabled: every !== undefined,
      description: "",
      count: 0,
      ...(every === undefined ? {} : { every: every * 1_000_000 }),
    });
    const moment = (name: string, enabled: boolean) => ({ ...kind(`when ${name}`), enabled });
    const lines = (moments: ReturnType<typeof moment>[]) => {
      const kinds = [kind("kill", 24), kind("pause", 12), kind("loss", 24), kind("clog")];
      const drawn = [...kinds, ...moments];
      const nemesis = { plan: { faults: [] }, drawn, reactive: null };
      return planLines({ ...resolved.scenario, faults: [] }, nemesis, false);
    };
    expect(lines([])).toEqual([
      "  nemesis      medium intensity; every 12s pause; every 24s kill, loss; off:\n                 clog",
    ]);
    const [a, b, c] = [moment("a", true), moment("b", true), moment("c", false)];
    expect(lines([a, b, c])[1]?.trim()).toBe("dangerous moments: all but c");
    expect(lines([a, c])[1]?.trim()).toBe("dangerous moments: a");
    expect(lines([a, b])[1]?.trim()).toBe("dangerous moments: all");
    expect(lines([c])).toHaveLength(1);
  });

  test("--verbose: a nemesis prints what is on, with its rates, and what is off", () => {
    const drawn = [
      { kind: "kill", enabled: true, description: "about every 12s", count: 3 },
      { kind: "clog", enabled: false, description: "off under this seed", count: 0 },
      {
        kind: "when isr shrank to one",
        enabled: true,
        description: "kills the leader, 1 in 3",
        count: 0,
      },
    ];
    const nemesis = { plan: { faults: [] }, drawn, reactive: null };
    const lines = planLines({ ...resolved.scenario, faults: [] }, nemesis, true);
    expect(lines.join("\n")).toMatchInlineSnapshot(`
      "  nemesis      kill: about every 12s, 3 faults planned
                     when isr shrank to one: kills the leader, 1 in 3
                     off: clog"
    `);
  });
});

describe("the verdict", () => {
  test("held", () => {
    expect(screen(HELD)).toMatchInlineSnapshot(`
      "
      HELD  scenario=leader-flap  seed=8831
        phases       boot to 1.000s, chaos to 61.000s, final reads to 62.000s
        records      2,990 acknowledged, 3 failed, 7 indeterminate; 6,001 polled
        run          41,170 events, 62.000s virtual in 62 ms, 1,000x real time
        fingerprint  00112233445566ff
        goals        1 reached
        struck         11.000s  kill b1 for 5s

        note         C-9 was expected outside the guarantee and did not show under
                     this seed"
    `);
  });

  const finding = withFormerNames({
    check: "NoCommittedRecordLost",
    at: 12_482_031,
    description: "A record below the high watermark survives every later leader.",
    observed: 'offset 17 of orders-0 was "v17" (hw 18, epoch 3); b2 leads epoch 4 without it',
    topic: "orders",
    partition: 0,
  });

  test("violated: the first in full with the state of the brokers, what follows from it in short", () => {
    const violations = [finding, { ...finding, at: 13_000_000 }, { ...finding, check: "unseen" }];
    const picture = ["  b1  ! leader    LEO 18     HW 18     e3"];
    const result: TrialResult = { ...HELD, verdict: "violated", violations, findings: {} };
    const text = screen({ ...result, findings: { NoCommittedRecordLost: 31 } }, picture);
    expect(text.slice(0, text.indexOf("VIOLATED"))).toMatchInlineSnapshot(`
      "
      FAIL  NoCommittedRecordLost  at 12.482031s  (31 findings)
        must hold    A record below the high watermark survives every later leader.
        observed     offset 17 of orders-0 was "v17" (hw 18, epoch 3); b2 leads epoch
                     4 without it

        b1  ! leader    LEO 18     HW 18     e3

      FAIL  unseen  at 12.482031s
        observed     offset 17 of orders-0 was "v17" (hw 18, epoch 3); b2 leads epoch
                     4 without it

      "
    `);
  });

  test("--verbose, violated: further findings of each check in one line", () => {
    const result: TrialResult = {
      ...HELD,
      verdict: "violated",
      violations: [finding, { ...finding, at: 12_500_000, observed: "offset 18 too" }],
      findings: { NoCommittedRecordLost: 31 },
    };
    const picture = ["  b1  ! leader    LEO 18     HW 18     e3"];
    expect(screen(result, picture, true)).toMatchInlineSnapshot(`
      "
      FAIL  NoCommittedRecordLost  at 12.482031s  (31 findings)
        must hold    A record below the high watermark survives every later leader.
        observed     offset 17 of orders-0 was "v17" (hw 18, epoch 3); b2 leads epoch
                     4 without it

        b1  ! leader    LEO 18     HW 18     e3

        also         12.500s offset 18 too

      VIOLATED  scenario=leader-flap  seed=8831
        phases       boot 0.000s..1.000s · chaos 1.000s..61.000s ·
                     final reads 61.000s..62.000s
        records      2,990 acknowledged, 3 failed, 7 indeterminate; 6,001 polled
        run          41,170 events, 62.000s virtual in 62 ms, 1,000x real time
        fingerprint  00112233445566ff
        goals        1: leader changed
        struck         11.000s  kill b1 for 5s

        note         C-9 was expected outside the guarantee and did not show under
                     this seed"
    `);
  });

  test("many faults: counted by kind; of those before a violation the last are told", () => {
    const strike = (at: number, kind: "kill" | "pause", target = "b1") => ({
      kind,
      at: at * 1_000_000,
      duration: 1_000_000,
      target,
    });
    const early = [2, 3, 4].map((at) => strike(at, "kill"));
    const late = [5, 6, 7, 8, 9, 10, 11, 12, 13].map((at) => strike(at, "pause"));
    const faults = [...early, ...late, strike(12.2, "kill", "b2"), strike(12.2, "kill", "b3")];
    faults.sort((a, b) => a.at - b.at);
    const struck = (result: TrialResult) =>
      /struck.*?(?=\n\n)/s.exec(screen({ ...result, plan: { faults } }))?.[0];
    expect(struck(HELD)).toBe("struck       14 faults: 9 pause, 5 kill");
    const failed: TrialResult = { ...HELD, verdict: "violated", violations: [finding] };
    expect(struck(failed)).toMatchInlineSnapshot(`
      "struck       4 faults: 3 kill, 1 pause; then, until it failed:
                        6.000s  pause b1 for 1s
                        7.000s  pause b1 for 1s
                        8.000s  pause b1 for 1s
                        9.000s  pause b1 for 1s
                       10.000s  pause b1 for 1s
                       11.000s  pause b1 for 1s
                       12.000s  pause b1 for 1s
                       12.200s  kill b2, b3 for 1s"
    `);
    expect(screen({ ...HELD, plan: { faults } }, [], true).match(/ (kill|pause) b/g)).toHaveLength(
      14,
    );
  });

  test("findings of several checks stand with their check, in whatever order they came", () => {
    const finding = (check: string, observed: string) =>
      withFormerNames({ check, observed, at: 1_000_000, description: "Says." });
    const violations = [finding("A", "a1"), finding("B", "b1"), finding("A", "a2")];
    const result: TrialResult = { ...HELD, verdict: "violated", violations, findings: {} };
    const reported = screen(result, [], true).match(/(?<=^FAIL {2})\w|\b[ab]\d$/gm);
    expect(reported).toEqual(["A", "a1", "a2", "B", "b1"]);
  });

  test("a fault of the scenario that never struck is told", () => {
    const faults = `faults:
  - { kill: b1, at: 10s, for: 5s }
  - { kill: b2, at: 2m, for: 5s }
  - { pause: b2, when: isr(orders-0) is 1, for: 5s }`;
    const text = TEXT.replace(/^faults:\n.*$/m, faults);
    const { scenario } = resolveScenario(parseScenarioFile(text, "leader-flap.yaml"), "8831");
    const planned = { kind: "kill", at: 121_000_250, duration: 5_000_000, target: "b2" } as const;
    const result: TrialResult = {
      ...HELD,
      scenario,
      plan: { faults: [...HELD.plan.faults, planned] },
      phases: [...HELD.phases, { name: "heal", from: 61_000_250, to: 61_000_250 }],
    };
    expect(screen(result)).toContain(`
  struck         11.000s  kill b1 for 5s
  not struck   { kill: b2, at: 2m, for: 5s }: the load lasts 60s
               { pause: b2, when: isr(orders-0) is 1, for: 5s }: its moment
               never came
`);
  });

  test("--verbose: findings of one kind in one partition are told by the first, whatever their reasons", () => {
    const loss = (partition: number, record: string) =>
      withFormerNames({
        check: "lost-write",
        at: 20_000_000,
        description: "Acknowledged writes are read.",
        observed: `orders-${partition}: ${record} was acknowledged and never read`,
        waiver: "acks-1",
        kind: "by-design" as const,
        reason: "",
        clause: "C-4",
        because: `${record} was acknowledged with acks=1`,
        topic: "orders",
        partition,
      });
    const outside = [loss(0, "a"), loss(0, "b"), loss(1, "c")];
    const text = screen({ ...HELD, outside, findings: { "lost-write": 90 } }, [], true);
    expect(text.match(/observed .*/g)).toEqual([
      "observed orders-0: a was acknowledged and never read",
      "observed orders-1: c was acknowledged and never read",
    ]);
    const few = { ...HELD, outside: outside.slice(0, 2), findings: { "lost-write": 90 } };
    const one = screen(few, [], true);
    expect(one).toContain("lost-write at 20.000s  (90 findings)");
  });

  test("unknown says why; a loss outside the guarantee has a word and a reason", () => {
    const loss = withFormerNames({
      check: "lost-write",
      at: 20_000_000,
      description: "Acknowledged writes are read.",
      observed: "orders-0: p1:k1:5 was acknowledged and never read",
      waiver: "last-replica-lost-records",
      kind: "by-design" as const,
      reason: "",
      clause: "C-9",
      because: "the last replica of the ISR, b1, lost unsynced data when its power failed at 15.2s",
    });
    const result: TrialResult = {
      ...HELD,
      verdict: "unknown",
      why: "limit reached: maxEvents = 50000001",
      outside: [loss, { ...loss, at: 21_000_000 }, { ...loss, check: "unseen" }],
      findings: { "lost-write": 4, unseen: 1 },
    };
    expect(screen(result)).toMatchInlineSnapshot(`
      "
      UNKNOWN  scenario=leader-flap  seed=8831
        because      limit reached: maxEvents = 50000001
        phases       boot to 1.000s, chaos to 61.000s, final reads to 62.000s
        records      2,990 acknowledged, 3 failed, 7 indeterminate; 6,001 polled
        run          41,170 events, 62.000s virtual in 62 ms, 1,000x real time
        fingerprint  00112233445566ff
        goals        1 reached
        struck         11.000s  kill b1 for 5s

      OUTSIDE  what Kafka does not promise here
        last-replica-lost-records (C-9)
                     lost-write (4), unseen; the first because the last replica of the
                     ISR, b1, lost unsynced data when its power failed at 15.2s"
    `);
  });
});
