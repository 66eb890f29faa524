/** Tests `trial odds` on the failure of a custom check. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

let campaign = "";
beforeAll(async () => {
  folder.write(
    "booked.cjs",
    `module.exports = ({ orders }) => {
  const { key } = orders[0];
  if (Number(key.slice(1)) < 5) throw new Error("the order of " + key + " was never booked");
};`,
  );
  folder.write(
    "shop.yaml",
    `name: shop
description: Every order is booked.
duration: 1s
timeouts: fast
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 20 }]
checks: [${join(folder.path, "booked.cjs")}]
`,
  );
  campaign = (await folder.trial(..."campaign ./shop.yaml --seeds 1..6 --workers 0".split(" ")))
    .out;
});

test("the headlines of a campaign and of a trial show the custom check's message", async () => {
  expect(campaign).toMatch(
    /^VIOLATED {2}booked failed in \d of 6 trials: the order of k\d was never booked$/m,
  );
  const { out } = await folder.trial("replay", "store/latest/failure.json");
  expect(out).toMatch(/^VIOLATED {2}booked: the order of k\d was never booked$/m);
});

test("prints the failure rate, and a command that confirms a fix", async () => {
  const line = "odds store/latest/failure.json --seeds 1..12 --workers 0";
  const { code, out } = await folder.trial(...line.split(" "));
  expect(code).toBe(0);
  expect(out).toMatch(/^FAILS in \d+ of 12 seeds: with 95 % confidence it occurs in \d+ to \d+ %/);
  const [, file] = /npx --no -- trial campaign (\S+) --seeds 1\.\.\d+$/m.exec(out) ?? [];
  const again = await folder.trial("campaign", `${file}`, "--seeds", "1..6", "--workers", "0");
  expect(again.out.split("\n")[0]).toBe(campaign.split("\n")[0]);
});

test("for a journal, estimates the chance that another hour finds something new", async () => {
  const [first] = readdirSync(join(folder.path, "store/campaigns")).sort();
  const journal = `store/campaigns/${first}`;
  const { out } = await folder.trial("odds", journal);
  expect(out).toMatch(/^The chance that another hour finds a new kind of failure .*\s+[\d.]+ %/);
  expect(out).toMatch(/6 trials found 1 kind, 0 of them only once/);
});

test("Ctrl-C is reported, and exits with 130", async () => {
  const line = "odds store/latest/failure.json --seeds 1..5000 --workers 0";
  const { code, out } = await folder.interrupted(...line.split(" "));
  expect(code).toBe(130);
  expect(out).toMatch(/^interrupted after \d+ seed/m);
});
