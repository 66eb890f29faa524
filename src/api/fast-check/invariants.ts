/** Validates a property's own invariants, so that none of them is silently idle. */

import { guarded } from "../../campaign/guarded-invariant.ts";
import { catalogueEntry } from "../../checks/catalogue.ts";
import { renamedField } from "../../scenario/schema/removed-fields.ts";
import type { OwnCheck } from "../../trial/own-parts.ts";
import { checkOptions } from "./options.ts";

/**
 * Returns checks whose listeners may also throw or return false. `kinds` collects the observations that
 * they subscribe to. Throws if an invariant is malformed.
 */
export function ownChecksOf(
  invariants: readonly OwnCheck[],
  kinds: Set<string> = new Set(),
  onThrown?: (error: unknown) => void,
): OwnCheck[] {
  if (!Array.isArray(invariants)) throw new TypeError("invariants: expected a list");
  return invariants.map((invariant: OwnCheck, i) => {
    for (const field of Object.keys(invariant ?? {})) {
      const renamed = renamedField(field);
      if (renamed !== null) throw new RangeError(`invariants[${i}].${field}: ${renamed}`);
    }
    checkOptions("field of an invariant", invariant, ["name", "description", "attach"]);
    const { name, attach } = invariant;
    if (typeof name !== "string" || name === "" || typeof attach !== "function") {
      throw new TypeError(`invariants[${i}]: expected a name and an attach function`);
    }
    if (
      catalogueEntry(name) !== undefined ||
      invariants.findIndex((one) => one.name === name) < i
    ) {
      throw new RangeError(`invariants[${i}]: another check is already named "${name}"`);
    }
    return { ...invariant, attach: guarded(name, attach, kinds, onThrown) };
  });
}
