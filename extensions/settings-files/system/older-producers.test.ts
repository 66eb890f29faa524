import { expect, test } from "vitest";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { withOlderProducers } from "./older-producers.ts";

test.each([
  ["5", true],
  ["10", false],
])("a producer with %s requests in flight starts next to Kafka 4.4", (value, isOfRelease) => {
  const file = parseScenarioFile('kafka: "4.4"\ntopics: [{ name: a }]\nproducers: [{}]', "a.yaml");
  const overrides = [{ key: "producers[*].config.max.in.flight.requests.per.connection", value }];
  const { producers } = resolveScenario(file, "1", withOlderProducers(overrides)).scenario;
  expect(producers[0].config["feature.rejectsManyInFlight"]).toBe(isOfRelease);
});
