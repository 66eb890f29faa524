/** A property goes on past a known bug of Kafka only if it is allowed to, and if nothing else is wrong. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test, vi } from "vitest";
import { assertChecksHeld, assertProperty, trialProperty } from "./index.ts";

const cwd = mkdtempSync(join(tmpdir(), "known-bugs-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const BUG = "gap-between-segments";
const sendsAt = (...times) => times.map((at) => ({ at: `${at}ms`, to: "orders-0" }));

/** The leader loses power just after a segment has rolled, and is elected again. */
function partsWith({ producers = [] } = {}) {
  const sends = sendsAt(200, 1100, 1200, 1300, 2000, 7500);
  return {
    cluster: {
      kafka: "4.4",
      mode: "kraft",
      brokers: 3,
      quorum: 1,
      partitions: 1,
      replicationFactor: 3,
    },
    settings: { "min.insync.replicas": 2, "segment.ms": 700 },
    workload: { duration: "8s", producers: [{ config: { "linger.ms": 0 }, sends }, ...producers] },
    faults: [
      { "power-off": "leader(orders-0)", at: "2001ms", for: "2s", unsynced: "lost", torn: "never" },
    ],
    actions: [{ at: "7s", elect: "preferred" }],
    seed: 1,
  };
}

const byCheck = (result) => assertChecksHeld(result, "NoAcknowledgedWriteLost");
const byCount = ({ outcome }) => outcome.lost === 0;

/** Returns what the property printed, or the message of its error. */
function outputOf(parts, predicate, options = {}, numRuns = 1) {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  try {
    const property = trialProperty(parts, predicate, { cwd, ...options });
    assertProperty(property, { numRuns, endOnFailure: true });
    return write.mock.calls.join("");
  } catch (error) {
    return error.message;
  } finally {
    write.mockRestore();
  }
}

test.each([
  ["a check", byCheck, true],
  ["a count", byCount, [BUG]],
])("a pass of %s names the allowed bug, its runs and a file", (_, predicate, allowKnownBugs) => {
  const output = outputOf(partsWith(), predicate, { allowKnownBugs }, 2);
  expect(output.replace(/\s+/g, " ")).toMatch(
    `PASSED no counterexample in 2 runs, apart from Kafka's known bug ${BUG}`,
  );
  const [, file] = /Known bugs +gap-between-segments in 2 runs:\s+(\S+)/.exec(output);
  expect(existsSync(join(cwd, file))).toBe(true);
});

test.each([undefined, ["missed-deposition"]])(
  "with allowKnownBugs %j, the first line blames the bug",
  (allowKnownBugs) => {
    const output = outputOf(partsWith(), byCheck, { allowKnownBugs });
    expect(output.split("\n")[0]).toMatch(
      /^Property failed .* known bug gap-between-segments .*allowKnownBugs/,
    );
    expect(output).toMatch(/VIOLATED +the property failed because of Kafka's known bug/);
  },
);

test.each([undefined, true])(
  "with allowKnownBugs %j, another loss in the same run fails",
  (allowKnownBugs) => {
    const producers = [
      { config: { acks: 0, "enable.idempotence": false }, sends: sendsAt(100, 2100) },
    ];
    const output = outputOf(partsWith({ producers }), byCount, { allowKnownBugs });
    expect(output).toMatch(/^Property failed after 1 tests\n/);
    expect(output).toContain(BUG);
  },
);

test("a variant fails if it has the bug's harm where Kafka does not", () => {
  // The last replica has the gap, and Kafka does not elect it.
  const { faults, ...parts } = partsWith();
  const failover = { stop: "leader(orders-0)", at: "6s", for: "1s" };
  const withFollower = {
    ...parts,
    actions: [],
    faults: [{ ...faults[0], "power-off": "b3", at: "2002ms" }, failover],
  };
  expect(outputOf(withFollower, byCount)).toMatch(/^PASSED/);
  const electLeader = ({ candidates, isr }) =>
    candidates.findLast((id) => isr.includes(id)) ?? null;
  const options = { variant: { name: "elects-last", electLeader }, allowKnownBugs: true };
  expect(outputOf(withFollower, byCount, options)).toMatch(
    /^Property failed after 1 tests\n.*VIOLATED.*gap-between/s,
  );
});

test("fc.assert passes in spite of an allowed bug", () => {
  const property = trialProperty(partsWith(), byCheck, { cwd, allowKnownBugs: true });
  expect(fc.check(property, { numRuns: 1 }).failed).toBe(false);
});

test.each([
  [["gap-between-segment"], /unknown bug .*gap-between-segments/],
  [{ all: true }, /expected true or a list/],
])("allowKnownBugs %j is rejected", (allowKnownBugs, message) => {
  expect(() => trialProperty(partsWith(), byCheck, { allowKnownBugs })).toThrow(message);
});
