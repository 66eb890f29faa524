import { expect, it } from "vitest";
import { prepareText } from "../../../../src/campaign/trial-request.ts";
import { bearingOn, GUARANTEED } from "../../../../src/scenario/requirement.ts";
import { decide } from "../../../../src/trial/gate/decide.ts";
import { untestedByDriver } from "./untested.ts";

it.each([
  ["producers: [{}]", [], GUARANTEED, 0],
  ["producers: [{}]", ["max.block.ms"], GUARANTEED, 0],
  ["producers: [{}]", ["max.block.ms"], ["outage"], 2],
  ["producers: [{}]", ["retries"], GUARANTEED, 2],
  ["consumers: [{ group: g, commit: async }]", [], GUARANTEED, 2],
  ["producers: []", [], GUARANTEED, 2],
])("%s, with %j untranslated, answers %j with %i", (clients, ignored, aspects, exitCode) => {
  const { scenario } = prepareText(`topics: [{ name: t }]\n${clients}`, "a.yaml").trialFor("1");
  const requirements = bearingOn(aspects, untestedByDriver("x", scenario.scenario, ignored));
  expect(decide({ status: "passed", requirements }).exitCode).toBe(exitCode);
});
