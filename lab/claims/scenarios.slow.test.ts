/**
 * The shipped scenarios end as they expect, and each of the claims C-1 to C-36 about durability, leadership
 * and the control plane is demonstrated by something that runs.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { findScenario, parseSource } from "../../src/campaign/library.ts";
import { documentedFaults } from "../../src/faults/documentation.ts";
import { FAULT_KINDS, KINDS } from "../../src/faults/plan.ts";
import { NEWEST_KAFKA } from "../../src/scenario/cluster/kafka-release.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { subset } from "../../src/util/testing/samples.ts";
import { CLAIMS as CATALOG } from "../../src/validate/claims/catalogue.ts";
import { claimSource, overridesOf } from "../../src/validate/claims/exhibit.ts";

const CLAIMS = Array.from({ length: 36 }, (_, i) => `C-${i + 1}`);

function texts(folder: string, ending: string): { name: string; text: string }[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(ending))
    .map((name) => ({ name, text: readFileSync(join(folder, name), "utf8") }));
}

const scenarios = texts(join(import.meta.dirname, "../../scenarios"), ".yaml");
const stories = texts(join(import.meta.dirname, "../../scenarios/stories"), ".txt");

const results = new Map<string, TrialResult>();

/** Runs seed 1 of a scenario once, however many tests ask for it. */
function resultOf(source, set = {}): TrialResult {
  const scenario = resolveScenario(parseSource(source), "1", overridesOf(set));
  const key = JSON.stringify(scenario);
  if (!results.has(key)) results.set(key, runTrial({ scenario, seed: "1" }));
  return results.get(key) as TrialResult;
}

const run = (name: string) =>
  resultOf(findScenario(name, join(import.meta.dirname, "../../scenarios")));

describe("claims", () => {
  /** The title states what a story demonstrates, and stories.slow.test.ts checks every line of its output. */
  const titles = stories.map(({ text }) => text.split("\n\n")[0] as string);
  /** "ends as its file expects", below, checks that these clauses occur. */
  const expectedClauses = scenarios.flatMap(({ name, text }) => {
    return resolveScenario(parseScenarioFile(text, name), "1").scenario.expect.outside;
  });

  it.each(CLAIMS)("%s is demonstrated by a story, a scenario, an exhibit or a search", (id) => {
    const cites = (text: string) => new RegExp(`\\b${id}(?![0-9])`).test(text);
    const claim = CATALOG.find((one) => one.id === id);
    // lab/claims/claims.slow.test.ts runs an exhibit of every clause.
    if (titles.some(cites) || expectedClauses.some(cites) || claim?.exhibits.length) return;

    const [search] = claim?.searches ?? [];
    if (search === undefined) expect.fail(`nothing that runs demonstrates ${id}`);
    const { verdict, coverage } = resultOf(claimSource(search.scenario), search.set);
    expect(verdict).toBe("held");
    expect(search.checks.filter((check) => coverage.evaluated.includes(check))).not.toEqual([]);
  });
});

describe("scenarios", () => {
  it("number at least 25, each with a distinct description", () => {
    expect(scenarios.length).toBeGreaterThanOrEqual(25);
    const reasons = scenarios.map(({ name, text }) =>
      String(parseScenarioFile(text, name).value["description"]),
    );
    expect(new Set(reasons).size).toBe(scenarios.length);
  });

  const withBrokers = scenarios.filter(({ text }) => !text.includes("brokers: 0"));

  it.each(withBrokers.map(({ name }) => name))(
    "%s resolves on the newest Kafka release",
    (name) => {
      const { text } = scenarios.find((one) => one.name === name) as { text: string };
      const kafka = [{ key: "kafka", value: NEWEST_KAFKA.name }];
      const { scenario } = resolveScenario(parseScenarioFile(text, name), "1", kafka);
      expect(scenario.cluster.controllers).toBeGreaterThan(0);
    },
  );

  // The gate runs those that expect a harm, which demonstrate claims, and a quarter of the others.
  const names = subset(scenarios, ({ name, text }, i) => {
    const { verdict, outside } = resolveScenario(parseScenarioFile(text, name), "1").scenario
      .expect;
    return verdict !== "held" || outside.length > 0 || i % 4 === 0;
  }).map(({ name }) => name);

  it.each(names)("%s gives no warning", (name) => {
    expect(run(name).warnings).toEqual([]);
  });

  it.each(names)("%s ends as its file expects", (name) => {
    const result = run(name);
    const { verdict, outside } = result.scenario.expect;
    expect(result.verdict, result.violations.map(({ observed }) => observed).join("; ")).toBe(
      verdict,
    );
    const causes = result.outside.flatMap(({ clause, waiver }) => [clause, waiver]);
    expect(outside.filter((name) => !causes.includes(name))).toEqual([]);
  });
});

