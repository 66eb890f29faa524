/** Tests the result screen of one trial, with hand-built results. */

import { describe, expect, test } from "vitest";
import { headlineOf } from "../../../analysis/summary/headline.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { exemptShares, NO_EXPOSURE } from "../../../trial/judge/coverage.ts";
import { causeOf } from "../../../trial/judge/losses.ts";
import { statusOf } from "../../../trial/judge/status-rules.ts";
import { fakeOutcome } from "../../../trial/outcome/testing/fake-outcome.ts";
import type { OutsideFinding, TrialResult } from "../../../trial/result.ts";
import type { Details } from "./detail-lines.ts";
import { planLines } from "./plan-lines.ts";
import { runLines } from "./run-screen.ts";
import { setupLines } from "./setup-lines.ts";
import { paint } from "./text.ts";

const TEXT = `name: leader-flap
description: The leader of orders-0 is killed and restarted.
cluster: { brokers: { between: [3, 3] } }
topics: [{ name: orders, partitions: 2 }]
producers: [{ count: 2 }]
faults:
  - { kill: leader(orders-0), at: 10s, for: 5s }
`;
const resolved = resolveScenario(parseScenarioFile(TEXT, "leader-flap.yaml"), "8831");
const exposure = { ...NO_EXPOSURE, loss: { exempt: 23, total: 100 } };

const PASSED: TrialResult = {
  scenario: resolved.scenario,
  seed: "8831",
  variant: null,
  drawn: resolved.drawn,
  status: "passed",
  verdict: "held",
  coverage: {
    evaluated: ["OffsetImmutability", "NoAcknowledgedWriteLost"],
    partial: [],
    skipped: [{ check: "Convergence", reason: "the trial ended early" }],
    exempt: exemptShares(exposure),
    exposure,
  },
  warnings: [],
  timeline: [],
  narrative: [{ at: 11_000_250, kind: "fault", rank: 0, description: "kill b1 for 5s" }],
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
  counts: { acknowledged: 100, failed: 3, indeterminate: 7, polled: 6_001 },
  history: [],
  story: [],
  faultEffects: [],
  actions: [],
  inputs: [],
  harmedRecords: [],
  outcome: fakeOutcome({ available: { writes: 1, reads: null } }),
};

const VERBOSE: Details = {
  tool: { version: "0.1.0", build: "abc" },
  wallMs: 62,
  nemesis: null,
  replicas: ["  b1  ! leader    LEO 18     HW 18     e3"],
};

const VIOLATION = {
  check: "NoCommittedRecordLost",
  at: 12_482_031,
  description: "A record below the high watermark survives every later leader.",
  observed: 'offset 17 of orders-0 was "v17" (hw 18, epoch 3); b2 leads epoch 4 without it',
  topic: "orders",
  partition: 0,
};

const LOSS: OutsideFinding = {
  check: "lost-write",
  at: 20_000_000,
  description: "Acknowledged writes are read.",
  observed: "orders-0: p1:k1:5 was acknowledged and never read",
  waiver: "unclean-election",
  kind: "by-design" as const,
  reason: "unclean leader election is enabled",
  clause: "C-8",
  because: "b2 was elected outside of the ISR at 15.2s",
  topic: "orders",
  partition: 0,
};

const BUG = {
  name: "former-replica-eligible",
  summary: "A removed replica stays eligible.",
  versions: "4.1 to 4.4",
  report: "docs/finds/former-replica-eligible.md",
  evidence: "real",
};

/** Four records that a finding lost. */
function lostTo(finding) {
  const first = { at: 10_000_000, topic: "orders", partition: 0 };
  const place = { partition: "orders-0", offsets: [5, 8], acknowledged: null, first };
  const harmedRecords = [{ figure: "lost", records: 4, cause: causeOf(finding), ...place }];
  return { outcome: fakeOutcome({ lost: 4 }), harmedRecords };
}

function screen(changes: Partial<TrialResult>, details: Details | null = null): string {
  const changed = { ...PASSED, ...changes };
  const result = { ...changed, status: statusOf(changed) };
  const text = runLines({ result, resolved, details }, paint(false)).join("\n");
  expect(text.split("\n").filter((line) => line.length > 80)).toEqual([]);
  return text.replaceAll("\u00a0", " ");
}

