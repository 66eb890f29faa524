import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

let first: string;
/** The second shard's journal: a header, two trials and the end. */
let lines: string[];

beforeAll(async () => {
  folder.write(
    "s.yaml",
    "name: s\nduration: 2s\ntopics: [{ name: orders }]\nproducers: [{ rate: 5 }]\nfaults: [{ kill: b1, at: 1s, for: 500ms }]",
  );
  for (const shard of ["1/2", "2/2"])
    await folder.trial("campaign", "s.yaml", "--seeds", "1..4", "--workers", "0", "--shard", shard);
  const journals = join(folder.path, "store/campaigns");
  const [one, other] = readdirSync(journals).sort();
  first = join(journals, one);
  lines = readFileSync(join(journals, other), "utf8").trim().split("\n");
});

async function mergeWith(journal) {
  folder.write("second.ndjson", journal.join("\n"));
  const { out, err } = await folder.trial("merge", first, "second.ndjson", "--json");
  return { screen: err, ...JSON.parse(out) };
}

test("finished shards make a whole campaign", async () => {
  const { screen, trials, missingShards } = await mergeWith(lines);
  expect([trials, missingShards]).toEqual([4, undefined]);
  expect(screen).toMatch(/^PASSED/);
});

test.each([
  ["killed before its first trial", () => lines.slice(0, 1), 2],
  ["killed in the middle of a line", () => [...lines.slice(0, 2), lines[2].slice(0, 40)], 3],
  ["interrupted", () => [...lines.slice(0, 2), '{"kind":"end","reason":"interrupted"}'], 3],
])("a shard that was %s is reported", async (_, journal, count) => {
  const { screen, trials, missingShards } = await mergeWith(journal());
  expect([trials, missingShards]).toEqual([count, ["2/2"]]);
  expect(screen).toMatch(/^INCONCLUSIVE {2}shard 2\/2 is missing or unfinished/);
});
