/** Gathers what a trial depended on, for its failure file. */

import { commandFolder } from "../../../src/scenario/facts.ts";
import type { Dependencies } from "../../../src/trial/applications/records.ts";
import { hostPartsOf } from "../../runtime/host-parts.ts";
import type { HostParts } from "./application-runtime.ts";
import type { Secrets } from "./secrets.ts";

/** Describes a file that a program looked for in vain. */
export const MISSING = "missing";

/** Returns no field if only the model ran. */
export function dependenciesOfTrial(
  { cluster, scenario, runtime }: HostParts,
  secrets: Secrets | undefined,
): { readonly dependencies?: Dependencies } {
  const { world } = cluster;
  const folder = commandFolder(scenario);
  const mayUseFiles = folder !== null || scenario.clients !== undefined;
  const files = mayUseFiles ? runtime.dependencies(world, folder) : {};
  // A program may check whether a secret is the name of a file. A file that exists keeps its name.
  const all = [...hostPartsOf(world), ...Object.entries(files)].filter(
    ([name, state]) =>
      secrets === undefined ||
      name === (state === MISSING ? secrets.mask(name) : secrets.maskCredentials(name)),
  );
  return all.length === 0 ? {} : { dependencies: Object.fromEntries(all) };
}