describe("each status", () => {
  test("a pass names the guarantees, and claims none that was not evaluated", () => {
    expect(screen({})).toMatchInlineSnapshot(`
      "PASSED  100 acknowledged records, none lost, duplicated or reordered

        Held         offsets immutable, no acknowledged write lost
        Unproven     order per key
        Story         1.000s  the load starts, which is 0s in the scenario
                     11.000s  kill b1 for 5s
        Scenario     leader-flap, seed 8831
        Cluster      Kafka 3.9 (model), 3 ZooKeeper servers, 3 brokers;
                     orders (2 x RF 3)
        Fingerprint  00112233445566ff"
    `);
  });

  test("a violation shows the first finding in full, and names the other checks", () => {
    const violations = [VIOLATION, { ...VIOLATION, at: 13e6 }, { ...VIOLATION, check: "unseen" }];
    expect(screen({ verdict: "violated", violations })).toMatchInlineSnapshot(`
      "VIOLATED  NoCommittedRecordLost failed at 12.482s

        Guarantee    A record below the high watermark survives every later leader.
        Observed     offset 17 of orders-0 was "v17" (hw 18, epoch 3); b2 leads epoch
                     4 without it
        Also failed  unseen
        Held         offsets immutable, no acknowledged write lost
        Unproven     order per key
        Story         1.000s  the load starts, which is 0s in the scenario
                     11.000s  kill b1 for 5s
        Scenario     leader-flap, seed 8831
        Cluster      Kafka 3.9 (model), 3 ZooKeeper servers, 3 brokers;
                     orders (2 x RF 3)
        Fingerprint  00112233445566ff"
    `);
  });

  test("an expected loss shows its cause and its settings", () => {
    expect(screen({ outside: [LOSS], ...lostTo(LOSS) })).toMatchInlineSnapshot(`
      "EXPECTED  4 of 100 acknowledged records were lost

        Lost         4 in orders-0 (offsets 5 to 8): unclean leader election is
                       enabled (unclean-election)
                     They were written with acks=all and min.insync.replicas=1.
        Not held     no acknowledged write lost
        Held         offsets immutable
        Unproven     order per key
        Story         1.000s  the load starts, which is 0s in the scenario
                     11.000s  kill b1 for 5s
        Scenario     leader-flap, seed 8831
        Cluster      Kafka 3.9 (model), 3 ZooKeeper servers, 3 brokers;
                     orders (2 x RF 3)
        Fingerprint  00112233445566ff"
    `);
  });

  test("a known bug shows its name, the affected versions and the report", () => {
    const outside = [
      LOSS,
      { ...LOSS, kind: "known-bug" as const, reason: "b2 was empty", bug: BUG },
    ];
    expect(screen({ outside, ...lostTo(outside[1]) })).toMatchInlineSnapshot(`
      "KNOWN KAFKA BUG  4 of 100 acknowledged records were lost

        Lost         4 in orders-0 (offsets 5 to 8): former-replica-eligible (Kafka
                       4.1 to 4.4): b2 was empty
                     They were written with acks=all and min.insync.replicas=1.
        Evidence     b2 was elected outside of the ISR at 15.2s
        Bug report   docs/finds/former-replica-eligible.md
        Not held     no acknowledged write lost
        Held         offsets immutable
        Unproven     order per key
        Story         1.000s  the load starts, which is 0s in the scenario
                     11.000s  kill b1 for 5s
        Scenario     leader-flap, seed 8831
        Cluster      Kafka 3.9 (model), 3 ZooKeeper servers, 3 brokers;
                     orders (2 x RF 3)
        Fingerprint  00112233445566ff"
    `);
  });

  test("an inconclusive trial gives the reason, and proves no guarantee", () => {
    const why = "limit reached: maxEvents = 50000001";
    expect(screen({ verdict: "unknown", why, outside: [LOSS] })).toMatchInlineSnapshot(`
      "INCONCLUSIVE  limit reached: maxEvents = 50000001

        Unproven     offsets immutable, order per key, no acknowledged write lost
        Story         1.000s  the load starts, which is 0s in the scenario
                     11.000s  kill b1 for 5s
        Scenario     leader-flap, seed 8831
        Cluster      Kafka 3.9 (model), 3 ZooKeeper servers, 3 brokers;
                     orders (2 x RF 3)
        Fingerprint  00112233445566ff"
    `);
  });
});

