/** Passing in the extensions leaves the caller's options as they are. */
import fc from "fast-check";
import { expect, test } from "vitest";
import * as core from "../src/api/index.ts";
import { runTrial, shrink, Trial } from "./trials.ts";

const TEXT = "duration: 1s\ntopics: [{ name: orders }]\nproducers: [{ rate: 5 }]";
const scenario = core.resolveScenario(core.parseScenarioFile(TEXT, "small.yaml"), "1");
const trial = { scenario, seed: "1", variant: "acknowledge-before-commit" };

/** Generates equal objects that inherit any of their fields. */
const inheriting = (fields) =>
  fc
    .subarray(Object.entries(fields))
    .map((own) => Object.assign(Object.create(fields), Object.fromEntries(own)));

test("a trial uses inherited options, and keeps the caller's object", () => {
  const fields = {
    ...trial,
    own: { checks: [{ name: "mine", attach: (_, fail) => fail("always") }] },
  };
  const { findings } = core.runTrial(fields);
  expect(findings).toHaveProperty("mine");
  const property = fc.property(inheriting(fields), (options) => {
    expect(runTrial(options).findings).toEqual(findings);
    expect(new Trial(options).options).toBe(options);
  });
  fc.assert(property, { numRuns: 5 });
});

test("shrinking uses an inherited request", () => {
  const target = { check: "NoAcknowledgedWriteLost", clause: null };
  const fields = { ...trial, plan: null, target, budget: { attempts: 2 } };
  const expected = core.shrink(fields);
  const property = fc.property(
    inheriting(fields),
    (request) => void expect(shrink(request)).toEqual(expected),
  );
  fc.assert(property, { numRuns: 3 });
});

test.each(["apps: [{ module: a.js }]", "checks: [a.js]", "clients: librdkafka"])(
  "the core alone rejects %s instead of leaving it out",
  (field) => {
    const extended = core.resolveScenario(
      core.parseScenarioFile(`${TEXT}\n${field}`, "a.yaml"),
      "1",
    );
    expect(() => core.runTrial({ scenario: extended, seed: "1" })).toThrow("services extension");
  },
);
