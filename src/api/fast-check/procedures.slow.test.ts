/** A property whose scenario file has an action that waits. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { assertProperty, trialProperty } from "./index.ts";

const folder = mkdtempSync(join(tmpdir(), "procedures-"));
afterAll(() => rmSync(folder, { recursive: true }));

const scenario = join(folder, "s.yaml");
writeFileSync(
  scenario,
  `timeouts: fast
duration: 8s
topics: [{ name: orders }]
producers: [{ rate: 2 }]
admin: [{ at: 2s, when: in sync, patience: 3s, elect: preferred }]`,
);

const check = (...faults) =>
  assertProperty(
    trialProperty({ scenario, faults }, () => true, { cwd: folder }),
    { numRuns: 2, endOnFailure: true },
  );

test("it passes only if the procedure finishes", () => {
  check({ stop: "b1", at: "1s", for: "2s" });
  expect(() => check({ stop: "b1", at: "1s", for: "5s" })).toThrow(/FAILED .* gave up/);
  const late = { "rolling-restart": "brokers", at: "4s", when: "in sync", for: "1s" };
  expect(() => check(late)).toThrow(/cut "rolling-restart brokers" short/);
});

test("its own faults cannot follow each other", () => {
  const first = { stop: "b1", at: "1s", for: "1s" };
  expect(() => check(first, { stop: "b2", when: "previous ends", for: "1s" })).toThrow(
    expect.objectContaining({
      cause: expect.objectContaining({
        message: expect.stringMatching(/^faults\[1\]\.when: a property reorders/),
      }),
    }),
  );
});
