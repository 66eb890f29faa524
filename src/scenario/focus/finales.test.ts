import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { ErrorCode } from "../../protocol/errors.ts";
import { runTrial } from "../../trial/trial.ts";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

const file = parseScenarioFile(readFileSync("scenarios/kafka-search.yaml", "utf8"), "search.yaml");

it("a transactions trial ends with a write from an old producer epoch", () => {
  const isFenced = (seed) => {
    const scenario = resolveScenario(file, seed, [{ key: "focus", value: "transactions" }]);
    let refusals = 0;
    const onWorld = ({ world }) =>
      world.observers.on("ProduceAnswered", ({ errorCode }, _node, at) => {
        if (errorCode === ErrorCode.INVALID_PRODUCER_EPOCH && at > 8_500_000) refusals++;
      });
    runTrial({ scenario, seed, onWorld });
    return refusals > 0;
  };
  expect(["1", "2", "3", "4", "5", "6"].filter(isFenced).length).toBeGreaterThanOrEqual(3);
});
