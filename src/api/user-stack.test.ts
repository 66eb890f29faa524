import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { assertChecksHeld } from "./assert-checks.ts";
import { assertProperty } from "./fast-check/assert-property.ts";
import { clusterProperty } from "./fast-check/cluster-property.ts";
import { trialProperty } from "./fast-check/trial-property.ts";

const cwd = mkdtempSync(join(tmpdir(), "trial-"));
afterAll(() => rmSync(cwd, { recursive: true }));
const ONCE = { numRuns: 1, seed: 1, endOnFailure: true };

function thrownBy(run: () => void): Error {
  try {
    run();
  } catch (error) {
    return error;
  }
  throw new Error("it did not fail");
}

function expectUserStack({ stack }: Error): void {
  const frames = stack.split("\n").filter((line) => /^\s+at .*:\d+:\d+/.test(line));
  expect(frames[0]).toContain("user-stack.test.ts");
  expect(
    frames.filter((frame) => /\/src\/(?!api\/user-stack\.test)|fast-check/.test(frame)),
  ).toEqual([]);
}

test.each([
  ["returns false", () => false],
  ["throws", () => JSON.parse("{")],
  ["asserts a check", (result) => assertChecksHeld(result, "SumKept")],
])("the stack starts in the test if a predicate %s", (_, predicate) => {
  const error = thrownBy(() => assertProperty(trialProperty({}, predicate, { cwd }), ONCE));
  expectUserStack(error);
  expectUserStack(error.cause);
});

test("the causes of a failed cluster property start in the test", () => {
  const property = clusterProperty({ commands: fc.constant(0) }, () => false, { cwd });
  const { cause } = thrownBy(() => fc.assert(property, ONCE));
  expectUserStack(cause);
  expectUserStack(cause.cause);
});
