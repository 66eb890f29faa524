/** The overrides that depend on whether a real client library runs. */

import type { Fields } from "../fields.ts";
import { isOfNemesis, type Override } from "../overrides.ts";
import { CLIENTS } from "../settings/clients/frameworks.ts";
import { LIBRARY_SETTINGS } from "../settings/clients/library-settings.ts";
import { expandClients } from "./clients-schema.ts";

/** Returns the library or driver that `--clients` names. */
export function runningLibrary(overrides: readonly Override[]): string | undefined {
  const name = overrides.findLast((one) => one.key === "clients" && !isOfNemesis(one))?.value;
  return expandClients(name) === undefined ? undefined : name?.replace(/@.*/, "");
}

/** Gives a bare setting that only a real library has to each of the scenario's clients that takes it. */
export function forLibrary(override: Override, scenario: Fields): Override[] {
  const roles = CLIENTS.filter(
    (role) => LIBRARY_SETTINGS[role].includes(override.key) && `${role}s` in scenario,
  );
  if (roles.length === 0) return [override];
  return roles.map((role) => ({ ...override, key: `${role}s[*].config.${override.key}` }));
}
