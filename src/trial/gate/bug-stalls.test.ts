import { expect, test } from "vitest";
import { withoutStalls } from "./bug-stalls.ts";

const outage = (partition, client, from, to, span = { partition, state: "no-leader" }) => ({
  of: "writes",
  partition,
  client,
  from,
  to,
  spans: [span],
});
const stall = (place) => ({ check: "Convergence", since: 50, at: 100, waiver: "a-bug", ...place });
const ORDERS = stall({ topic: "orders", partition: 0 });
const COORDINATOR = stall({ topic: "__transaction_state", partition: 3 });
const WAITING = { partition: "__transaction_state-3", state: "no-leader" };
const UNEXPLAINED = { partition: "a-0", state: "unknown" };

function bounds(finding, own, { stuck, hasAll = true } = {}) {
  const outcome = { outages: [own], longestOutage: own.to - own.from, lag: null, stuck };
  return ["least", "most"].map(
    (bound) => withoutStalls(outcome, [finding], bound, hasAll).longestOutage,
  );
}

test.each([
  ["in the stalled partition", ORDERS, outage("orders-0", "p1", 60, 100), [0, 0]],
  ["that began before the bug struck", ORDERS, outage("orders-0", "p1", 20, 100), [30, 30]],
  ["in another partition", ORDERS, outage("orders-1", "p1", 60, 100), [40, 40]],
  ["that waits for the coordinator", COORDINATOR, outage("a-0", "p1", 60, 100, WAITING), [0, 0]],
  ["with a cause of its own", COORDINATOR, outage("a-0", "p1", 60, 70), [10, 10]],
  ["that may wait for it", COORDINATOR, outage("a-0", "p1", 60, 70, UNEXPLAINED), [0, 10]],
  ["of the stalled group", stall({ group: "app" }), outage("a-0", "app", 60, 70), [0, 0]],
  ["of another client", stall({ group: "app" }), outage("a-0", "p1", 60, 70), [10, 10]],
  ["during a stall of the cluster", stall({}), outage("a-0", "p1", 60, 70), [0, 10]],
])("what is left of an outage %s", (_, finding, own, expected) => {
  expect(bounds(finding, own)).toEqual(expected);
});

test("a stuck reader does not excuse the writers of its partition", () => {
  const finding = { ...ORDERS, check: "unseen" };
  const stuck = [{ client: "app", of: "reads", partition: "orders-0", waiver: "a-bug" }];
  const reads = { ...outage("orders-0", "app", 60, 100), of: "reads" };
  expect(bounds(finding, reads, { stuck })).toEqual([0, 0]);
  expect(bounds(finding, outage("orders-0", "p1", 60, 70), { stuck })).toEqual([10, 10]);
});

test("the outages that a summary leaves out are not excused", () => {
  expect(bounds(ORDERS, outage("orders-0", "p1", 60, 100), { hasAll: false })).toEqual([0, 40]);
});
