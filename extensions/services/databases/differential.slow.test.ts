/** Compares each embedded engine with the real server: a difference must be fixed, or detected. */
import { createRequire } from "node:module";
import { describe, expect, it } from "vitest";
import { isMissing, runScenario } from "./testing/scenarios.ts";

const CASES = createRequire(import.meta.url)("./testing/cases.cjs");

describe.for(["redis", "postgres", "mongodb"] as const)("embedded %s", (kind) => {
  const run = (engine: string, env: object = {}) =>
    runScenario({
      services: [{ [kind]: "latest", engine }],
      apps: [{ module: "./run-cases.cjs", env: { STORE: kind, ...env } }],
    });
  const { same, detected } = CASES[kind] as { same: unknown[]; detected: unknown[] };

  it.skipIf(isMissing(kind))("gives the same results as the real server", () => {
    const [real, embedded] = [run("real"), run("embedded")];
    expect([real.why, embedded.why]).toEqual([null, null]);
    expect(real.printed).toHaveLength(same.length);
    expect(embedded.printed).toEqual(real.printed);
  });

  it("is inconclusive where it would differ, and says how to get the real server", () => {
    const missed = detected.filter((_, i) => {
      const { why } = run("embedded", { DETECTED: i });
      return !/^the embedded engine .* Install the real server/.test(why ?? "");
    });
    expect(missed).toEqual([]);
  });
});
