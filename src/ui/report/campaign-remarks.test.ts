import { expect, test } from "vitest";
import { CampaignSummary } from "../../campaign/results/summary.ts";
import { fakeTrial } from "../../campaign/testing/fake-trial.ts";
import { campaignOutcome } from "./campaign-outcome.ts";
import { remarkRows, remarksJson } from "./campaign-remarks.ts";

test("the remarks of trials are counted in rows of their own, and are no warnings", () => {
  const summary = new CampaignSummary([{ name: "shop", expectedOutside: [] }]);
  const edit = { kind: "requiredEdits", text: "step 1: remove port" } as const;
  const limit = { kind: "limits", text: "Not covered: Debezium" } as const;
  summary.add(fakeTrial("shop", { seed: "1" }, { remarks: [edit] }), null);
  summary.add(fakeTrial("shop", { seed: "2" }, { remarks: [edit, limit] }), null);
  const rows = [
    { label: "Must edit", lines: ["step 1: remove port"] },
    { label: "Limits", lines: ["Not covered: Debezium (1 trial, such as shop seed 2)"] },
  ];
  expect(remarkRows(summary, false)).toEqual(rows);
  expect(campaignOutcome(summary)).toMatchObject({
    rows: expect.arrayContaining(rows),
    warnings: [],
  });
  expect(remarksJson(summary)).toMatchObject({
    limits: [{ text: limit.text, trials: 1, seed: "2" }],
  });
});
