import { expect, test } from "vitest";
import { ChangeSum } from "./change-sum.ts";
import { CampaignSummary } from "./summary.ts";

test("a campaign is inconclusive until a trial has executed the change", () => {
  const method = { class: "Log", name: "append", descriptor: "()V", probe: 0, lines: [7] };
  const change = new ChangeSum({ digest: "a", classes: ["Log"], methods: [method] }, "warm");
  const summary = new CampaignSummary([], change);
  summary.statuses.passed = 1;
  change.add({ digest: "a", probes: [0] });
  expect(summary.status).toBe("inconclusive");
  change.add({ digest: "a", probes: [0, 1] });
  expect(summary.status).toBe("passed");
});
