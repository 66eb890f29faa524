/** The screen at the end of a campaign, from summaries made by hand. */
import { expect, test } from "vitest";
import { findScenario, parseSource } from "../../../campaign/library.ts";
import { CampaignSummary, compareSeeds } from "../../../campaign/summary.ts";
import { fakeTrial } from "../../../campaign/testing/fake-trial.ts";
import { GOALS } from "../../../checks/goal-descriptions.ts";
import { WAIVERS } from "../../../checks/waivers/table.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { fakeOutcome } from "../../../trial/outcome/testing/fake-outcome.ts";
import { runTrial } from "../../../trial/trial.ts";
import { withFormerNames } from "../../../util/former-names.ts";
import { SAID } from "./campaign-brief.ts";
import { campaignLines } from "./campaign-screen.ts";
import { paint } from "./text.ts";

const ALL_GOALS = Object.keys(GOALS);

function summaryOf(): CampaignSummary {
  const summary = new CampaignSummary([
    { name: "healthy", expectedOutside: [] },
    { name: "jepsen-2013", expectedOutside: ["C-8", "C-46"] },
    { name: "swarm", expectedOutside: [] },
  ]);
  const loss = (seed: string) =>
    withFormerNames({
      check: "lost-write",
      at: 1,
      description: "Acknowledged writes are read.",
      observed: `under seed ${seed}`,
      waiver: "unclean-election",
      kind: "by-design" as const,
      reason: "",
      clause: "C-8",
      because: `unclean election at 18.${seed}s`,
    });
  for (let seed = 1; seed <= 5; seed++) {
    const task = { seed: String(seed), verify: seed === 1 };
    summary.add(fakeTrial("healthy", task, { outcome: fakeOutcome() }), null);
  }
  for (const seed of ["12", "3"]) {
    const outcome = fakeOutcome({
      lost: 40,
      duplicated: Number(seed),
      longestOutage: 2_500_000,
      available: { writes: 0.8, reads: 1 },
    });
    const changes = { outside: [loss(seed), loss(seed)], outcome };
    summary.add(fakeTrial("jepsen-2013", { seed }, changes), null);
  }
  const violation = withFormerNames({
    check: "LogMatching",
    at: 5,
    description: "Logs match.",
    observed: "b1 and b2 differ at 4",
  });
  for (const seed of ["9", "8"]) {
    const changes = {
      verdict: "violated",
      violations: [violation],
      goals: ALL_GOALS.slice(2),
    } as const;
    summary.add(fakeTrial("swarm", { seed }, changes), `store/swarm/${seed}/failure.json`);
  }
  summary.add(
    fakeTrial(
      "swarm",
      { seed: "10", known: true },
      {
        verdict: "unknown",
        why: "internal error: no",
        error: "Error: no\n    at x",
      },
    ),
    null,
  );
  summary.end = { reason: "budget", unfinished: [{ scenario: "swarm", seed: "11" }], wallMs: 1000 };
  return summary;
}

test("table, losses with clause and example, goals, failures, commands", () => {
  const lines = campaignLines(
    {
      summary: summaryOf(),
      variant: null,
      overrides: [],
      argumentOf: (name) => (name === "swarm" ? "./swarm.yaml" : name),
      journal: "store/campaigns/x.ndjson",
      verbose: true,
    },
    paint(false),
  );
  expect(lines.join("\n")).toMatchInlineSnapshot(`
    "
    80 acknowledged records lost, in 2 of 7 trials
      Kafka allows it there (C-8)
      15 duplicated, in 2 trials; 620 kept
      writes 94.2 %, reads 100 % of the time; longest outage 2.5s (jepsen-2013)
      p50 2.0ms, p99 2.0ms, longest 2.0ms, from send to acknowledgement

      scenario     trials  lost  outage    p99  violated  unknown  outside
      healthy           5     -       -  2.0ms         -        -
      jepsen-2013       2    80    2.5s  2.0ms         -        -  C-8 x2
      swarm             3     -       -      -         2        1

    10 trials: 7 held, 2 violated, 1 unknown, 1 internal error among them
      10k events, 20.000s of virtual time in 1.00 s: 10k events/s, 20x real time
      1 trial ran twice: the same to the last event
      1 known failing seed ran first: 0 hold now
      not finished: swarm 11

    Outside the guarantee: what Kafka does not promise there
      C-8    unclean-election
             jepsen-2013 (2 of 2)
             unclean election at 18.3s
             npx trial run jepsen-2013 --seed 3

    Expected outside the guarantee, but did not show
      C-46   jepsen-2013

    Goals: 79 of 81 situations reached
      never  leader changed, preferred leader elected

    Failures
      LogMatching  swarm: 2 trials, first seed 8
        must hold  Logs match.
        observed   b1 and b2 differ at 4
        npx trial replay store/swarm/8/failure.json
      internal error  swarm: 1 trial, first seed 10
        observed   internal error: no
        npx trial run ./swarm.yaml --seed 10

      Reproduce  npx trial run ./swarm.yaml --seed 8
      Replay     npx trial replay store/swarm/8/failure.json
      Shrink     npx trial shrink store/swarm/8/failure.json
      Verify     npx trial run ./swarm.yaml --seed 8 --verify
      Log        npx trial run ./swarm.yaml --seed 8 --log short
      Journal    store/campaigns/x.ndjson"
  `);
});

