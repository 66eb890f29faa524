import { expect, test } from "vitest";
import { clustersAtOnce } from "./limits.ts";

test("trials run side by side as far as the memory holds them", () => {
  expect([1e9, 6e9, 64e9].map((free) => clustersAtOnce(8, free))).toEqual([1, 2, 8]);
});
