/** The transaction and stream scenarios end as their descriptions say. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { resolveScenario } from "../src/scenario/scenario.ts";
import { parseScenarioFile } from "../src/scenario/scenario-file.ts";
import type { TrialResult } from "../src/trial/result.ts";
import { runTrial } from "../src/trial/trial.ts";

function run(name: string, seed: string): TrialResult {
  const path = join(import.meta.dirname, `${name}.yaml`);
  const scenario = resolveScenario(parseScenarioFile(readFileSync(path, "utf8"), path), seed);
  return runTrial({ scenario, seed });
}

const RIGHT = { twice: 0, missed: 0, wrongCount: 0 };
const WHOLE = { half: 0, twice: 0, sum: 0 };
const clausesOf = ({ outside }: TrialResult) => [...new Set(outside.map(({ clause }) => clause))];

// The documentation tests cover seed 1.
describe.each(["2"])("seed %s", (seed) => {
  it("exactly-once: records are reprocessed but counted once", () => {
    const { verdict, streams } = run("exactly-once", seed);
    expect(verdict).toBe("held");
    expect(streams).toMatchObject(RIGHT);
    expect(streams?.again).toBeGreaterThan(0);
  });

  it("clicks-counted-twice: without transactions, reprocessed records are counted twice", () => {
    const { verdict, streams } = run("clicks-counted-twice", seed);
    expect(verdict).toBe("held");
    expect(streams?.twice).toBeGreaterThan(0);
  });

  it("clicks-forgotten: an instance that restores from a truncated changelog misses counts", () => {
    const { streams } = run("clicks-forgotten", seed);
    expect(streams?.episodes.find(({ fate }) => fate === "missed")?.description).toContain(
      "from streams-counts-changelog-0, which lacked the counts of s1",
    );
  });

  it("transfers-zombie: the coordinator aborts one transaction and commits another without its client", () => {
    const { verdict, transfers } = run("transfers-zombie", seed);
    expect(verdict).toBe("held");
    expect(transfers).toMatchObject(WHOLE);
    const reported = transfers?.episodes
      .map(({ fate, description }) => `${fate} ${description}`)
      .join("\n");
    expect(reported).toMatch(/^once t1 was killed at .*; its commit was decided at /m);
    expect(reported).toMatch(/^never t2 .* when its transaction.timeout.ms expired$/m);
  });

  it("transfers-coordinator-crash: no transfer is partially applied", () => {
    const { verdict, transfers } = run("transfers-coordinator-crash", seed);
    expect([verdict, transfers]).toMatchObject(["held", WHOLE]);
  });

  it("transfers-hanging: readers block forever without the verification of Kafka 3.6", () => {
    const result = run("transfers-hanging", seed);
    expect(result.verdict).toBe("held");
    expect(clausesOf(result)).toContain("C-58");
    expect(result.transfers?.never).toBeNull();
  });
});
