/** Stands in for `kafka-trial/fast-check`, so that a planted bug can be judged as a user's variant is. */
import { tmpdir } from "node:os";
import { trialProperty as original } from "../../../src/api/fast-check/index.ts";
import { RunningVariant } from "../../../src/trial/variant/running-variant.ts";
import type { Variant } from "../../../src/trial/variant/variant.ts";
import { switches } from "./switches.ts";

export * from "../../../src/api/fast-check/index.ts";

type Property = ReturnType<typeof original>;

const PLANTED: Variant = { name: "planted", flush: (_, kafka) => kafka() };

/** For each result of `trialProperty`, a function that creates it again with a variant. */
export const WITH_VARIANT = new WeakMap<object, (cwd: string) => Property>();

export { assert as assertProperty } from "./collect.ts";

export const trialProperty: typeof original = (parts, predicate, options) => {
  const property = original(parts, predicate, { cwd: tmpdir(), ...options });
  WITH_VARIANT.set(property, (cwd) =>
    original(parts, predicate, { ...options, cwd, variant: PLANTED }),
  );
  return property;
};

/** From now on, the active bug acts only in trials with a variant, and counts as that variant's decision. */
export function actAsVariant(): void {
  const create = RunningVariant.of;
  RunningVariant.of = (options, cluster) => {
    const running = create(options, cluster);
    switches.takesEffect = () => {
      const unknown = { node: "", partition: null, result: null, ofKafka: null };
      running?.departures.push({ at: cluster().world.now, decision: "flush", ...unknown });
      for (const decision of running?.decisions ?? []) decision.differed++;
      return running !== null;
    };
    return running;
  };
}