test("of many scenarios, those of which nothing is to be said share a row", () => {
  const names = Array.from({ length: 14 }, (_, index) => `s${index + 1}`);
  const summary = new CampaignSummary(names.map((name) => ({ name, expectedOutside: [] })));
  const kept = { outcome: fakeOutcome() };
  for (const name of names.slice(0, 13)) summary.add(fakeTrial(name, { seed: "1" }, kept), null);
  const why = {
    waiver: "acks-0",
    kind: "by-design" as const,
    reason: "",
    clause: "C-5",
    because: "sent",
  };
  const lost = withFormerNames({
    ...{ check: "lost-write", at: 1, description: "", observed: "" },
    ...why,
  });
  const outcome = fakeOutcome({ lost: 1 });
  summary.add(fakeTrial("s2", { seed: "2" }, { outside: [lost], outcome }), null);
  const argumentOf = (name: string) => name;
  const screen = { summary, variant: null, overrides: [], argumentOf, journal: null };
  const lines = campaignLines({ ...screen, verbose: true }, paint(false));
  expect(lines.slice(1, 10).join("\n")).toMatchInlineSnapshot(`
    "1 acknowledged record lost, in 1 of 14 trials
      Kafka allows it there (C-5)
      1,399 kept, each there once and in order
      writes 100 %, reads 100 % of the time; no outage
      p50 2.0ms, p99 2.0ms, longest 2.0ms, from send to acknowledgement

      scenario   trials  lost  outage    p99  outside
      s2              2     1       -  2.0ms  C-5 x1
      12 others      12     -       -  2.0ms"
  `);
});

test("a newcomer gets one screen: what was lost, why, and what to type next", () => {
  const names = Array.from({ length: 61 }, (_, index) => `scenario-${index + 1}`);
  const summary = new CampaignSummary(names.map((name) => ({ name, expectedOutside: [] })));
  const { outcome } = runTrial({
    scenario: resolveScenario(parseSource(findScenario("healthy", ".")), "1"),
    seed: "1",
  });
  const waivers = ["unclean-election", "x", "acks-1", "x", "restart-unnoticed", "x", "late-stop"];
  names.slice(0, 60).forEach((name, i) => {
    const waiver = waivers[i % waivers.length] as string;
    const finding = withFormerNames({
      check: "lost-write",
      at: 1,
      description: "",
      observed: "",
      waiver,
      kind: "by-design" as const,
      reason: "",
      clause: "C-5",
    });
    const outside = i % 2 === 0 ? [{ ...finding, clause: `C-${i}`, because: "sent" }] : [];
    const lost = { ...outcome, lost: i % 2 === 0 ? 1234 : 0 };
    summary.add(fakeTrial(name, { seed: "1234567890" }, { outside, outcome: lost }), null);
  });
  const argumentOf = (name: string) => name;
  const screen = { summary, variant: null, overrides: [], argumentOf, journal: "store/x.ndjson" };
  const lines = campaignLines(screen, paint(false)).flatMap((line) => line.split("\n"));
  expect(lines.length).toBeLessThan(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines.join("\n")).toMatchInlineSnapshot(`
    "
    37,020 acknowledged records lost, in 30 of 60 trials
      60 clusters ran and broke, 2m 0s of their time in 0.0 ms. Kafka kept what it
      promises in all of them. What was lost, it does not promise:

      1,234  scenario-1  a replica that lacked them was made the leader
      1,234  scenario-3  acks=1: only the leader had them, and it died
      1,234  scenario-5  a broker lost them and was back before anyone noticed
      1,234  scenario-7  a request for the deleted topic hit the new one
      1,234  scenario-9  x

      1 scenario not run for lack of time

      See one    npx trial run scenario-1 --seed 1234567890
      as a page  npx trial view scenario-1 --seed 1234567890
      Your own   npx trial run leader-crash --config server.properties
      In full    npx trial campaign --verbose
      Journal    store/x.ndjson"
  `);
});

test("examples and failures do not depend on the order of arrival", () => {
  const { failures } = summaryOf();
  expect(failures.map(({ seed }) => seed)).toEqual(["9", "8", "10"]);
  expect(
    summaryOf()
      .sortedFailures()
      .map(({ seed }) => seed),
  ).toEqual(["8", "9", "10"]);
  expect(summaryOf().sortedOutside()).toMatchObject([{ clause: "C-8", trials: 2, seed: "3" }]);
});

test("numbers come before text, by value", () => {
  expect(["b", "10", "9", "a"].sort(compareSeeds)).toEqual(["9", "10", "a", "b"]);
});

test("each reason for which acknowledged records may be missing is said in plain words", () => {
  const losses = ["NoAcknowledgedWriteLost", "lost-write", "unseen"];
  const reasons = Object.entries(WAIVERS).filter(([, { waives }]) => {
    return waives.some((check) => losses.includes(check));
  });
  expect(reasons.map(([name]) => name).filter((name) => SAID[name] === undefined)).toEqual([]);
  for (const words of Object.values(SAID)) expect(words.length).toBeLessThan(56);
});
