import fc from "fast-check";
import { expect, test } from "vitest";
import { Sublists } from "./shrink-list.ts";

test("a list of 40 shrinks to the entries that a failure needs, in a few attempts for each", () => {
  const all = [...Array(40).keys()];
  fc.assert(
    fc.property(fc.subarray(all, { maxLength: 6 }), (needed) => {
      let attempts = 0;
      const passes = (list) => {
        attempts++;
        return !needed.every((entry) => list.includes(entry));
      };
      expect(fc.check(fc.property(new Sublists(all), passes)).counterexample).toEqual([needed]);
      expect(attempts).toBeLessThan(15 * (needed.length + 1));
    }),
  );
});
