import { expect, test } from "vitest";
import { znodeChecks } from "./history.ts";
import { ZnodeStates } from "./states.ts";
import { SessionWatches } from "./watches.ts";

/** Watches two znodes, of which `a` changes first, at zxid 4. A number restores the watches at that zxid. Returns the findings after some steps and the event of `b`. */
function findingsAfter(steps: readonly (string | number)[]): string[] {
  const [a, b] = ["/trial/a", "/trial/b"];
  const txns = [
    ...["/trial", a, b].map((path) => ({ type: "create", path, data: "" })),
    ...[a, b].map((path) => ({ type: "setData", path, data: "x", version: 1 })),
  ];
  const states = new ZnodeStates(txns.map((txn, i) => ({ txn, zxid: i + 1, at: i + 1 })));
  const calls = [a, b].map((path) => ({
    request: { op: "getData", path, watch: true },
    sentAt: 3,
  }));
  const found: string[] = [];
  const { WatchesFireInOrder } = znodeChecks(({ observed }) => found.push(observed));
  const watches = new SessionWatches({ client: "zkc1", id: 1, calls }, states, WatchesFireInOrder);
  for (const call of calls)
    watches.add(call, call.request, { from: 3, znode: states.znodeAt(call.request.path, 3) }, 3);
  for (const step of steps) {
    if (step === "disconnect") watches.disconnected();
    else if (typeof step === "number") watches.restored(step);
    else watches.reached(3, 3);
  }
  watches.fired(calls[1], { type: "NodeDataChanged", path: b }, 6);
  return found;
}

test.each([
  [["disconnect"]],
  [["disconnect", "reply", "disconnect"]],
  [["disconnect", 5]],
  [["disconnect", 3, "disconnect"]],
  [["disconnect", 3, "disconnect", 6]],
])("missed changes may come in any order after %j", (steps) =>
  expect(findingsAfter(steps)).toEqual([]),
);

test.each([
  [[]],
  [["disconnect", "reply"]],
  [["disconnect", "disconnect", "reply", "reply"]],
  [["disconnect", 3]],
  [["disconnect", 4]],
  [["disconnect", 5, "disconnect", 3]],
])("a watch must not overtake another after %j", (steps) =>
  expect(findingsAfter(steps)).toEqual([expect.stringMatching(/\/a, .*for a later one/)]),
);

test.each([
  [3, 1],
  [4, 1],
  [5, 0],
])(
  "a creation at zxid 3 is missed only if SetWatches at zxid %i finds it deleted",
  (zxid, count) => {
    const [lock, queue] = ["/trial/lock", "/trial/queue"];
    const txns = [
      ...["/trial", queue, lock, "/trial/c"].map((path) => ({ type: "create", path, data: "" })),
      { type: "delete", path: lock },
      { type: "create", path: `${queue}/item`, data: "" },
    ];
    const states = new ZnodeStates(txns.map((txn, i) => ({ txn, zxid: i + 1, at: i + 1 })));
    const calls = [
      { request: { op: "exists", path: lock, watch: true }, sentAt: 2 },
      { request: { op: "getChildren", path: queue, watch: true }, sentAt: 2 },
    ];
    const found: string[] = [];
    const { WatchesFireInOrder } = znodeChecks(({ observed }) => found.push(observed));
    const watches = new SessionWatches(
      { client: "zkc1", id: 1, calls },
      states,
      WatchesFireInOrder,
    );
    for (const call of calls)
      watches.add(call, call.request, { from: 2, znode: states.znodeAt(call.request.path, 2) }, 2);
    watches.disconnected();
    watches.restored(zxid);
    watches.fired(calls[1], { type: "NodeChildrenChanged", path: queue }, 7);
    expect(found).toHaveLength(count);
  },
);
