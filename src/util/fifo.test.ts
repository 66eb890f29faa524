import fc from "fast-check";
import { expect, it } from "vitest";
import { Fifo } from "./fifo.ts";

it("behaves like an array, also after it has discarded the items that were taken", () => {
  const step = fc.tuple(fc.constantFrom("push", "shift", "replace", "drain"), fc.nat(150));
  fc.assert(
    fc.property(fc.array(step), (steps) => {
      const fifo = new Fifo<object>();
      const array: object[] = [];
      for (const [action, count] of steps) {
        for (let i = 0; i < count && action === "push"; i++) {
          array.push({ i });
          fifo.push(array.at(-1));
        }
        for (let i = 0; i < count && action === "shift"; i++)
          expect(fifo.shift()).toBe(array.shift());
        if (action === "drain") expect(fifo.drain()).toEqual(array.splice(0));
        if (action === "replace" && count < array.length) {
          const parts = [{ part: 1 }, { part: 2 }];
          fifo.replace(array.splice(count, 1, ...parts)[0], parts);
        }
        expect([fifo.length, fifo.first, fifo.toArray()]).toEqual([array.length, array[0], array]);
      }
    }),
  );
});
