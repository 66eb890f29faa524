import { expect, test } from "vitest";
import { untestedSeeds } from "./untested-seeds.ts";

test.each([
  [{}, []],
  [{ end: { reason: "interrupted" } }, ["the campaign was interrupted"]],
  [{ wasRebuilt: true }, ["the changed classes were rebuilt while the campaign ran"]],
])("a campaign with %j leaves %j untested", (fields, reasons) => {
  const summary = {
    end: { reason: "budget" },
    notRerun: [],
    reruns: [],
    wasRebuilt: false,
    ...fields,
  };
  expect(untestedSeeds(summary).map(({ reason }) => reason)).toEqual(reasons);
});
