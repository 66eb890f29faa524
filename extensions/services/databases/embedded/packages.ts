/**
 * Loads the optional packages that services need. A project installs them only if it uses the
 * service.
 */
import * as nodeModule from "node:module";
import { join } from "node:path";
import { ScenarioError } from "../../../../src/scenario/scenario-error.ts";
import { load } from "../../../runtime/load.ts";

/**
 * Calls `use` with this tool's `require`, then with the project's. If both fail, throws a
 * ScenarioError that says what to install.
 */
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
      // Try the project next.
    }
  }
  const install = `npm install --save-dev ${packages.join(" ")}`;
  const what = packages.length === 1 ? "a package" : "packages";
  throw new ScenarioError(
    "services",
    null,
    service,
    `requires ${what} in your project: ${install}`,
  );
}
