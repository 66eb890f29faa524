import { expect, test } from "vitest";
import { NO_EXPOSURE } from "../../trial/judge/coverage.ts";
import { CoverageSum } from "./coverage-sum.ts";

test("a check is partial until one trial has evaluated all of it", () => {
  const sum = new CoverageSum();
  const partial = [{ check: "OrderPerKey", except: "keys" }];
  const whole = { partial: [], evaluated: ["OrderPerKey"], exposure: NO_EXPOSURE };
  sum.add({ ...whole, partial });
  expect(sum.coverage().partial).toEqual(partial);
  sum.add(whole);
  sum.add({ ...whole, partial });
  expect(sum.coverage().partial).toEqual([]);
});
