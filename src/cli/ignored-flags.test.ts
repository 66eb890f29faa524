import { afterAll, expect, test } from "vitest";
import { TestFolder } from "./testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test.each([
  ["odds journal.ndjson --check lost-write", "--check: does not apply to a journal"],
  ["odds journal.ndjson --seeds 1..5", "--seeds: does not apply to a journal"],
  ["explain isr --kafka 4.4", "--kafka: only applies to a trial"],
  ["play --list --out page.html", "--out: cannot be combined with --list"],
  ["claims --matrix --planes", "--planes: cannot be combined with --matrix"],
  ["stories --show --rewrite", "--rewrite: cannot be combined with --show"],
  ["run healthy --seed 1..5", "--seed 1..5: expected one seed"],
  ["run znodes.yaml --history ops.edn", "--history: cannot record"],
])("%s is rejected", async (line, message) => {
  folder.write("znodes.yaml", "cluster: { brokers: 0 }\nzookeeperClients: {}\n");
  const { code, err } = await folder.trial(...line.split(" "));
  expect([code, err]).toEqual([64, expect.stringContaining(message)]);
});

test.each(["explain isr --json", "play --list --json"])("%s is accepted", async (line) => {
  expect((await folder.trial(...line.split(" "))).code).toBe(0);
});
