/** Tests that shrunk trials are small, fail on their own and contain only necessary faults. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { contradictions } from "../../scenario/validation/contradictions.ts";
import { runTrial } from "../../trial/trial.ts";
import { sized, soakOnly } from "../../util/testing/samples.ts";
import { NotReproduced, Shrinker, type ShrinkRequest, shrink } from "./shrink.ts";

const SCENARIOS = join(import.meta.dirname, "../../../scenarios");

/**
 * Finds the first swarm seed for which the variant fails the check, since seeds change with the
 * swarm.
 */
function firstSeed(variant: string, check: string, from = 1): string {
  for (let seed = from; seed <= 60; seed++) {
    const { scenario } = request("swarm", String(seed), variant, check);
    const { violations } = runTrial({ scenario, seed: String(seed), variant });
    if (violations.some((violation) => violation.check === check)) return String(seed);
  }
  throw new Error(`${variant} is not caught by ${check}`);
}

function request(
  name: string,
  seed: string,
  variant: string | null,
  check: string,
  clause: string | null = null,
): ShrinkRequest {
  const text = readFileSync(join(SCENARIOS, `${name}.yaml`), "utf8");
  const overrides =
    name === "swarm"
      ? [{ key: "focus", value: "none" }]
      : [{ key: "load", value: sized("0.1", "1") }];
  const scenario = resolveScenario(parseScenarioFile(text, name), seed, overrides, [], variant);
  return { scenario, seed, variant, plan: null, target: { check, clause } };
}

describe("a violation found by the swarm", () => {
  const unclean = "unclean-election-always";
  // Seed 2 keeps faults without which the finding would come only after the load.
  const swarmSeed = firstSeed(unclean, "LeaderFromIsr", 3);
  const requested = request("swarm", swarmSeed, unclean, "LeaderFromIsr");
  const result = shrink(requested);
  const { scenario, seed, variant } = result;

  test("leaves at most four faults and ten operations", () => {
    expect(result.complete).toBe(true);
    expect(result.faultsAfter).toBeLessThanOrEqual(4);
    expect(result.opsAfter).toBeLessThanOrEqual(10);
    expect(result.faultsBefore).toBeGreaterThan(result.faultsAfter);
    expect(result.irrelevant).toHaveLength(result.faultsBefore - result.faultsAfter);
    expect(result.necessary).toEqual(result.plan.faults);
  });

  test("the shrunk scenario fails when run to completion", () => {
    const { violations, verdict } = runTrial({ scenario: { scenario, drawn: [] }, seed, variant });
    expect(verdict).toBe("violated");
    expect(violations.map(({ check }) => check)).toContain("LeaderFromIsr");
    expect(violations[0]).toEqual(result.finding);
  });

  test("removing any one fault makes it pass", () => {
    for (const left of scenario.faults) {
      const faults = scenario.faults.filter((fault) => fault !== left);
      const less = { scenario: { ...scenario, faults }, drawn: [] };
      const checks = runTrial({ scenario: less, seed, variant }).violations.map((v) => v.check);
      expect(checks).not.toContain("LeaderFromIsr");
    }
  });

  test("passes without the variant", () => {
    const { violations } = runTrial({ scenario: { scenario, drawn: [] }, seed });
    expect(violations).toEqual([]);
  });

  test("the same request gives the same result", () => {
    const few = { ...requested, budget: { attempts: sized(3, 10) } };
    expect(shrink(few)).toEqual(shrink(few));
  });

  test("also shrinks the plan from a failure file", () => {
    const { plan } = runTrial({ ...requested, variant });
    const shrinker = new Shrinker({ ...requested, plan });
    const left = () => shrinker.smallest.scenario.faults.length;
    expect(left()).toBeGreaterThan(4);
    const goal = sized(left() - 1, 4);
    while (left() > goal && shrinker.step());
    expect(left()).toBeLessThanOrEqual(goal);
  });
});

describe("other targets", () => {
  test("keeps a topic that a workload names, so that the scenario can be loaded", () => {
    const text = `name: case
description: Transfers use a topic that has nothing to do with the failure.
timeouts: fast
duration: 1s
topics: [{ name: orders }, { name: accounts }]
producers: [{ rate: 20, topics: [orders] }]
transfers: { topic: accounts }
faults: [{ kill: leader(orders-0), at: 500ms }]`;
    const scenario = resolveScenario(parseScenarioFile(text, "case.yaml"), "1");
    const variant = "acknowledge-before-commit";
    const check = runTrial({ scenario, seed: "1", variant }).violations[0].check;
    const result = shrink({
      scenario,
      seed: "1",
      variant,
      plan: null,
      target: { check, clause: null },
    });
    expect(contradictions(result.scenario)).toEqual([]);
  });

  test("a finding outside the guarantee keeps its clause [C-8]", () => {
    const requested = request("jepsen-2013", "1", null, "NoAcknowledgedWriteLost", "C-8");
    const result = shrink(requested);
    expect(result.target).toEqual({ check: "NoAcknowledgedWriteLost", clause: "C-8" });
    expect(result.opsAfter).toBeLessThanOrEqual(3);
    const small = { scenario: result.scenario, drawn: [] };
    const { outside, verdict } = runTrial({ scenario: small, seed: result.seed });
    expect(verdict).toBe("held");
    expect(
      outside.some(({ check, clause }) => check === "NoAcknowledgedWriteLost" && clause === "C-8"),
    ).toBe(true);
  });

  test.each(["leader-crash", ...soakOnly("swarm")])(
    "an anomaly that a history checker finds in %s",
    (name) => {
      const rewinds = "consumer-rewinds";
      const found = name === "swarm" ? firstSeed(rewinds, "nonmonotonic-poll") : "1";
      const requested = request(name, found, rewinds, "nonmonotonic-poll");
      const result = shrink(requested);
      expect(result.faultsAfter).toBeLessThanOrEqual(4);
      expect(result.opsAfter).toBeLessThanOrEqual(10);
    },
  );

  test("lowers a limit that takes thousands of records to reach", () => {
    // The consumer skips records when a fetch response stops short of the log end, at a segment
    // boundary.
    const text = `name: segments
description: A log of many segments is read.
timeouts: fast
duration: 30s
cluster: { zookeeper: 1, brokers: 1, config: { log.segment.bytes: 20000 } }
topics: [{ name: orders, partitions: 1, replicationFactor: 1 }]
producers: [{ rate: 20 }]
`;
    const scenario = resolveScenario(parseScenarioFile(text, "segments.yaml"), "1");
    const target = { check: "poll-skip", clause: null };
    const result = shrink({ scenario, seed: "1", variant: "consumer-skips", plan: null, target });
    expect(result.opsBefore).toBeGreaterThan(200);
    expect(result.opsAfter).toBeLessThanOrEqual(10);
    expect(result.complete).toBe(true);
  });

  test("throws if the finding does not reproduce", () => {
    const requested = request("healthy", "1", null, "LeaderFromIsr");
    expect(() => new Shrinker(requested)).toThrow(NotReproduced);
  });

  test("returns the best case so far when the budget runs out", () => {
    const ignores = "high-watermark-ignores-isr";
    const requested = request("healthy", "1", ignores, "HighWatermarkBelowIsr");
    const result = shrink({ ...requested, budget: { attempts: 10 } });
    expect(result.complete).toBe(false);
    expect(result.necessary).toEqual([]);
  });
});
