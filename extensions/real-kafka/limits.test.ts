import { expect, test } from "vitest";
import { clustersAtOnce } from "./limits.ts";

test("only as many trials run in parallel as fit in memory", () => {
  expect([1e9, 6e9, 64e9].map((free) => clustersAtOnce(8, free))).toEqual([1, 2, 8]);
});
