/** Tests which earlier failures a campaign reruns first. */
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { knownFailures, NEEDS_FILE, noteQuiet } from "./known-failures.ts";

const root = mkdtempSync(join(tmpdir(), "known-"));
afterAll(() => rmSync(root, { recursive: true }));

/** `age` is the number of seconds since the file was written. */
function fail(seed: string, check: string, age: number, faults?: readonly string[]): void {
  const folder = join(root, "store/swarm", seed);
  mkdirSync(folder, { recursive: true });
  const path = join(folder, "failure.json");
  writeFileSync(path, JSON.stringify({ seed, variant: null, violations: [{ check }] }));
  const at = new Date(1_900_000_000_000 - age * 1_000);
  utimesSync(path, at, at);
  if (faults !== undefined)
    writeFileSync(join(folder, NEEDS_FILE), JSON.stringify({ check, faults }));
}

const known = () => knownFailures(root, "swarm").map(({ seed }) => seed);

test("reruns the newest few of each kind, and drops seeds that keep passing", () => {
  for (let i = 1; i <= 5; i++) fail(`${i}`, "Convergence", i);
  fail("6", "Convergence", 6, ["kill"]);
  fail("7", "lost-write", 7);
  expect(known()).toEqual(["1", "2", "3", "6", "7"]);
  for (let i = 0; i < 10; i++) noteQuiet(root, "store/swarm/7/failure.json", 1_900_000_000_000 + i);
  expect(known()).toEqual(["1", "2", "3", "6"]);
  // The seed has failed again, so its file is newer.
  fail("7", "lost-write", -60);
  expect(known()).toEqual(["7", "1", "2", "3", "6"]);
});

test.each([
  ["acks=1 brokers=5 min.insync.replicas=1", true],
  ["topics[a].partitions=1 topics[b].partitions=2", true],
  ["topics[0].partitions=1 topics[1].partitions=2", true],
  ["acks=1 acks=all", false],
  ["brokers=5 cluster.brokers=4", false],
  ["partitions=1 topics[a].partitions=2", false],
  ["topics[0].partitions=1 topics[a].partitions=2", false],
])("a failure with %s is rerun with the flags reversed: %s", (flags, isRerun) => {
  const overrides = flags.split(" ").map((flag) => {
    const [key, value] = flag.split("=");
    return { key, value };
  });
  const folder = join(root, "store/ordered/1");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "failure.json"), JSON.stringify({ seed: "1", overrides }));
  const reruns = (own) => knownFailures(root, "ordered", { overrides: own }).length > 0;
  expect(reruns(overrides)).toBe(true);
  expect(reruns(overrides.toReversed())).toBe(isRerun);
  expect(reruns(overrides.slice(1))).toBe(false);
  expect(reruns([...overrides, { key: "linger.ms", value: "1" }])).toBe(false);
});
