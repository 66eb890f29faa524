import fc from "fast-check";
import { expect, test } from "vitest";
import { SavedBytes } from "./saved-bytes.ts";

const SIZE = 200_000;
const edit = fc.record({ length: fc.nat(SIZE), changed: fc.array(fc.nat(SIZE - 1)) });

test("each copy keeps its own bytes, whatever it shares with the one before", () => {
  fc.assert(
    fc.property(fc.array(edit, { minLength: 2, maxLength: 4 }), (edits) => {
      const memory = new Int8Array(SIZE + 3).subarray(3).fill(-7);
      const copies = [];
      for (const { length, changed } of edits) {
        for (const index of changed) memory[index]++;
        const expected = Buffer.alloc(SIZE);
        expected.set(memory.subarray(0, length));
        const saved = new SavedBytes(memory.subarray(0, length), copies.at(-1)?.saved);
        copies.push({ saved, expected });
      }
      for (const { saved, expected } of copies) {
        saved.copyTo(memory);
        expect(expected.equals(new Uint8Array(memory))).toBe(true);
      }
    }),
  );
});
