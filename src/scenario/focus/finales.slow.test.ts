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

it("seeds 1 to 30 play every fault sequence", () => {
  const drawn = Array.from({ length: 30 }, (_, i) => resolveScenario(file, `${i + 1}`).drawn);
  const played = drawn.flat().flatMap(({ path, value }) => (path === "faults" ? [value] : []));
  expect(played).toEqual(expect.arrayContaining((file.value["faults"] as { pick: [] }).pick));
});

it("a quorum trial removes and adds a voter before its first fault", () => {
  const scenario = resolveScenario(file, "1", [{ key: "focus", value: "quorum" }]);
  const ended: { at: number; text: string }[] = [];
  const onWorld = ({ world }) =>
    world.observers.on("AdminEnded", ({ operation, error }, _node, at) => {
      if (error === null) ended.push({ at, text: operation });
    });
  const { plan } = runTrial({ scenario, seed: "1", onWorld });
  const calm = ended.filter(({ at }) => plan.faults.every((fault) => at < fault.at));
  expect(calm.map(({ text }) => text).join()).toMatch(/^remove .*voter.*,add .*voter/);
});
