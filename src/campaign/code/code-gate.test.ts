import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { failureFile, formatFailureFile } from "../../analysis/replay/failure-file.ts";
import { recordedOptions } from "../../analysis/replay/recorded-options.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { readFailureFile } from "../files/read-failure.ts";
import { recheckProperty } from "../twins/property-recheck.ts";
import { locateVariant, VARIANT_FILES } from "../variants/variant-files.ts";
import { TOOL } from "../version.ts";
import { CodeGate, CodeWithheld, withheldChecks } from "./code-gate.ts";
import { codeOfScenarios } from "./scenario-code.ts";

const cwd = mkdtempSync(join(tmpdir(), "code-gate-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const SMALL =
  "{ timeouts: fast, duration: 1s, topics: [{ name: orders }], producers: [{ rate: 5 }] }";
const scenario = resolveScenario(parseScenarioFile(SMALL, "small.yaml"), "1");
const result = runTrial({ scenario, seed: "1" });

/** What was printed and what ran, in order. */
const events = [];
globalThis.plantedEvents = events;
beforeEach(() => void events.splice(0));

function gateOf(isClosed) {
  const gate = new CodeGate([VARIANT_FILES], cwd, (line) => events.push(line));
  return Object.assign(gate, { policy: isClosed ? "none" : "all" });
}

function plant(name, exported) {
  writeFileSync(join(cwd, name), `plantedEvents.push("ran");\nexport default ${exported};\n`);
  return `./${name}`;
}

function open(fields, gate, use) {
  writeFileSync(
    join(cwd, "f.json"),
    formatFailureFile({ ...failureFile(result, TOOL), ...fields }),
  );
  return readFailureFile("f.json", cwd, gate, use);
}

test("a variant is named before it is loaded", () => {
  const { variant } = open(
    { variant: plant("named.mjs", '{ name: "planted", flush: (_, kafka) => kafka() }') },
    gateOf(false),
  );
  locateVariant(variant);
  expect(events.slice(0, 2)).toEqual([
    expect.stringMatching(/^note: f.json runs the variant .*named.mjs\n$/),
    "ran",
  ]);
});

test("a closed gate rejects a variant, even one that does not exist, but not a planted bug", () => {
  for (const variant of [plant("withheld.mjs", "{}"), "./absent.ts"])
    expect(() => open({ variant }, gateOf(true), { acceptsFewerChecks: true })).toThrow(
      CodeWithheld,
    );
  expect(events).not.toContain("ran");
  const gate = gateOf(true);
  expect(open({ variant: "no-truncation" }, gate).variant).toBe("no-truncation");
  expect(gate.hasWithheld).toBe(false);
});

test("a variant that the caller replaces is neither named nor loaded", () => {
  open({ variant: plant("replaced.mjs", "{}") }, gateOf(false), {
    ignores: ["variant"],
  });
  expect(events).toEqual([]);
});

test("a closed gate removes a predicate only for a caller that can do without it", () => {
  const fields = { scenario: { ...result.scenario, stepCheck: "./absent.ts" } };
  expect(() => open(fields, gateOf(true))).toThrow("rules out the predicate ./absent.ts");
  const file = open(fields, gateOf(true), { acceptsFewerChecks: true });
  const partial = runTrial({
    ...recordedOptions(file),
    extensions: [withheldChecks(file.withheld)],
  });
  expect(result.status).toBe("passed");
  expect(partial).toMatchObject({ status: "inconclusive", fingerprint: result.fingerprint });
  expect(partial.why).toContain("the predicate ./absent.ts");
});

test("a file cannot pass by saying what its withheld property required", () => {
  const failure = { message: "Failed.", mustBeZero: "lost" };
  const property = { failure, path: join(cwd, plant("f.property.mjs", "() => false")) };
  const recheck = (outcome) =>
    recheckProperty(property, { ...result, outcome }, runTrial, () => false);
  expect(recheck(result.outcome).isUnknown).toBe(true);
  expect(recheck({ ...result.outcome, lost: 1 }).failure.message).toContain("outcome.lost is 1");
  expect(events).toEqual([]);
});

test("a name cannot hide itself or start another line", () => {
  gateOf(false).admits("a\n.json", [{ kind: "check", name: "x\r\x1b[K\u202e.js" }], "");
  expect(events).toEqual(["note: a\\u000a.json runs the check x\\u000d\\u001b[K\\u202e.js\n"]);
});

test("code that only some seeds pick is listed, and ordinary picks are no code", () => {
  const stepCheck = { pick: ["WritesRecover", "ReadsRecover", "./claim.ts"] };
  const file = { topics: [{ name: "orders" }], stepCheck };
  writeFileSync(join(cwd, "picks.yaml"), JSON.stringify(file));
  expect(codeOfScenarios("picks.yaml", cwd, {}, [])).toEqual([
    { kind: "setting", name: `stepCheck=${JSON.stringify(stepCheck)}` },
  ]);
  expect(codeOfScenarios("swarm", cwd, {}, [])).toEqual([]);
});
