/** Validates a property's own invariants, so that none of them is silently idle. */
import { catalogueEntry } from "../../checks/catalogue.ts";
import type { Observation, ObservationListener } from "../../sim/index.ts";
import type { CheckFail, OwnCheck } from "../../trial/own-parts.ts";
import { checkOptions, firstLineOf } from "./options.ts";

/**
 * Returns checks whose listeners may also throw or return false. `kinds` collects the observations that
 * they subscribe to. Throws if an invariant is malformed.
 */
export function ownChecksOf(
  invariants: readonly OwnCheck[],
  kinds: Set<string> = new Set(),
): OwnCheck[] {
  if (!Array.isArray(invariants)) throw new TypeError("invariants: expected a list");
  return invariants.map((invariant: OwnCheck, i) => {
    checkOptions("field of an invariant", invariant, ["name", "description", "says", "attach"]);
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
    return { ...invariant, attach: guarded(name, attach, kinds) };
  });
}

function guarded(name: string, attach: OwnCheck["attach"], kinds: Set<string>): OwnCheck["attach"] {
  return (observers, fail) => {
    let isSubscribed = false;
    const subscribed = (listener: ObservationListener<never>) => {
      isSubscribed = true;
      return reporting(listener as ObservationListener<Observation>, fail);
    };
    const finish: unknown = attach(
      {
        on: (kind: string, listener: ObservationListener<never>) => {
          kinds.add(kind);
          observers.on<Observation>(kind, subscribed(listener));
        },
        onAny: (listener) => observers.onAny(subscribed(listener)),
      },
      fail,
    );
    if (finish instanceof Promise) throw new TypeError(`invariant ${name}: must be synchronous`);
    if (!isSubscribed) throw new RangeError(`invariant ${name}: subscribes to no observation`);
    return typeof finish === "function" ? reporting(finish as () => void, fail) : undefined;
  };
}

function reporting<Arguments extends unknown[]>(
  callback: (...args: Arguments) => unknown,
  fail: CheckFail,
): (...args: Arguments) => void {
  return (...args) => {
    try {
      const result = callback(...args);
      if (result === false) fail("it returned false");
      if (!(result instanceof Promise)) return;
      result.catch(() => {});
      fail("the invariant must be synchronous, but it returned a promise");
    } catch (error) {
      fail(firstLineOf(error));
    }
  };
}
