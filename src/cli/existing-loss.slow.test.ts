/** A loss of existing data is a loss, in a property and on a campaign's page. */
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { assertProperty, trialProperty } from "../api/fast-check/index.ts";
import { embeddedIn } from "../ui/report/testing/embedded.ts";
import { TestFolder } from "./testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const WIPE = [{ "wipe-disk": "b1", at: "1s", for: "1s" }];
const ARCHIVE = {
  timeouts: "fast",
  duration: "4s",
  cluster: { brokers: 3, zookeeper: 1 },
  topics: [{ name: "archive", replicas: [[1]], size: "30MB" }, { name: "orders" }],
  producers: [{ topics: ["orders"], rate: 5 }],
};

test("a property that counts lost records fails", () => {
  folder.write("archive.yaml", JSON.stringify(ARCHIVE));
  const parts = { scenario: join(folder.path, "archive.yaml"), faults: fc.constant(WIPE) };
  const property = trialProperty(parts, ({ outcome }) => outcome.lost === 0, { cwd: folder.path });
  expect(() => assertProperty(property, { seed: 1, numRuns: 1, endOnFailure: true })).toThrow(
    /30\s+MB\s+of\s+existing\s+data/,
  );
});

test("a campaign's page shows its size", async () => {
  folder.write("wiped.yaml", JSON.stringify({ ...ARCHIVE, faults: WIPE }));
  await folder.trial(..."campaign wiped.yaml --seeds 1 --workers 0 --report a.html".split(" "));
  expect(embeddedIn(join(folder.path, "a.html"), "campaign")).toMatchObject({
    outcome: { headline: expect.stringContaining("30 MB of existing data") },
    trials: [{ lostVolume: { existing: { bytes: 30_000_000 } } }],
  });
});
