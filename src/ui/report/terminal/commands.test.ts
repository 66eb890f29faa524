import { expect, test } from "vitest";
import { newestCommands, overrideArguments, trialCommands } from "./commands.ts";

test.each([
  ["kafka=4.1 mode=kraft kafka=4.1", "--mode kraft --kafka 4.1"],
  ["mode=kraft brokers=4 mode=zookeeper", "--set brokers=4 --mode zookeeper"],
  ["jvm-option=-ea jvm-option=-Xint", "--jvm-option -ea --jvm-option -Xint"],
])("the overrides %s are printed as %s", (given, printed) => {
  const overrides = given
    .split(" ")
    .map((one) => one.split("="))
    .map(([key, value]) => ({ key, value }));
  expect(overrideArguments(overrides).join(" ")).toBe(printed);
});

test.each([
  [
    { kafka: "3.3.2", zookeeper: "3.6.3" },
    ["--kafka 3.9.2 --zookeeper 3.6.3", "--kafka 3.3.2 --zookeeper 3.9.6"],
  ],
  [{ zookeeper: "3.8.4", patch: "fix" }, ["--zookeeper 3.9.6 --patch fix"]],
])("after a replay with %j, each newer release changes only its own flag", (changes, flags) => {
  const scenario = { cluster: { brokers: 3, zookeeper: 3 } };
  const result = { verdict: "violated", violations: [], scenario, real: "3.3.2", ...changes };
  expect(newestCommands(result, "f.json", changes).map(([, command]) => command)).toEqual(
    flags.map((one) => `npx --no -- trial replay f.json ${one} --variations 0`),
  );
});

test.each([
  ["real=", ""],
  ["real= kafka=3.9", " --kafka 3.9"],
  ["mode=kraft real= cold=", " --mode kraft"],
])("after a run with %s, the model gets the same cluster", (given, flags) => {
  const overrides = given
    .split(" ")
    .map((one) => one.split("="))
    .map(([key, value]) => ({ key, value }));
  const commands = trialCommands({ scenario: "a.yaml", seed: "1", variant: null, overrides }, null);
  expect(commands.find(([label]) => label === "Model")[1].split("--seed 1")[1]).toBe(flags);
});
