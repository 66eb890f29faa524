/** Settings reach the wire in the order of their keys, so a failure file must keep that order to replay. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { failureFile, formatFailureFile, parseFailureFile } from "./failure-file.ts";

const shipped = (name: string) =>
  parseScenarioFile(readFileSync(`scenarios/${name}.yaml`, "utf8"), name);
const settingsOf = ({ topics, admin }) =>
  JSON.stringify([...topics, ...admin].map(({ config, set }) => [config, set]));

test.each(["swarm", "focused", "kafka-search"])(
  "a failure file keeps the scenarios of %s",
  (name) => {
    const result = runTrial({ scenario: resolveScenario(shipped("healthy"), "1"), seed: "1" });
    const file = shipped(name);
    for (let seed = 1; seed <= 100; seed++) {
      const scenario = { ...resolveScenario(file, `${seed}`).scenario, phase: 0 };
      const text = formatFailureFile(
        failureFile({ ...result, scenario }, { version: "0", build: "unknown" }),
      );
      const stored = parseFailureFile(text, "failure.json").scenario;
      expect(stored).toEqual(scenario);
      expect(settingsOf(stored), `seed ${seed}`).toBe(settingsOf(scenario));
    }
  },
);
