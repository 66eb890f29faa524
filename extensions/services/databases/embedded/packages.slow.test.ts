/** Tests the error for a service whose package is not installed. */
import { expect, test } from "vitest";
import { ScenarioError } from "../../../../src/scenario/scenario-error.ts";
import { ofProject } from "./packages.ts";

test("reports a missing package with the command that installs it", () => {
  const missing = () => {
    throw new Error("Cannot find module");
  };
  const wanted = () => ofProject("postgres", ["@electric-sql/pglite@0.6.3"], missing);
  expect(wanted).toThrow(ScenarioError);
  expect(wanted).toThrow(
    "services: postgres: requires a package in your project: npm install --save-dev @electric-sql/pglite@0.6.3",
  );
});
