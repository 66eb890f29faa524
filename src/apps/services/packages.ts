/** Packages that a service takes, and that a project installs when it wants one. */
import * as nodeModule from "node:module";
import { join } from "node:path";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { load } from "../load.ts";

/** `use` gets a `require` of this tool, then one of the project. Throws ScenarioError with what to install. */
export function ofProject<T>(
  service: string,
  packages: readonly string[],
  use: (require: NodeJS.Require) => T,
): T {
  const ofFolder = nodeModule.createRequire(join(process.cwd(), "package.json"));
  for (const require of [load as NodeJS.Require, ofFolder]) {
    try {
      return use(require);
    } catch {
      // Perhaps the project has it.
    }
  }
  const install = `npm install --save-dev ${packages.join(" ")}`;
  const what = packages.length === 1 ? "a package" : "packages";
  throw new ScenarioError("services", null, service, `it takes ${what} of the project: ${install}`);
}
