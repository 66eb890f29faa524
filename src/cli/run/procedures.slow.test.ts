/** A procedure that gives up, through the commands. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

folder.write(
  "s.yaml",
  `timeouts: fast
duration: 12s
topics: [{ name: orders }]
producers: [{ rate: 2 }]
faults:
  - { latency: p1, by: 5ms, at: 1s, for: 1s }
  - { rolling-restart: brokers, at: 1s, when: in sync, for: 1s, by: 1s, patience: 3s }
  - { pause: b1, at: 2100ms, for: 9s }`,
);

async function trial(...words) {
  const { code, out } = await folder.trial(...words);
  return [code, out.replace(/\s+/g, " ")];
}

test("it fails run and campaign, and its file replays and shrinks", async () => {
  const gaveUp = (label) => expect.stringMatching(`^${label} .*gave up.* out of sync in orders-0`);
  expect(await trial("run", "s.yaml", "--seed", "1")).toEqual([1, gaveUp("FAILED")]);
  expect(await trial("replay", "store/s/1/failure.json")).toEqual([1, gaveUp("FAILED")]);
  const [, shrunk] = await trial("shrink", "store/s/1/failure.json");
  expect(shrunk).toEqual(gaveUp("SHRUNK"));
  expect(shrunk).toContain("when: in sync");
  expect(shrunk).not.toContain("latency:");
  const campaign = await trial("campaign", "s.yaml", "--seeds", "1..2", "--workers", "0");
  expect(campaign).toEqual([1, expect.stringContaining("gave up")]);
});
