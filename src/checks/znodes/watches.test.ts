import { expect, test } from "vitest";
import { znodeChecks } from "./history.ts";
import { ZnodeStates } from "./states.ts";
import { SessionWatches } from "./watches.ts";

/** Watches two znodes, of which `a` changes first. Returns the findings after some steps and the event of `b`. */
function findingsAfter(steps: readonly string[]): string[] {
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
    else watches.reached(3, 3);
  }
  watches.fired(calls[1], { type: "NodeDataChanged", path: b }, 6);
  return found;
}

test.each([[["disconnect"]], [["disconnect", "reply", "disconnect"]]])(
  "missed changes may come in any order after %j",
  (steps) => expect(findingsAfter(steps)).toEqual([]),
);

test.each([[[]], [["disconnect", "reply"]], [["disconnect", "disconnect", "reply", "reply"]]])(
  "a watch must not overtake another after %j",
  (steps) =>
    expect(findingsAfter(steps)).toEqual([expect.stringMatching(/\/a, .*for a later one/)]),
);
