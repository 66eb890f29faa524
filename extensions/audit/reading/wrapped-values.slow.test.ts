/** Wraps the values of each format in conditions, loops and variables. None may be certain, or be dropped. */
import fc from "fast-check";
import { expect, test } from "vitest";
import {
  commentedValues,
  computedValues,
  FORMATS,
  outcomeOf,
  singlyWrapped,
  wrappedValues,
} from "../testing/wrapped.ts";

test.each(FORMATS)("$name", (format) => {
  const property = fc.property(wrappedValues(format), ({ plain, wrapped, setting }) => {
    expect(outcomeOf(plain, setting)).toBe("certain");
    expect(["unknown", "rejected"]).toContain(outcomeOf(wrapped, setting, plain));
  });
  fc.assert(property, { numRuns: 15 });
  const [{ plain, setting }] = fc.sample(wrappedValues(format), 1);
  for (const files of [...singlyWrapped(format, setting), ...commentedValues(format, setting)])
    expect(outcomeOf(files, setting, plain), JSON.stringify(files)).not.toBe("certain");
  for (const computed of format.settings)
    for (const files of computedValues(format, computed))
      expect(outcomeOf(files, computed, plain), JSON.stringify(files)).toMatch(/unknown|rejected/);
});
