/** Makes a trial inconclusive if a broker or controller runs with other settings than it was given. */

import { TrialInconclusive } from "../../../src/cluster/errors.ts";
import type { EffectiveConfig, EffectiveSetting } from "../decode/effective-config.ts";
import type { Watcher } from "../nodes/real-machine.ts";

/** Extends a watcher. `properties` returns the `server.properties` of a process that is starting. */
export function withConfig(watcher: Watcher, node: string, properties: () => string): Watcher {
  let given = "";
  return {
    ...watcher,
    started(context) {
      given = properties();
      watcher.started(context);
    },
    reported(report) {
      const differences = report.kind === "config" ? differencesFrom(given, report) : [];
      if (differences.length > 0)
        throw new TrialInconclusive(`${node} runs with ${differences.join(", and ")}`);
      watcher.reported(report);
    },
  };
}

/** A name that the release does not define, such as a plugin's, has no value to read back. */
function differencesFrom(properties: string, { settings }: EffectiveConfig): string[] {
  return [...properties.matchAll(/^([^=\n]+)=(.*)$/gm)].flatMap(([, name = "", given = ""]) => {
    const setting = settings.get(name);
    if (setting === undefined || isParsedFrom(given.trim(), setting)) return [];
    return `${name}=${setting.value} instead of ${given}`;
  });
}

/** Follows `ConfigDef.parseType`. */
function isParsedFrom(given: string, { type, value }: EffectiveSetting): boolean {
  switch (type) {
    case "password":
      return true;
    case "boolean":
      return given.toLowerCase() === value;
    case "integer":
    case "double":
      return Number(given) === Number(value);
    case "list":
      return itemsOf(given) === itemsOf(value);
    case "string":
      return given === value;
  }
}

/** Newer releases remove duplicates. */
function itemsOf(list: string): string {
  return [...new Set(list.split(/\s*,\s*/))].join();
}
