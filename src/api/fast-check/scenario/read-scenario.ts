/** Reads the files that a property's parts `scenario` and `config` name. */

import { findScenario } from "../../../campaign/library.ts";
import { variantName } from "../../../trial/variant/names.ts";
import type { PropertyHost, TrialPropertyOptions } from "../property-options.ts";
import { OwnScenario, type ScenarioParts } from "./own-scenario.ts";

/** Returns null without the part `scenario`. Throws if a file is missing or invalid. */
export function readOwnScenario(
  { scenario, config }: ScenarioParts,
  options: TrialPropertyOptions,
  host: PropertyHost,
): OwnScenario | null {
  if (scenario === undefined) {
    if (config === undefined) return null;
    throw new RangeError('config: needs a scenario to apply to, as in scenario: "shop.yaml"');
  }
  if (typeof scenario !== "string" || scenario === "")
    throw new TypeError('scenario: expected the path of a file, such as "shop.yaml"');
  const paths = [config ?? []].flat();
  if (paths.some((path) => typeof path !== "string" || path === ""))
    throw new TypeError(
      "config: expected the path of a settings file or a folder, or a list of them",
    );
  const { extensions } = host;
  const source = findScenario(scenario, process.cwd(), extensions);
  const { overrides = [], notes = [] } = host.readRequest(source, paths, options);
  const variant = variantName(options.variant ?? null);
  return new OwnScenario({ source, overrides, notes, variant, extensions });
}
