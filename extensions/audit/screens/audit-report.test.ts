/** Tests that an audit's report leads with the worst target, and explains that one. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { fakeTrial } from "../../../src/campaign/testing/fake-trial.ts";
import { fakeOutcome } from "../../../src/trial/outcome/testing/fake-outcome.ts";
import { impactOf } from "../impact.ts";
import { INCIDENTS } from "../incidents.ts";
import { auditReport } from "./audit-report.ts";
import { toldIncidents } from "./audit-worst.ts";

function run(target, seconds, outcome = {}) {
  const stall = { downtime: { writes: seconds * 1e6, reads: 0 }, longestOutage: seconds * 1e6 };
  const trial = {
    ...fakeTrial("a", { seed: "1" }),
    outcome: fakeOutcome({ ...stall, ...outcome }),
  };
  return { attack: { target, repairAfter: 90 }, trial };
}

test("a partition without a leader until the repair comes first, and is the cause", () => {
  const leaderless = { longestLeaderless: { from: 40e6, to: 200e6 } };
  const runs = [run("quick", 5), run("slow", 61), run("lasting", 0, leaderless)];
  const audit = {
    incidents: [INCIDENTS[0]],
    impacts: new Map([[INCIDENTS[0], impactOf(runs)]]),
    system: { quorum: {}, guesses: [] },
    recommended: null,
    rejected: [],
    tradeOffs: [],
  };
  const [{ targets, causes }] = auditReport({ warnings: [], rows: [] }, audit, () => "a").incidents;
  expect(targets.map(({ target }) => target)).toEqual(["lasting", "slow", "quick"]);
  expect(causes).toEqual([expect.stringContaining("no leader until the repair")]);
});

function reportOf(runs) {
  const incidents = INCIDENTS.slice(0, runs.length);
  const audit = {
    incidents,
    impacts: new Map(incidents.map((incident, i) => [incident, impactOf([runs[i]])])),
    system: { quorum: {}, guesses: [] },
    recommended: null,
    rejected: [],
    tradeOffs: [],
  };
  return auditReport({ warnings: [], rows: [] }, audit, () => "a");
}

test("the worst incident has the table's largest loss, or else its longest outage", () => {
  const figures = fc.uniqueArray(fc.integer({ min: 20, max: 80 }), { minLength: 2, maxLength: 6 });
  fc.assert(
    fc.property(figures, fc.boolean(), (amounts, isLoss) => {
      const runs = amounts.map((amount) =>
        isLoss ? run("b1", 100 - amount, { lost: amount }) : run("b1", amount),
      );
      const [{ incident }] = toldIncidents(reportOf(runs).incidents);
      expect(incident.title).toBe(INCIDENTS[amounts.indexOf(Math.max(...amounts))].title);
    }),
  );
});

test("a known bug is told by its cause, and does not outrank a loss", () => {
  const [buggy, lossy] = [run("b1", 1), run("b2", 1, { lost: 3 })];
  const bug = { name: "stale-epoch", versions: "4.1", evidence: "real" };
  Object.assign(buggy.trial, {
    status: "known-bug",
    outside: [{ bug, reason: "a leader kept its old epoch" }],
  });
  lossy.trial.losses = [
    { status: "expected", reason: "of a disk", records: 1 },
    { status: "expected", reason: "of an election", records: 2 },
  ];
  expect(toldIncidents(reportOf([buggy, lossy]).incidents).map(({ text }) => text)).toEqual([
    expect.stringMatching(/: b2; lost because of an election$/),
    expect.stringMatching(
      /: b1; a leader kept its old epoch, which is the known Kafka bug stale-epoch/,
    ),
  ]);
});

test("the headline does not call records lost that the table has as unreadable", () => {
  const [unreadable, lost] = [run("b1", 1, { unreadable: 2 }), run("b1", 1, { lost: 2 })];
  expect(reportOf([unreadable]).headline).toContain("were unreadable in 1 of 1");
  expect(reportOf([unreadable, lost]).headline).toContain("were lost or unreadable in 2 of 2");
});

test("the headline has each kind of harm that the table has", () => {
  const words = {
    lost: "were lost",
    skipped: "skipped",
    duplicated: "duplicated",
    outOfOrder: "reordered",
    reprocessed: "reprocessed",
    refused: "sends failed",
  };
  const incidents = fc.array(fc.subarray(Object.keys(words)), { minLength: 1, maxLength: 4 });
  fc.assert(
    fc.property(incidents, (harms) => {
      const downtime = { writes: 9e6, reads: 20e6 };
      const runs = harms.map((own) =>
        run("b1", 9, { downtime, ...Object.fromEntries(own.map((harm) => [harm, 3])) }),
      );
      const { headline } = reportOf(runs);
      const expected = [...harms.flat().map((harm) => words[harm]), "writes", "reads"];
      expect(expected.filter((word) => !headline.includes(word))).toEqual([]);
    }),
  );
});
