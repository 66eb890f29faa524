/** Statuses, coverage, warnings and summaries of whole trials. */
import { describe, expect, test } from "vitest";
import { groupedOutages } from "../analysis/summary/format-outages.ts";
import { formatSummary, summarize } from "../analysis/summary/summary.ts";
import { findScenario, parseSource } from "../campaign/library.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { CHECK_NAMES } from "./judge/coverage.ts";
import { lossesOf } from "./judge/losses.ts";
import { modeNeededBy, OBSERVATION_KINDS } from "./observation-kinds.ts";
import { briefly } from "./phrases.ts";
import { runTrial } from "./trial.ts";

function run(name, { set = {}, seed = "1", ...options } = {}) {
  const file = name.includes("\n")
    ? parseScenarioFile(name, "test.yaml")
    : parseSource(findScenario(name, "."));
  const overrides = Object.entries(set).map(([key, value]) => ({ key, value }));
  return runTrial({
    scenario: resolveScenario(file, seed, overrides, [], options.variant),
    seed,
    ...options,
  });
}

const text = (result) => formatSummary(summarize(result));
const SHORT = { duration: "3s" };
const withFaults = (faults) =>
  `name: t\ndescription: t\nduration: 3s\ntimeouts: fast\ntopics: [{ name: orders }]\nproducers: [{ rate: 5 }]\nfaults: [${faults}]\n`;

describe("status", () => {
  test("a loss to a known bug names the bug, its versions, its report and the operator's actions", () => {
    const result = run("scenarios/claims/K-31-rebuilt.yaml");
    expect(result).toMatchObject({ status: "known-bug", verdict: "held" });
    const [headline, ...rows] = text(result).split("\n");
    expect(headline).toBe("KNOWN KAFKA BUG  54 of 240 acknowledged records were lost");
    expect(rows.join("\n")).toContain("with acks=all and min.insync.replicas=2");
    expect(rows.join("\n")).toMatch(
      /former-replica-eligible \(Kafka 4\.1 to 4\.4\)[\s\S]*docs\/finds\/former-replica-eligible/,
    );
    expect(rows.filter((row) => row.includes("operator: reassign orders-1"))).toHaveLength(2);
    expect(lossesOf(result)).toMatchObject([
      { cause: "former-replica-eligible", status: "known-bug", records: 54 },
    ]);
  });

  test("a bug that only the model has shown is called suspected", () => {
    const result = run("scenarios/claims/K-31-rebuilt.yaml");
    const outside = result.outside.map((one) => ({
      ...one,
      bug: one.bug && { ...one.bug, evidence: "model" },
    }));
    const screen = text({ ...result, outside });
    expect(screen).toMatch(/^SUSPECTED KAFKA BUG /);
    expect(screen).toContain("(suspected Kafka bug, seen only in the model)");
    expect(screen).not.toContain("4.1 to 4.4");
  });

  test("a loss that Kafka documents is expected", () => {
    const result = run("jepsen-2013");
    expect(result).toMatchObject({ status: "expected", verdict: "held" });
    expect(text(result)).toMatch(/^EXPECTED {2}550 of 2,000 acknowledged records were lost/);
  });

  test("reprocessing is expected although no check fails", () => {
    const result = run("paused-member");
    expect(result).toMatchObject({ status: "expected", outside: [] });
    expect(text(result)).toMatch(/^EXPECTED {2}\d+ records reprocessed/);
  });

  test("gaps that compaction leaves are not damage", () => {
    const result = run("compaction", { set: { duration: "15s" } });
    expect(result.outside.length).toBeGreaterThan(0);
    expect(result.status).toBe("passed");
  });

  test("a violation comes first, even if nothing was lost", () => {
    const result = run("healthy", {
      set: { ...SHORT, faults: [{ pause: "followers(orders-0)", at: "1s", for: "1s" }] },
      variant: "expose-uncommitted",
    });
    expect(result.outcome.lost).toBe(0);
    expect(text(result)).toMatch(/^VIOLATED {2}\w+ failed at /);
  });

  test("a trial that reaches a limit is inconclusive, and its final checks are skipped", () => {
    const result = run("healthy", { limits: { maxEvents: 3000 } });
    expect(result).toMatchObject({ status: "inconclusive", verdict: "unknown" });
    expect(text(result)).toMatch(/^INCONCLUSIVE {2}.*maxEvents/);
    expect(result.coverage.evaluated).not.toContain("Convergence");
    expect(result.coverage.evaluated).not.toContain("lost-write");
  });

  test("an outage has the same duration in the outcome, the headline and the details", () => {
    const result = run("rack-failure", { set: { kafka: "4.4", load: "0.2" } });
    const duration = briefly(result.outcome.longestOutage);
    const [{ from, to }] = groupedOutages(result.outcome);
    expect(to - from).toBe(result.outcome.longestOutage);
    expect(text(result)).toMatch(
      new RegExp(
        `^PASSED .* no writes for ${duration} .*the longest of.*\n.*Held .*\n.*Load .*\n.*Outage .* for ${duration}`,
      ),
    );
  });
});

