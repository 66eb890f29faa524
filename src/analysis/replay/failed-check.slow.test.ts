import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { failedInvariant } from "../../trial/failure/property.ts";
import { runTrial } from "../../trial/trial.ts";
import { formatSummary, summarize } from "../summary/summary.ts";
import { failureFile, formatFailureFile, parseFailureFile } from "./failure-file.ts";

const TEXT =
  "name: case\ndescription: A case.\nduration: 2s\ntopics: [{ name: orders }]\nproducers: [{}]";

test.each(["RecordAcknowledged", "LogAppended"])(
  "a replay without the invariant's code tells the %s at which it failed",
  (kind) => {
    const trial = {
      scenario: resolveScenario(parseScenarioFile(TEXT, "case.yaml"), "1"),
      seed: "1",
    };
    const check = {
      name: "never",
      attach: (observers, fail) => observers.on(kind, () => fail("it happened")),
    };
    const live = runTrial({ ...trial, own: { checks: [check] } });
    const property = failedInvariant(live.violations[0]);
    const text = formatFailureFile({
      ...failureFile(live, { version: "1.0.0", build: "test" }),
      property,
    });
    const screen = formatSummary(
      summarize(runTrial(trial), false, parseFailureFile(text, "failure.json")),
    );
    expect(screen).toContain(`the check never fails at ${kind} on`);
  },
);
