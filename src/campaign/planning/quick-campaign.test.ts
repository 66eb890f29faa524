/** Tests how a short campaign divides its time. */
import { expect, test } from "vitest";
import { inOrderOfWorth, loadWithin } from "./quick-campaign.ts";

test("the most informative scenarios come first, then the cheap ones", () => {
  const all = [
    { name: "rebalance-storm", cost: 900 },
    { name: "healthy", cost: 20 },
    { name: "swarm", cost: 500 },
    { name: "jepsen-2013", cost: 300 },
  ];
  const names = inOrderOfWorth(all).map(({ name }) => name);
  expect(names).toEqual(["jepsen-2013", "swarm", "healthy", "rebalance-storm"]);
});

test.each([
  ["much time: all records", 600_000, 60, 1],
  ["half a minute for sixty-five: a share with one digit", 28_000, 65, 0.2],
  ["next to no time: enough records are left to lose some", 1_000, 65, 0.05],
])("%s", (_, budget, scenarios, load) => {
  expect(loadWithin(budget, scenarios)).toBe(load);
});
