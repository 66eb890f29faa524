/** The extra `retention` counts as harmless, although it can overtake a consumer. */
import { expect, test } from "vitest";
import { runTrial } from "../../trial/trial.ts";
import { shortTrial } from "../../trial/variant/testing/trials.ts";

test("the records that retention removes unread are skipped as expected, and not lost", () => {
  const faults = [{ partition: "c1", at: "0s", for: "6s" }];
  const fields = { extras: ["retention"], duration: "8s", producers: [{ rate: 20 }], faults };
  const { status, outcome, harmedRecords } = runTrial(shortTrial(fields));
  expect([status, outcome.lost]).toEqual(["expected", 0]);
  expect(harmedRecords).toMatchObject([{ figure: "skipped", cause: { name: "deleted-unread" } }]);
});
