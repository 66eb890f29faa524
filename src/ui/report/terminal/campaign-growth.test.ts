/** A campaign's screen grows with its kinds of harm and its causes, and has each of them. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { CampaignSummary } from "../../../campaign/results/summary.ts";
import { fakeTrial } from "../../../campaign/testing/fake-trial.ts";
import type { TrialSummary } from "../../../campaign/workers/task.ts";
import { classify } from "../../../checks/waivers/outside.ts";
import { WAIVERS, waiversOf } from "../../../checks/waivers/table.ts";
import { withCauses } from "../../../trial/outcome/outages/outages.ts";
import { fakeOutcome } from "../../../trial/outcome/testing/fake-outcome.ts";
import { campaignOutcome } from "../campaign-outcome.ts";
import { campaignLines } from "./campaign-screen.ts";
import { paint } from "./text.ts";

const HARM_WORDS = {
  lost: "lost",
  unreadable: "unreadable",
  duplicated: "duplicated",
  outOfOrder: "out of order",
  skipped: "skipped",
  reprocessed: "reprocessed",
  refused: "sends? failed",
  longestOutage: "outages",
};
const CAVEATS = ["never fired", "had no effect", "was cut short", "was not seen", "began late"];

const kindsOfTrial = fc.record({
  waivers: fc.subarray(Object.keys(WAIVERS), { maxLength: 3 }),
  harms: fc.subarray(Object.keys(HARM_WORDS)),
  caveats: fc.subarray(CAVEATS, { maxLength: 2 }),
  check: fc.option(fc.constantFrom("LogMatching", "LeaderInIsr", "EnoughCopies", "OrderPerKey"), {
    freq: 2,
  }),
});

/** Its sentences name another broker, topic, partition and client for each `n`. */
function trialOf({ waivers, harms, caveats, check }, scenario, n, scale): TrialSummary {
  const place = `p${n} on topic${n}-${n}`;
  const finding = { at: n, description: "It holds.", observed: `${place} saw offset ${n}` };
  const outside = waivers.map((waiver) => ({
    ...finding,
    ...classify(WAIVERS[waiver]),
    check: "lost-write",
    waiver,
    clause: WAIVERS[waiver].clause,
    because: `b${n} failed`,
  }));
  const figures = Object.fromEntries(harms.map((harm) => [harm, 7 * scale]));
  const shares = harms
    .filter((harm) => harm !== "lost" && harm !== "longestOutage")
    .map((figure) => {
      const reason = `b${n} had a reason for ${figure}`;
      return {
        figure,
        cause: `cause-of-${figure}`,
        status: "expected",
        reason,
        records: 7 * scale,
      };
    });
  const span = { from: 0, to: 7 * scale, partition: `topic${n}-${n}` };
  const spans = [{ ...span, state: "no-leader", description: "a reason for longestOutage" }];
  const outages = harms.includes("longestOutage")
    ? [
        {
          ...span,
          of: "writes",
          client: `p${n}`,
          spans: withCauses(spans, []),
          rejected: [],
          reported: [],
        },
      ]
    : [];
  return fakeTrial(
    scenario,
    { seed: String(n) },
    {
      outside,
      outcome: fakeOutcome({ acknowledged: 100 * scale, ...figures, outages }),
      harms: shares,
      warnings: caveats.map((caveat) => `the fault of ${place} at ${n}.5s ${caveat}`),
      ...(check && { verdict: "violated", violations: [{ ...finding, check }] }),
    },
  );
}

function campaignOf(kinds, scale: number): CampaignSummary {
  const names = Array.from({ length: 2 * scale }, (_, i) => `scenario-${i + 1}`);
  const summary = new CampaignSummary(names.map((name) => ({ name, expectedOutside: [] })));
  let n = 0;
  for (const name of names) {
    for (const kind of kinds)
      summary.add(trialOf(kind, name, ++n, scale), kind.check && `store/${name}/${n}/failure.json`);
  }
  return summary;
}

function screenOf(summary: CampaignSummary): string {
  const screen = { summary, variant: null, overrides: [], argumentOf: String, notes: [] };
  return campaignLines({ ...screen, title: "seeds 1..", journal: null }, paint(false)).join("\n");
}

const campaigns = fc.array(kindsOfTrial, { minLength: 1, maxLength: 8 });

test("ten times the trials, scenarios, topics and clients add at most five lines", () => {
  const property = fc.property(campaigns, (kinds) => {
    const [small, large] = [1, 10].map((scale) => screenOf(campaignOf(kinds, scale)));
    expect(large.split("\n").length, large).toBeLessThanOrEqual(small.split("\n").length + 5);
    expect(large.match(/npx --no -- trial/g)?.length ?? 0).toBeLessThanOrEqual(3);
    expect(large.split("\n").filter((line) => line.length > 80 && !/npx/.test(line))).toEqual([]);
  });
  fc.assert(property, { seed: 1, numRuns: 60 });
});

