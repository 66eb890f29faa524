import { expect, test } from "vitest";
import { ExistingDataView } from "../observe/state/existing-data.ts";
import { LimitReached, SECOND, World } from "../sim/index.ts";
import { LivelockGuard } from "./livelock.ts";

test("a stalled cluster runs for three more seconds, and the result says why it ends", () => {
  const world = new World({ seed: "1" });
  const guard = new LivelockGuard(world, () => 0, new ExistingDataView(world.observers));
  world.runUntil(10 * SECOND);
  guard.stalled();
  expect(() => world.runUntil(500 * SECOND)).toThrow(LimitReached);
  expect(guard.notes).toEqual([expect.stringMatching(/at 13\.0+s, because the cluster did not/)]);
});

/** Recovers while a client sends one type of message at a fixed interval. */
function recover(
  type: string,
  interval: number,
  operationsPerEvent: number,
  bug = null,
  messages = 50_000,
) {
  const world = new World({ seed: "1" });
  const service = { name: "test", typeOf: () => type, digest: () => 0, sizeOf: () => 1 };
  const handler = { onMessage() {}, onClose() {}, onOpen() {} };
  const start = (name, main) => {
    const node = world.addNode({
      name,
      group: "client",
      factory: (context) => main(context) ?? {},
    });
    world.start(node);
    return node;
  };
  const server = start("b1", (context) => context.listen(service, () => handler));
  start("c1", (context) => {
    const connection = context.connect(server.id, service, handler);
    const send = () => {
      connection.send({});
      context.after(interval, send);
    };
    context.after(SECOND, send);
  });
  const guard = new LivelockGuard(
    world,
    () => world.events * operationsPerEvent,
    new ExistingDataView(world.observers),
  );
  guard.watchRecovery(() => bug && `after the bug ${bug}`);
  world.runUntil(messages * interval);
  return guard;
}

test("a request that repeats without a backoff ends the recovery, and is named", () => {
  expect(() => recover("Metadata.request", 1000, 0)).toThrow(
    /loop: c1 sent Metadata.request to b1 \d+ times/,
  );
});

test("a loop after a known bug is slowed down once, and ends the trial if that does not help", () => {
  expect(recover("Metadata.request", 1000, 0, "some-bug", 30_000).notes).toEqual([
    expect.stringMatching(/after the bug some-bug.*from c1 to b1 took 50ms longer/),
  ]);
  expect(() => recover("Metadata.request", 1000, 0, "some-bug")).toThrow(/in a loop/);
});

test.each([
  ["retries have a backoff", "Metadata.request", 10_000, 0],
  ["clients make progress", "Fetch.request", 1000, 0.1],
  ["a batch has not expired yet", "Produce.request", 1000, 0],
])("a recovery continues while %s", (_, type, interval, operationsPerEvent) => {
  expect(() => recover(type, interval, operationsPerEvent)).not.toThrow();
});
