/** A replay keeps the recorded load, which may be too short to show whether a copy ends under another limit. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

/** Writes 20 KB/s. */
const BUSY = `kafka: "4.4"
cluster: { controllers: 1, config: { replica.fetch.max.bytes: 11000 } }
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 2, padding: 10KB }]`;

test.each([
  [
    "move",
    "admin: [{ at: 20s, reassign: orders-0, to: [1, 2, 3], throttle: 30KB/s }]",
    "admin[0].throttle",
    "43KB/s",
  ],
  [
    "restart",
    "capacity: { b2: { in: 12KB/s } }\nfaults: [{ stop: b2, at: 1s, for: 30s }]",
    "capacity.b2.in",
    "25KB/s",
  ],
])("a %s that never ended passes only if it now ends", async (name, plan, limit, barely) => {
  folder.write(`${name}.yaml`, `${BUSY}\n${plan}`);
  expect((await folder.trial("run", `${name}.yaml`, "--seed", "1")).code).toBe(1);
  const replayWith = (rate) =>
    folder.trial(
      "replay",
      `store/${name}/1/failure.json`,
      "--set",
      `${limit}=${rate}`,
      "--variations",
      "0",
    );
  const { code, out } = await replayWith(barely);
  expect([code, out]).toEqual([2, expect.stringMatching(/whether\s+the\s+copy\s+ends/)]);
  expect((await replayWith("1MB/s")).code).toBe(0);
});
