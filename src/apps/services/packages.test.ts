/** A service whose package nobody has installed is a sentence for the user. */
import { expect, test } from "vitest";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { ofProject } from "./packages.ts";

test("what is missing is told with the command that installs it", () => {
  const missing = () => {
    throw new Error("Cannot find module");
  };
  const wanted = () => ofProject("postgres", ["@electric-sql/pglite@0.6.3"], missing);
  expect(wanted).toThrow(ScenarioError);
  expect(wanted).toThrow(
    "services: postgres: it takes a package of the project: npm install --save-dev @electric-sql/pglite@0.6.3",
  );
});