test("each kind of harm is in the first line, and each cause and caveat is on the screen", () => {
  const property = fc.property(campaigns, (kinds) => {
    const summary = campaignOf(kinds, 10);
    const screen = screenOf(summary).replace(/\s+/g, " ");
    const { headline, losses, knownBugs } = campaignOutcome(summary);
    for (const harm of kinds.flatMap(({ harms }) => harms))
      expect(headline).toMatch(new RegExp(HARM_WORDS[harm]));
    // A very long screen has its causes by name, and leaves out the waivers that harmed nothing.
    const isBrief = !screen.includes(" Campaign ");
    const waived = isBrief ? [] : summary.sortedOutside("cause");
    const names = [
      ...[...losses, ...waived].map(({ cause }) => cause),
      ...knownBugs.map(({ name }) => name),
      ...summary.failures.map(({ check }) => check),
      ...kinds.flatMap(({ caveats }) => caveats),
      ...(isBrief
        ? [...summary.harms.values()].map(({ cause }) => cause)
        : kinds.flatMap(({ harms }) =>
            harms.filter((harm) => harm !== "lost").map((harm) => `a reason for ${harm}`),
          )),
    ];
    const isTold = (name: string): boolean =>
      [name, waiversOf(name)[0]?.reason ?? summary.losses.get(name)?.reason ?? name].some((words) =>
        screen.includes(words),
      );
    expect(names.filter((name) => !isTold(name))).toEqual([]);
    expect(screen).not.toMatch(/\d by [a-z]+-/);
    const labels = [...screenOf(summary).matchAll(/^ {2}(\S.*?) +npx --no -- trial/gm)].map(
      ([, label]) => label,
    );
    expect(labels).toEqual([...new Set(labels)]);
    if (knownBugs.some(({ evidence }) => evidence === "model"))
      expect(screen).toContain("seen only in the model");
  });
  fc.assert(property, { seed: 2, numRuns: 60 });
});

test("a campaign gives the lag that its trials' screens give", () => {
  const summary = new CampaignSummary([{ name: "a", expectedOutside: [] }]);
  const lags = { lag: { records: 282 }, backlogs: [{ records: 451 }, { records: 405 }] };
  const outcome = fakeOutcome({ longestOutage: 1e6, ...lags });
  summary.add(fakeTrial("a", { seed: "1" }, { outcome }), null);
  expect(campaignOutcome(summary).headline).toContain("lag of up to 451 records");
});

const BREAKDOWNS = [
  ["Convergence", "unclean-election", "the cluster did not recover"],
  ["RolloutCompletes", "acks-1", "the rollout got stuck"],
  ["Convergence", "misconfigured", "could not work as configured"],
];

function brokenTrial([check, waiver], n: number): TrialSummary {
  const trial = trialOf({ waivers: [waiver], harms: [], caveats: [], check: null }, "a", n, 1);
  return { ...trial, outside: trial.outside.map((one) => ({ ...one, check })) };
}

test("a cluster, rollout or client that stopped for good is in the first line, with its cause below", () => {
  const property = fc.property(fc.subarray(BREAKDOWNS), fc.boolean(), (kinds, isStuck) => {
    const summary = new CampaignSummary([{ name: "a", expectedOutside: [] }]);
    for (const [i, kind] of kinds.entries()) summary.add(brokenTrial(kind, i + 1), null);
    const stuck = [{ client: "p1", of: "writes", error: null, reason: "it was fenced" }];
    const outcome = fakeOutcome({ acknowledged: 1, ...(isStuck && { stuck }) });
    summary.add(
      fakeTrial("a", { seed: "9" }, { outcome, flaws: ["2 transfers applied twice"] }),
      null,
    );
    const [first, rows] = screenOf(summary)
      .split("\n\n")
      .map((text) => text.replace(/\s+/g, " "));
    expect(first).toContain("an application's work was not done exactly once in 1 trial");
    expect(rows).toContain("2 transfers applied twice");
    for (const kind of BREAKDOWNS) {
      expect(first.includes(kind[2])).toBe(kinds.includes(kind));
      expect(rows.includes(`(${kind[1]})`)).toBe(kinds.includes(kind));
    }
    expect([/never recovered/.test(first), /it was fenced/.test(rows)]).toEqual([isStuck, isStuck]);
  });
  fc.assert(property, { seed: 3, numRuns: 40 });
});

test("the first command repeats a trial with the worst harm", () => {
  const bug = Object.keys(WAIVERS).find((name) => classify(WAIVERS[name]).bug !== undefined);
  const worstFirst = [
    { waivers: [bug], harms: ["lost"] },
    { waivers: ["acks-1"], harms: ["lost"] },
    { waivers: [], harms: ["duplicated"] },
    { waivers: [bug], harms: [] },
    { waivers: [], harms: ["longestOutage"] },
  ];
  const property = fc.property(fc.shuffledSubarray(worstFirst, { minLength: 1 }), (kinds) => {
    const summary = new CampaignSummary([{ name: "a", expectedOutside: [] }]);
    for (const [i, kind] of kinds.entries()) {
      const trial = trialOf({ ...kind, caveats: [], check: null }, "a", i + 1, 1);
      summary.add(kind.harms.includes("lost") ? trial : { ...trial, losses: [] }, null);
    }
    const worst = kinds.indexOf(worstFirst.find((kind) => kinds.includes(kind)));
    expect(/npx --no -- trial run a --seed (\d+)/.exec(screenOf(summary))?.[1]).toBe(
      String(worst + 1),
    );
  });
  fc.assert(property, { seed: 4, numRuns: 60 });
});
