import { expect, test } from "vitest";
import { behindRemoved } from "./traced.ts";

test("a batch that is fetched again after a truncation lists each removed batch once", () => {
  const removed = [0, 1, 2].map((baseOffset) => ({ baseOffset }));
  const batch = { baseOffset: 3, records: [], cleaned: { kept: [], removedBefore: removed } };
  expect(behindRemoved(batch, removed.slice(0, 2)).cleaned.removedBefore).toEqual(removed);
});
