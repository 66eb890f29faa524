/** The commands that have flags from extensions reject those that they would ignore. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test.each([
  ["campaign --resume --kafka 3.9", "--kafka: cannot be changed when resuming"],
  ["campaign --resume --mode kraft", "--mode: cannot be changed when resuming"],
  ["campaign --resume --clients java", "--clients: cannot be changed when resuming"],
  ["campaign --resume --brief", "--brief: cannot be changed when resuming"],
  ["campaign --resume --shard 1/2", "--shard: cannot be changed when resuming"],
  ["campaign --resume --with acks=1,all", "--resume: a comparison of settings"],
  ["campaign healthy --with acks=1,all --verdict-only", "--verdict-only: a comparison"],
  ["campaign healthy --with acks=1,all --seeds 1 --shard 1/2", "--shard: cannot be combined"],
  ["campaign healthy --with acks=1,all --queue none", "--queue: cannot be combined with --with"],
  ["campaign healthy --queue none --workers 2", "--workers: with --queue"],
  ["campaign healthy --brief --set load=0.5", "--brief: chooses the load"],
  ["replay f.json --variations 0 --budget 1s", "--budget: cannot be combined with --variations 0"],
  ["replay . --verbose", "--verbose: needs one file"],
  ["replay f.json --attempts 2", "--attempts: needs --confirm"],
  ["replay f.json --confirm --variations 3", "--variations: does not apply to --confirm"],
  ["replay f.json --confirm --budget 1m", "--budget: does not apply to --confirm"],
  ["replay f.json --confirm --workers 1", "--workers: does not apply to --confirm"],
  ["replay f.json --confirm --verbose", "--verbose: does not apply to --confirm"],
  ["replay f.json --confirm --allow-known-bugs", "--allow-known-bugs: does not apply"],
  ["serve --port 0 --sasl-port 0", "--sasl-port: needs at least one --user"],
])("%s is rejected", async (line, message) => {
  const { code, err } = await folder.trial(...line.split(" "));
  expect([code, err]).toEqual([64, expect.stringContaining(message)]);
});
