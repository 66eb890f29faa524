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
