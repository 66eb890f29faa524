/** Tests the final screen of a campaign, with hand-built summaries. */
import { expect, test } from "vitest";
import { CampaignSummary, compareSeeds } from "../../../campaign/results/summary.ts";
import { fakeTrial } from "../../../campaign/testing/fake-trial.ts";
import type { TrialSummary } from "../../../campaign/workers/task.ts";
import { KNOWN_BUGS } from "../../../checks/bugs/catalog.ts";
import { GOALS } from "../../../checks/goal-descriptions.ts";
import { WAIVERS } from "../../../checks/waivers/table.ts";
import { fakeOutcome } from "../../../trial/outcome/testing/fake-outcome.ts";
import type { OutsideFinding } from "../../../trial/result.ts";
import { campaignLines } from "./campaign-screen.ts";
import { paint } from "./text.ts";

const BUG = {
  name: "former-replica-eligible",
  summary: "A removed replica stays eligible.",
  versions: "4.1 to 4.4",
  report: "docs/finds/former-replica-eligible.md",
  evidence: "real",
};

const VIOLATION = {
  check: "LogMatching",
  at: 5,
  description: "Logs match.",
  observed: "b1 and b2 differ at 4",
};

/** The fields of a trial that lost `lost` records under a waiver. */
function losing(lost: number, changes: Partial<OutsideFinding> = {}): Partial<TrialSummary> {
  const finding = {
    check: "lost-write",
    at: 1,
    description: "Acknowledged writes are read.",
    observed: "p1:k1:5 was never read",
    waiver: "unclean-election",
    kind: "by-design" as const,
    reason: "unclean leader election is enabled",
    clause: "C-8",
    because: "b2 was elected outside of the ISR",
    ...changes,
  };
  return { outside: [finding, finding], outcome: fakeOutcome({ lost, longestOutage: 2_500_000 }) };
}

function emptySummary(names: readonly string[]): CampaignSummary {
  return new CampaignSummary(names.map((name) => ({ name, expectedOutside: [] })));
}

/** A campaign with trials of every status. */
function mixedSummary(): CampaignSummary {
  const summary = new CampaignSummary([
    { name: "healthy", expectedOutside: [] },
    { name: "jepsen-2013", expectedOutside: ["C-8", "C-46"] },
    { name: "swarm", expectedOutside: [] },
  ]);
  for (const seed of ["1", "2", "3", "4", "5"]) {
    const task = { seed, verify: seed === "1" };
    summary.add(fakeTrial("healthy", task, { outcome: fakeOutcome() }), null);
  }
  for (const seed of ["12", "3"]) summary.add(fakeTrial("jepsen-2013", { seed }, losing(40)), null);
  const goals = Object.keys(GOALS).slice(2);
  for (const seed of ["9", "8"]) {
    const trial = fakeTrial(
      "swarm",
      { seed },
      { verdict: "violated", violations: [VIOLATION], goals },
    );
    summary.add(trial, `store/swarm/${seed}/failure.json`);
  }
  const error = { why: "internal error: no", error: "Error: no\n    at x" };
  summary.add(
    fakeTrial(
      "swarm",
      { seed: "10", known: true },
      { verdict: "unknown", rerun: { file: "f.json", failedAgain: true }, ...error },
    ),
    null,
  );
  const bug = { kind: "known-bug", waiver: "stale-eligible", clause: "C-9", bug: BUG } as const;
  summary.add(fakeTrial("swarm", { seed: "7" }, losing(7, bug)), null);
  summary.end = { reason: "budget", unfinished: [{ scenario: "swarm", seed: "11" }], wallMs: 1000 };
  return summary;
}

