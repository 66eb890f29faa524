/** A scenario that is written as YAML must read back as the same scenario. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { scenarioText } from "./regression.ts";

const read = (text) => resolveScenario(parseScenarioFile(text, "a.yaml"), "1").scenario;
const some = (...entries) => fc.array(fc.constantFrom(...entries), { maxLength: 2 });

test("leaving out the defaults changes no scenario", () => {
  const fields = fc.record(
    {
      kafka: fc.constantFrom("3.6", "3.9", "4.4"),
      producers: some({}, { rate: 5 }, { sends: [] }, { sends: [{ at: "1s", to: "t-0" }] }),
      consumers: some({}, { count: 2 }, { group: "g" }),
      faults: some({ kill: "b1", at: "1s" }),
      transfers: fc.constant({}),
      nemesis: fc.constant({}),
    },
    { requiredKeys: [] },
  );
  fc.assert(
    fc.property(fields, (own) => {
      const base = { name: "a", description: "a", topics: [{ name: "t" }] };
      const scenario = read(JSON.stringify({ ...base, ...own }));
      expect(read(scenarioText(scenario))).toEqual(scenario);
    }),
  );
});
