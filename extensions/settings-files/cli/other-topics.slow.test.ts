/** The output of `kafka-log-dirs` has topics to which no client of a scenario writes. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { logDirsOutput } from "./testing/tool-output.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

function trial(line, name, size) {
  const topics = [
    { name: "orders", replicas: [[1, 2]], size: [1000] },
    { name, replicas: [[2]], size: [size] },
  ];
  folder.write("logs.txt", logDirsOutput([1, 2, 3], topics));
  return folder.trial(...line.split(" "), "--config", "logs.txt");
}

test.each([
  ["disk>50%", 9e8, 2],
  ["disk>50%", 0, 0],
  ["loss", 9e8, 0],
])("a shipped scenario answers %s without %i bytes with %i", async (condition, size, code) => {
  const flags = `--set producers[0].rate=1 --set capacity.brokers.disk.size=1GB --fail-on ${condition}`;
  const line = `run leader-crash --seed 1 ${flags}`;
  expect((await trial(line, "audit", size)).code).toBe(code);
});

test("a search finds the loss in an internal topic with one replica", async () => {
  const line = "explore --fail-on loss --faults 1 --only power-off --set acks=all";
  const { code, out } = await trial(line, "__transaction_state", 1000);
  expect([code, out]).toEqual([1, expect.stringContaining("__transaction_state")]);
}, 120_000);
