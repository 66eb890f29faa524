/** Gathers what a trial depended on, for its failure file. */

import { commandFolder } from "../../../scenario/facts.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { World } from "../../../sim/index.ts";
import { hostPartsOf } from "../../runtime/host-parts.ts";
import { applicationRuntime, type Dependencies } from "./application-runtime.ts";
import type { Secrets } from "./secrets.ts";

/** Describes a file that a program looked for in vain. */
export const MISSING = "missing";

/** Returns no field if only the model ran. */
export function dependenciesOfTrial(
  world: World,
  scenario: Scenario,
  secrets: Secrets | undefined,
): { readonly dependencies?: Dependencies } {
  const folder = commandFolder(scenario);
  const mayUseFiles = folder !== null || scenario.clients !== undefined;
  const files = mayUseFiles ? applicationRuntime().dependencies(world, folder) : {};
  // A program may check whether a secret is the name of a file. A file that exists keeps its name.
  const all = [...hostPartsOf(world), ...Object.entries(files)].filter(
    ([name, state]) =>
      secrets === undefined ||
      name === (state === MISSING ? secrets.mask(name) : secrets.maskCredentials(name)),
  );
  return all.length === 0 ? {} : { dependencies: Object.fromEntries(all) };
}
