import { expect, it } from "vitest";
import { failureFile, parseFailureFile } from "../../analysis/replay/failure-file.ts";
import { recordedOptions } from "../../analysis/replay/recorded-options.ts";
import { prepareText } from "../../campaign/trial-request.ts";
import { decide } from "../gate/decide.ts";
import { runTrial } from "../trial.ts";

const TIERED = "remote.log.storage.system.enable";

function run(config: string) {
  const text = `timeouts: fast\nduration: 1s\nproducers: [{}]\ntopics: [{ name: t }]\ncluster: { config: { ${config} } }`;
  return runTrial(prepareText(text, "a.yaml").trialFor("1"));
}

it("passes with a setting that cannot change the answer", () => {
  expect(decide(run(`num.io.threads: 16, ${TIERED}: false`)).exitCode).toBe(0);
});

it("keeps an untested setting in a failure file, and reads the warnings of an older one", () => {
  const result = run(`${TIERED}: true`);
  const { exitCode, untested } = decide(result);
  expect([exitCode, result.warnings]).toEqual([2, []]);
  expect(untested).toMatchObject([{ reason: `a.yaml:5: ${TIERED} is not simulated` }]);
  const file = failureFile(result, { version: "1", build: "1" });
  const replayed = (stored) =>
    decide(runTrial(recordedOptions(parseFailureFile(JSON.stringify(stored), "f.json")))).untested;
  expect(replayed(file)).toEqual(untested);
  const warnings = [`not simulated, but could matter: ${TIERED}`, "a remark"];
  expect(replayed({ ...file, untested: undefined, warnings })).toMatchObject([
    { reason: `${TIERED} is not simulated` },
  ]);
});