const RIGHT = { twice: 0, missed: 0, wrongCount: 0 };
const WHOLE = { half: 0, twice: 0, sum: 0 };
const clausesOf = ({ outside }: TrialResult) => [...new Set(outside.map(({ clause }) => clause))];

describe("the transaction and stream scenarios end as their descriptions say", () => {
  it("exactly-once: records are reprocessed but counted once", () => {
    const { verdict, streams } = run("exactly-once");
    expect(verdict).toBe("held");
    expect(streams).toMatchObject(RIGHT);
    expect(streams?.again).toBeGreaterThan(0);
  });

  it("clicks-counted-twice: without transactions, reprocessed records are counted twice", () => {
    const { verdict, streams } = run("clicks-counted-twice");
    expect(verdict).toBe("held");
    expect(streams?.twice).toBeGreaterThan(0);
  });

  it("clicks-forgotten: an instance that restores from a truncated changelog misses counts", () => {
    const { streams } = run("clicks-forgotten");
    expect(streams?.episodes.find(({ fate }) => fate === "missed")?.description).toContain(
      "from streams-counts-changelog-0, which lacked the counts of s1",
    );
  });

  it("transfers-zombie: the coordinator aborts one transaction and commits another without its client", () => {
    const { verdict, transfers } = run("transfers-zombie");
    expect(verdict).toBe("held");
    expect(transfers).toMatchObject(WHOLE);
    const reported = transfers?.episodes
      .map(({ fate, description }) => `${fate} ${description}`)
      .join("\n");
    expect(reported).toMatch(/^once t1 was killed at .*; its commit was decided at /m);
    expect(reported).toMatch(/^never t2 .* when its transaction.timeout.ms expired$/m);
  });

  it("transfers-coordinator-crash: no transfer is partially applied", () => {
    const { verdict, transfers } = run("transfers-coordinator-crash");
    expect([verdict, transfers]).toMatchObject(["held", WHOLE]);
  });

  it("transfers-hanging: readers block forever without the verification of Kafka 3.6", () => {
    const result = run("transfers-hanging");
    expect(result.verdict).toBe("held");
    expect(clausesOf(result)).toContain("C-58");
    expect(result.transfers?.never).toBeNull();
  });
});

describe("the reference of faults", () => {
  const document = ["faults.md", "fault-kinds.md"]
    .map((page) => readFileSync(join(import.meta.dirname, "../../docs/reference", page), "utf8"))
    .join("\n");
  const { faults } = documentedFaults(document);

  it("has an example of each kind", () => {
    expect(FAULT_KINDS.filter((kind) => !faults.some((fault) => fault.kind === kind))).toEqual([]);
  });

  const ofModel = faults.filter(({ kind }) => !KINDS[kind].needsReal && !KINDS[kind].needsService);
  it.each(ofModel.map((fault, i) => [`${i + 1}: ${fault.kind}`, fault] as const))(
    "runs example %s",
    (_, fault) => {
      const head = "name: example\ndescription: x\ntimeouts: fast\nduration: 25s\nconverge: 20m\n";
      const cluster = "cluster: { brokers: 4, racks: [a, b] }\ntopics: [{ name: orders }]\n";
      const load = "producers: [{ count: 2, rate: 5 }]\nconsumers: [{ count: 1 }]\n";
      const file = parseScenarioFile(`${head}${cluster}${load}`, "example");
      const { scenario } = resolveScenario(file, "1");
      const resolved = { scenario: { ...scenario, faults: [fault] }, drawn: [] };
      const result = runTrial({ scenario: resolved, seed: "1" });
      expect(result.verdict, result.why ?? "").toBe("held");
      expect(result.plan.faults.length > 0 || fault.when !== undefined).toBe(true);
    },
  );
});
