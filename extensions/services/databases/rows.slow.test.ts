/** `effects: learn` finds an application's rows in each kind of database. */
import { expect, test } from "vitest";
import { isMissing, runScenario } from "./testing/scenarios.ts";

const ENGINES = [
  ["postgres", "embedded"],
  ["postgres", "real"],
  ["mongodb", "embedded"],
  ["mongodb", "real"],
  ["mariadb", "real"],
] as const;

test.for(ENGINES)("%s (%s)", ([kind, engine], { skip }) => {
  skip(engine === "real" && isMissing(kind));
  const { scenario, coverage, status } = runScenario({
    topics: [{ name: "written" }],
    services: [{ [kind]: "latest", engine }],
    apps: [{ module: "./writer.cjs", load: true, env: { STORE: kind, WORKERS: 1 } }],
    effects: "learn",
  });
  expect(scenario.missing).toBeUndefined();
  expect(scenario.effects).toMatchObject({
    flows: [{ input: "topic written", causes: { "table marks": 1 } }],
  });
  expect(coverage.evaluated).toContain("effect-missing");
  expect(status).toBe("passed");
});
