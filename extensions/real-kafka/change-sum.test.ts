import { expect, test } from "vitest";
import { CampaignSummary } from "../../src/campaign/results/summary.ts";
import { ChangeSum, isSameChange } from "./change-sum.ts";

test("a campaign is inconclusive until a trial has executed the change", () => {
  const method = { class: "Log", name: "append", descriptor: "()V", probe: 0, lines: [7] };
  const change = new ChangeSum({ digest: "a", classes: ["Log"], methods: [method] }, "warm");
  const summary = new CampaignSummary([]);
  summary.change = change;
  summary.statuses.passed = 1;
  change.add({ digest: "a", probes: [0] });
  expect(summary.status).toBe("inconclusive");
  change.add({ digest: "a", probes: [0, 1] });
  expect(summary.status).toBe("passed");
});

test("a campaign whose journal has no branches can resume with the same changed lines", () => {
  const codeOf = (digest, method) => ({
    digest,
    classes: ["Log"],
    methods: [{ class: "Log", name: "append", descriptor: "()V", probe: 0, lines: [7], ...method }],
  });
  expect(isSameChange(codeOf("a"), codeOf("b", { branches: [7, 7] }))).toBe(true);
  expect(isSameChange(codeOf("a"), codeOf("b", { branches: [], lines: [8] }))).toBe(false);
  expect(isSameChange(codeOf("a", { branches: [] }), codeOf("b", { branches: [] }))).toBe(false);
  const newer = { ...codeOf("b", { branches: [] }), launcherVersion: 2 };
  expect(isSameChange(codeOf("a", { branches: [] }), newer)).toBe(true);
});
