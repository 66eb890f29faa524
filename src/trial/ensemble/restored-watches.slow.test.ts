/** Tests `WatchesFireInOrder` on whole trials in which clients reconnect often. */
import { afterEach, expect, test, vi } from "vitest";
import { ClientConnection } from "../../model/zookeeper/client-connection.ts";
import { runTrial } from "../trial.ts";
import { shortTrial } from "../variant/testing/trials.ts";

afterEach(() => vi.restoreAllMocks());

function violatedChecks(kind: string, seed: string): string[] {
  const faults = [2, 4, 6, 8, 10].map((second) =>
    kind === "reset"
      ? { reset: "clients", peers: "zookeeper", at: `${second}s` }
      : { kill: "zk-leader", at: `${second}s`, for: "300ms" },
  );
  const trial = shortTrial({
    duration: "12s",
    cluster: { brokers: 0, zookeeper: 3 },
    topics: undefined,
    producers: undefined,
    consumers: undefined,
    zookeeperClients: { count: 20, rate: 2 },
    faults,
  });
  return runTrial({ ...trial, seed }).violations.map(({ check }) => check);
}

/** Makes servers swap two events, but only from the reply to SetWatches until the session's next request. */
function swapEventsAfterSetWatches(): void {
  const { onMessage, notify } = ClientConnection.prototype;
  const held = new Map();
  vi.spyOn(ClientConnection.prototype, "onMessage").mockImplementation(function (from, message) {
    const op = message.operation?.op;
    if (op !== "ping") {
      for (const event of held.get(this) ?? []) notify.call(this, event);
      held.delete(this);
    }
    onMessage.call(this, from, message);
    if (op === "setWatches") held.set(this, []);
  });
  vi.spyOn(ClientConnection.prototype, "notify").mockImplementation(function (event) {
    const events = held.get(this);
    if (events?.length === 0) events.push(event);
    else for (const one of [event, ...(events?.splice(0) ?? [])]) notify.call(this, one);
  });
}

test.each(["reset", "kill"])("only a server that swaps events fails after each %s", (kind) => {
  const checks = () => new Set(["1", "2", "3", "4"].flatMap((seed) => violatedChecks(kind, seed)));
  expect(checks()).toEqual(new Set());
  swapEventsAfterSetWatches();
  expect(checks()).toEqual(new Set(["WatchesFireInOrder"]));
});