describe("coverage", () => {
  const names = ({ coverage }) => [
    ...coverage.evaluated,
    ...coverage.skipped.map(({ check }) => check),
  ];
  const reason = ({ coverage }, name) =>
    coverage.skipped.find(({ check }) => check === name)?.reason;

  test("every check is either evaluated or skipped with a reason", () => {
    const result = run("healthy", { set: SHORT });
    expect(names(result).sort()).toEqual([...CHECK_NAMES].sort());
    expect(result.coverage.evaluated).toEqual(
      expect.arrayContaining(["OrderPerKey", "duplicate", "Convergence"]),
    );
    expect(reason(result, "SumKept")).toBe("nothing in this trial exercised it");
    expect(result.coverage.exempt).toEqual({ loss: 0, stall: 0, duplicate: 0 });
  });

  test("a check that the settings turn off is skipped", () => {
    const result = run("healthy", { set: { ...SHORT, "enable.idempotence": "false" } });
    expect(reason(result, "duplicate")).toMatch(/idempotence/);
    expect(reason(run("healthy", { set: SHORT, invariants: false }), "OrderPerKey")).toMatch(
      /turned off/,
    );
  });

  test("an open waiver shows as an exempt share", () => {
    const { exempt } = run("power-loss-everywhere").coverage;
    expect(exempt.loss).toBeGreaterThan(0);
    expect(exempt.loss).toBeLessThan(1);
  });
});

test.each([
  ["{ kill: b1, at: 1m }", "the load had already ended"],
  ["{ kill: b1, when: isr(orders-0) is 1 }", "its trigger never occurred"],
  ['{ kill: "except(brokers, brokers)", at: 1s }', "its target matched no node"],
])("the fault %s is untested", (fault, why) => {
  expect(run(withFaults(fault)).requirements).toMatchObject([
    { reason: expect.stringContaining(`never fired: ${why}`) },
  ]);
});

test("a fault that fires gets no warning", () => {
  expect(
    run(withFaults("{ kill: b1, at: 1s }, { kill: b2, when: isr(orders-0) shrinks }")).notes ?? [],
  ).toEqual([]);
});

test("custom checks can subscribe to every observation that trials emit", () => {
  const kinds = new Set();
  for (const [kafka, mode] of [
    ["3.9", "zookeeper"],
    ["4.4", "kraft"],
  ]) {
    const own = new Set();
    const onWorld = ({ world }) => world.observers.onAny(({ kind }) => own.add(kind));
    for (const seed of ["1", "5"])
      run("swarm", { set: { kafka, mode, focus: "none" }, seed, onWorld });
    expect([...own].filter((kind) => (modeNeededBy(kind) ?? mode) !== mode)).toEqual([]);
    for (const kind of own) kinds.add(kind);
  }
  expect(kinds.size).toBeGreaterThan(60);
  expect([...kinds].filter((kind) => !OBSERVATION_KINDS.includes(kind))).toEqual([]);
});

test("records that a group fetched but never processed count as skipped", () => {
  const { status, outcome, groups } = run("at-most-once");
  expect(status).toBe("expected");
  expect(outcome.skipped).toBeGreaterThan(0);
  expect(outcome.skipped).toBe(groups[0].skipped);
});

test("records that were too late for their window are not a pass", () => {
  expect(run("clicks-too-late").status).toBe("expected");
});