describe("a headline says one thing", () => {
  const headline = (changes: Partial<TrialResult>) =>
    screen(changes).split("\n\n")[0].replace(/\s+/g, " ");

  test("a violation is not blamed for a loss that was waived", () => {
    const violated = { verdict: "violated" as const, outside: [LOSS], ...lostTo(LOSS) };
    const other = { ...VIOLATION, check: "LogMatching" };
    expect(headline({ ...violated, violations: [other] })).toBe(
      "VIOLATED LogMatching failed at 12.482s; 4 of 100 acknowledged records were lost as expected (unclean-election)",
    );
    expect(headline({ ...violated, ...lostTo(VIOLATION), violations: [VIOLATION] })).toContain(
      "4 of 100",
    );
  });

  test("a known bug is not blamed for a loss that has another cause", () => {
    const bug = { ...LOSS, check: "LogMatching", reason: "b2 was empty", bug: BUG };
    expect(headline({ outside: [LOSS, bug], ...lostTo(LOSS) })).toBe(
      "KNOWN KAFKA BUG 4 of 100 acknowledged records were lost as expected (unclean-election); former-replica-eligible also occurred, but lost no records",
    );
  });

  test("a waived finding that harmed nothing is not called a failure", () => {
    expect(headline({ outside: [{ ...LOSS, check: "LeaderFromIsr" }] })).toBe(
      "EXPECTED no records were lost, although unclean leader election is enabled",
    );
  });

  test.each([" ", ","])("a long reason with %j between its words ends with a whole word", (gap) => {
    for (let shift = 0; shift < 10; shift++) {
      const why = `${"x".repeat(shift)}${`${gap}partition`.repeat(30)}`;
      expect(headlineOf({ ...PASSED, status: "inconclusive", verdict: "unknown", why })).toMatch(
        /partition \.{3}$/,
      );
    }
  });

  test("the load generator's limit is not a failed send", () => {
    const changes = { outcome: fakeOutcome({ unsent: 7 }) };
    const text = screen(changes);
    expect(text).toMatch(/Load +7 records due but never sent/);
    expect(text).not.toContain("Failed sends");
  });
});

describe("qualifications", () => {
  test("warnings come directly after the headline", () => {
    const warnings = ["{ kill: b2, at: 2m } never fired: the load had already ended"];
    expect(screen({ warnings }).split("\n")[2]).toBe(`  Warning      ${warnings[0]}`);
  });

  test("an expected clause is noted only if it did not occur", () => {
    const { scenario: plain } = PASSED;
    const scenario = { ...plain, expect: { ...plain.expect, outside: ["C-8"] } };
    const note = "  Note         the scenario expects C-8, which this seed did not show";
    expect(screen({ scenario })).toContain(note);
    expect(screen({ scenario, outside: [LOSS] })).not.toContain(note);
  });

  const narrative = Array.from({ length: 30 }, (_, i) => ({
    at: (i + 2) * 1_000_000,
    kind: "fault",
    rank: 29 - i,
    description: "pause b1 for 1s",
  }));
  const times = (text: string) => text.match(/\d+(?=\.000s {2}pause)/g)?.map(Number);

  test("a long story keeps its best events, and --verbose has all", () => {
    expect(times(screen({ narrative }))).toEqual([27, 28, 29, 30, 31]);
    expect(screen({ narrative })).toContain("(25 events not shown, including 25 faults)");
    expect(times(screen({ narrative }, VERBOSE))).toHaveLength(30);
  });

  test("warnings that differ only in their fault, topic or numbers share a line", () => {
    const warnings = [
      ...["kill: b1, at: 9s", "pause: c1, at: 2m", "stop: b3"].map(
        (one) => `{ ${one} } never fired`,
      ),
      ...["orders", "orders-1", "orders-0"].map((name, i) => `${name} got ${i + 2} records`),
    ];
    expect(screen({ warnings }).match(/never fired.*|got \d.*/g)).toEqual([
      "never fired (and 2 more like it)",
      "got 2 records (and 2 more like it)",
    ]);
    expect(screen({ warnings }, VERBOSE).match(/never fired|got \d/g)).toHaveLength(6);
  });

  test.each([10, 30])(
    "%i warnings all stay on the screen, and an exemption needs --verbose",
    (length) => {
      const warnings = Array.from({ length }, (_, i) => `fault ${"x".repeat(i + 1)} never fired`);
      const coverage = { ...PASSED.coverage, exempt: { loss: 0.8, stall: 0, duplicate: 0 } };
      const text = screen({ narrative, warnings, coverage });
      expect(text.match(/fault x+ never fired/g)).toEqual(warnings);
      expect(text).not.toContain("would have been waived");
      expect(text.split("\n").length <= 25).toBe(length === 10);
    },
  );
});

