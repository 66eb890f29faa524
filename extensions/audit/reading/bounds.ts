/** Assembles a system twice, under the safe and the unsafe reading of its unknown values. */
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import type { Readings } from "../../settings-files/system/readings.ts";
import type { Given } from "../../settings-files/system/unknowns.ts";
import type { System } from "../system.ts";
import { assemble } from "./assemble.ts";

/** Both are the same object if no value has two readings. */
export interface Bounds {
  readonly safe: System;
  readonly unsafe: System;
}

/** `system` is what `assemble` makes of the same files, which has the unsafe settings and the usual nodes. */
export function boundsOf(system: System, files: Readings, given: Given): Bounds {
  const { guesses, brokers } = system;
  const ifValid = (changes: Partial<Given>): System | undefined => {
    try {
      return assemble(files, { ...given, ...changes });
    } catch (error) {
      if (error instanceof ScenarioError) return undefined;
      throw error;
    }
  };
  const safeWith = (allowsIdempotence: boolean): System | undefined =>
    ifValid({ safe: { brokers: brokers.length, allowsIdempotence } });
  const safe = guesses.some(({ isUnsafe }) => isUnsafe)
    ? (safeWith(true) ?? safeWith(false))
    : system;
  const weaker = guesses.flatMap(({ key, isUnsafe, readings }) =>
    key && readings && !isUnsafe ? { key, value: readings.unsafe } : [],
  );
  const unsafe =
    weaker.length > 0 ? ifValid({ overrides: [...weaker, ...given.overrides] }) : system;
  if (safe && unsafe) return { safe, unsafe };
  // A reading that contradicts the other settings bounds nothing.
  const unbounded = { ...system, guesses: guesses.map(({ readings: _, ...guess }) => guess) };
  return { safe: unbounded, unsafe: unbounded };
}
