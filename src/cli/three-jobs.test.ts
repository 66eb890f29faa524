/**
 * Runs the commands of the three jobs without any extension, and compares what they print with the files in
 * `testing/outputs`. After a deliberate change of a screen, run this test with `--update`.
 */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "./testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

folder.write(
  "pay.yaml",
  `name: pay
duration: 2s
timeouts: fast
cluster: { zookeeper: 1, brokers: 2 }
topics: [{ name: orders, replicationFactor: 2 }]
producers: [{ rate: 10, config: { acks: 1 } }]
faults:
  - { partition: leader(orders-0), peers: followers(orders-0), at: 500ms, for: 1s }
  - { kill: leader(orders-0), at: 900ms, for: 1s }
`,
);

/** These rows depend on the machine's clock. */
const TIMED_ROWS = /^ {2}(Time|Journal) .*\n/gm;

// The first command writes the file that the next three read.
test.each([
  ["run", "run pay.yaml --seed 1 --fail-on loss", 1],
  ["replay", "replay store/pay/1/failure.json", 1],
  ["why", "explain store/pay/1/failure.json --why --workers 0", 0],
  ["shrink", "shrink store/pay/1/failure.json", 0],
  ["replay-fixed", "replay store/pay/1/failure.json --set acks=all --variations 2 --workers 0", 0],
  ["campaign", "campaign pay.yaml --seeds 1..3 --workers 0", 0],
  ["explore", "explore --set acks=1 --fail-on loss --faults 1", 1],
])("%s prints its stored output", async (name, line, expectedCode) => {
  const { code, out } = await folder.trial(...line.split(" "));
  await expect(out.replace(TIMED_ROWS, "")).toMatchFileSnapshot(`testing/outputs/${name}.txt`);
  expect(code).toBe(expectedCode);
});

test.each([
  ["a planted bug", "run pay.yaml --seed 1 --set acks=all --variant no-truncation", 1],
  ["a gate without a write", "run pay.yaml --seed 1 --set message.max.bytes=1 --fail-on loss", 2],
  ["a misspelled field", "run pay.yaml --seed 1 --set durration=1s", 64],
])("%s gets its exit code", async (_name, line, expectedCode) => {
  expect((await folder.trial(...line.split(" "))).code).toBe(expectedCode);
});