describe("--verbose", () => {
  test("adds further findings, the replicas, the checks and the statistics", () => {
    const violations = [VIOLATION, { ...VIOLATION, at: 12_500_000, observed: "offset 18 too" }];
    const findings = { NoCommittedRecordLost: 31 };
    expect(screen({ verdict: "violated", violations, findings }, VERBOSE)).toMatchInlineSnapshot(`
      "VIOLATED  NoCommittedRecordLost failed at 12.482s

        Guarantee    A record below the high watermark survives every later leader.
        Observed     offset 17 of orders-0 was "v17" (hw 18, epoch 3); b2 leads epoch
                     4 without it
        Our model    only an internal rule failed, which is a check of our model of
                     Kafka; no client was harmed
        Held         offsets immutable, no acknowledged write lost
        Unproven     order per key
        Story         1.000s  the load starts, which is 0s in the scenario
                     11.000s  kill b1 for 5s
        Checked      2 of 3 checks; a loss would have been waived 23% of the time
        Scenario     leader-flap, seed 8831. The leader of orders-0 is killed and
                     restarted.
        Cluster      Kafka 3.9 (model), 3 ZooKeeper servers, 3 brokers;
                     orders (2 x RF 3)
        Generated    cluster.brokers=3
        Fingerprint  00112233445566ff

      VIOLATIONS
        NoCommittedRecordLost at 12.482031s (31 findings)
          Guarantee  A record below the high watermark survives every later leader.
          Observed   offset 17 of orders-0 was "v17" (hw 18, epoch 3); b2 leads epoch
                     4 without it
          Also       12.500s offset 18 too

        b1  ! leader    LEO 18     HW 18     e3


      CHECKS
        Evaluated    OffsetImmutability, NoAcknowledgedWriteLost
        Skipped      the trial ended early: Convergence

      RUN
        Faults       { kill: leader(orders-0), at: 10s, for: 5s }
        Verdict      violated
        Phases       boot 0.000s..1.000s, chaos 1.000s..61.000s,
                     final reads 61.000s..62.000s
        Records      100 acknowledged, 3 failed, 7 indeterminate; 6,001 polled
        Available    writes 100% of the time
        Latency      p50 2.0ms, p99 2.0ms, max 2.0ms, from send to acknowledgment
        Goals        leader changed
        Speed        41,170 events, 62.000s simulated in 62 ms, 1,000x real time
        Tool         kafka-trial 0.1.0 (abc)"
    `);
  });

  test("groups findings by check, in whatever order they arrived", () => {
    const finding = (check: string, observed: string) => ({ ...VIOLATION, check, observed });
    const violations = [finding("A", "x1"), finding("B", "y1"), finding("A", "x2")];
    const [, section] = screen({ verdict: "violated", violations }, VERBOSE).split("VIOLATIONS");
    expect(section?.match(/(?<=^ {2})[AB](?= at)|\b[xy]\d$/gm)).toEqual([
      "A",
      "x1",
      "x2",
      "B",
      "y1",
    ]);
  });

  test("shows the first waived finding of each check, with the check's total", () => {
    const outside = [LOSS, { ...LOSS, observed: "another one" }, { ...LOSS, check: "unseen" }];
    const text = screen({ outside, findings: { "lost-write": 90, unseen: 1 } }, VERBOSE);
    expect(/WAIVED FINDINGS.*?(?=\n\n)/s.exec(text)?.[0]).toMatchInlineSnapshot(`
      "WAIVED FINDINGS
        unclean-election (C-8)
          By design  unclean leader election is enabled
          Evidence   b2 was elected outside of the ISR at 15.2s
          Findings   lost-write at 20.000s (90 findings): orders-0: p1:k1:5 was
                       acknowledged and never read
                     unseen at 20.000s: orders-0: p1:k1:5 was acknowledged and never
                       read"
    `);
  });

  test("does not credit one waiver with findings that may belong to another", () => {
    const outside = [LOSS, { ...LOSS, waiver: "acks-1", clause: "C-4" }];
    expect(screen({ outside, findings: { "lost-write": 90 } }, VERBOSE)).not.toContain(
      "90 findings",
    );
  });

  test("lists the nemesis's enabled faults with their rates, and the disabled ones", () => {
    const drawn = [
      { kind: "kill", enabled: true, description: "about every 12s", count: 3 },
      { kind: "clog", enabled: false, description: "off under this seed", count: 0 },
      { kind: "when isr shrank to one", enabled: true, description: "kills the leader", count: 0 },
    ];
    const nemesis = { plan: { faults: [] }, drawn, reactive: null };
    expect(planLines({ ...resolved.scenario, faults: [] }, nemesis)).toEqual([
      "  Nemesis      kill: about every 12s, 3 faults planned",
      "               when isr shrank to one: kills the leader",
      "               disabled: clog",
    ]);
  });
});

test("the setup names a planted bug, and shows whether Kafka was real or the model", () => {
  const setup = (variant: string | null, real: string | null) =>
    setupLines({ resolved, seed: "1", variant, real }, false).join("\n").replaceAll("\u00a0", " ");
  expect(setup("no-truncation", null)).toContain("seed 1, with the planted bug no-truncation");
  expect(setup(null, null)).toContain("Kafka 3.9 (model)");
  expect(setup(null, "4.1.0")).toContain("Apache Kafka 4.1.0 (real)");
});