function screen(summary: CampaignSummary, verbose = false): string {
  const options = {
    summary,
    variant: null,
    overrides: [],
    argumentOf: (name: string) => (name === "swarm" ? "./swarm.yaml" : name),
    title: "seeds 1..",
    notes: [],
    journal: verbose ? "store/campaigns/x.ndjson" : null,
    verbose,
  };
  const text = campaignLines(options, paint(false)).join("\n");
  expect(
    text.split("\n").filter((line) => line.length > 80 && !line.includes("npx --no -- trial")),
  ).toEqual([]);
  return text.replaceAll("\u00a0", " ");
}

const sum = (numbers: readonly number[]) => numbers.reduce((a, b) => a + b, 0);

/** Returns the lost records of each cause. */
function lossColumn(text: string): number[] {
  const row = /^ {2}Lost {3}.*\n( {15}.*\n)*/m.exec(text)?.[0] ?? "";
  const counts = [...row.matchAll(/\s([\d,]+)\s(?:in \d+ trials?:|by |because )/g)];
  return counts.map(([, count = ""]) => Number(count.replace(",", "")));
}

test("failures come first, then known bugs, losses, totals and commands", () => {
  expect(screen(mixedSummary())).toMatchInlineSnapshot(`
    "VIOLATED  2 of 11 trials violated a guarantee; 87 acknowledged records lost,
              none to a violation; outages of up to 2.5s

      Failure      LogMatching: 2 trials of swarm, first with seed 8
        Guarantee  Logs match.
        Observed   b1 and b2 differ at 4
        File       store/swarm/8/failure.json
      Failure      internal error: 1 trial of swarm, first with seed 10
        Reason     internal error: no
      Known bugs   former-replica-eligible (Kafka 4.1 to 4.4): a removed replica
                   stayed eligible for leadership; 1 trial, such as swarm seed 7
      Lost         7 in 1 trial: the known bug former-replica-eligible
                   80 in 2 trials: unclean leader election is enabled
                     (unclean-election)
      Outage       at worst 2.5s

      Scenario     Status    Trials  Lost  Outage    p99
      healthy      passed         5     -       -  2.0ms
      jepsen-2013  expected       2    80    2.5s  2.0ms
      swarm        violated       4     7    2.5s  2.0ms

      Campaign     seeds 1..
      Trials       2 violated, 1 inconclusive, 1 with a known bug, 2 with expected
                   damage, 5 passed (1 internal error)
      Records      800 acknowledged: 87 lost; not counted for 3 trials
      Reran        1 stored failure, of which 1 failed again

      Replay       npx --no -- trial replay store/swarm/8/failure.json
      Shrink       npx --no -- trial shrink store/swarm/8/failure.json
      Reproduce    npx --no -- trial run ./swarm.yaml --seed 8"
  `);
});

test("--verbose adds the waivers, the expected clauses that never occurred, and the goals", () => {
  const text = screen(mixedSummary(), true).replace(/\s+/g, " ");
  const goals = Object.keys(GOALS);
  expect(text).toContain("Waived unclean-election (C-8): 2 trials of jepsen-2013. Seed 3: b2 was");
  expect(text).toContain("Self-test 1 trial repeated identically");
  expect(text).toContain("Not seen C-46 in jepsen-2013");
  expect(text).toContain(
    `Goals ${goals.length - 2} of ${goals.length} reached never: ${goals[0]}, ${goals[1]} `,
  );
});

test("the counts by status add up to the number of trials, overall and per scenario", () => {
  const summary = mixedSummary();
  const expected = { violated: 2, inconclusive: 1, "known-bug": 1, expected: 2, passed: 5 };
  expect(summary.statuses).toEqual(expected);
  for (const { statuses, trials, held } of [summary, ...summary.scenarios.values()]) {
    expect(sum(Object.values(statuses))).toBe(trials);
    expect(statuses["known-bug"] + statuses.expected + statuses.passed).toBe(held);
  }
  expect(lossColumn(screen(summary))).toEqual([7, 80]);
  expect(summary.outcomes.summary().lost).toBe(87);
});

