/** Tests that an audit's report leads with the worst target, and explains that one. */
import { expect, test } from "vitest";
import { fakeTrial } from "../../../src/campaign/testing/fake-trial.ts";
import { fakeOutcome } from "../../../src/trial/outcome/testing/fake-outcome.ts";
import { impactOf } from "../impact.ts";
import { INCIDENTS } from "../incidents.ts";
import { auditReport } from "./audit-report.ts";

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
