import { expect, test } from "vitest";
import { overrideArguments } from "./commands.ts";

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