test("a large campaign fits on one screen, and its losses still add up", () => {
  const names = Array.from({ length: 61 }, (_, i) => `scenario-${i + 1}`);
  const summary = emptySummary(names);
  names.slice(0, 60).forEach((name, i) => {
    const changes =
      i % 2 === 0 ? losing(34, { waiver: `cause-${i % 18}` }) : { outcome: fakeOutcome() };
    summary.add(fakeTrial(name, { seed: "1234567890" }, changes), null);
  });
  const text = screen(summary);
  expect(text).toMatchInlineSnapshot(`
    "EXPECTED  no guarantee was violated in 60 trials; 1,020 acknowledged records
              lost in 30 trials, as these settings and faults allow; outages of up
              to 2.5s

      Lost         136 in 4 trials: unclean leader election is enabled (cause-0)
                   136 in 4 trials: unclean leader election is enabled (cause-2)
                   also 748 because unclean leader election is enabled
      Outage       at worst 2.5s
      Campaign     seeds 1..
      Trials       30 with expected damage, 30 passed

      Reproduce    npx --no -- trial run scenario-1 --seed 1234567890 --fingerprint 0123456789abcdef
      Explain      npx --no -- trial explain scenario-1 --seed 1234567890 --why
      Shrink       npx --no -- trial shrink scenario-1 --seed 1234567890"
  `);
  expect(text.split("\n").length).toBeLessThan(28);
  expect(sum(lossColumn(text))).toBe(30 * 34);
  expect(lossColumn(screen(summary, true))).toHaveLength(9);
});

test("the row of losses fits in 80 columns with the longest names", () => {
  const causes = [...Object.keys(WAIVERS), ...KNOWN_BUGS.map(({ name }) => name)];
  const waiver = causes.reduce((a, b) => (b.length > a.length ? b : a));
  const summary = emptySummary(["coordinator-failover"]);
  const trial = fakeTrial("coordinator-failover", { seed: "1234567890" }, losing(40, { waiver }));
  summary.add(trial, null);
  expect(screen(summary, true).replace(/\s+/g, " ")).toContain(
    `(${waiver}), as in coordinator-failover seed 1234567890`,
  );
});

test("warnings are counted by trial, most frequent first, and name the lowest seed", () => {
  const summary = emptySummary(["a", "b"]);
  const add = (seed: string, ...warnings: string[]) =>
    summary.add(fakeTrial("a", { seed }, { warnings, outcome: fakeOutcome() }), null);
  add("10", "kill never fired", "kill never fired", "x");
  add("9", "kill never fired", "y", "z");
  expect(/ {2}Warning.*(?=\n {2}Campaign)/s.exec(screen(summary))?.[0]).toMatchInlineSnapshot(`
    "  Warning      kill never fired (2 trials, such as a seed 9)
                   x (1 trial, such as a seed 10)
                   y (1 trial, such as a seed 9)
                   z (1 trial, such as a seed 9)"
  `);
});

test("a campaign is inconclusive without trials, or if a repeated trial differed", () => {
  const summary = emptySummary(["a"]);
  expect(screen(summary)).toMatch(/^INCONCLUSIVE {2}no trial finished\n/);
  summary.add(fakeTrial("a", { seed: "1" }, { secondFingerprint: "ffffffffffffffff" }), null);
  expect(screen(summary)).toMatch(/^INCONCLUSIVE {2}1 trial ran differently the second time\n/);
});

test("examples and failures do not depend on the order of arrival", () => {
  const summary = mixedSummary();
  expect(summary.failures.map(({ seed }) => seed)).toEqual(["9", "8", "10"]);
  expect(summary.sortedFailures().map(({ seed }) => seed)).toEqual(["8", "9", "10"]);
  expect(summary.sortedOutside()[0]).toMatchObject({ clause: "C-8", trials: 2, seed: "3" });
});

test("numeric seeds sort by value, before all other seeds", () => {
  expect(["b", "10", "9", "a"].sort(compareSeeds)).toEqual(["9", "10", "a", "b"]);
});
