import fc from "fast-check";
import { expect, test } from "vitest";
import { idsIn } from "../effects/items.ts";
import { endStateOf, entriesOf } from "./end-state.ts";

const KEY = "9f8e7d6c5b4a3f2e";
const ROW = {
  kind: "row",
  place: "table orders",
  ids: new Map([["id", KEY]]),
  text: KEY,
  at: null,
};

function referencesAfter(kind, text) {
  const ids = new Map(idsIn(text).map((id) => ["value.x", id]));
  const item = { kind, place: "results", ids, text, fields: [["value.x", text]], at: 1 };
  return [...endStateOf(entriesOf([ROW, item], [], ["shop1"], []))].filter(([name]) =>
    name.endsWith("(row)"),
  );
}

test.each(["record", "call"])(
  "a %s that names a stored row differs from one that does not",
  (kind) => {
    expect(referencesAfter(kind, KEY)).toHaveLength(1);
    expect(referencesAfter(kind, KEY)).not.toEqual(referencesAfter(kind, "1a2b3c4d5e6f7a8b"));
  },
);

test("a varying number is no reference, whether or not it is long enough to be an ID", () => {
  const numbers = fc.nat(12).map((digits) => `${7 * 10 ** digits}`);
  fc.assert(
    fc.property(numbers, numbers, (one, other) => {
      expect(referencesAfter("record", one)).toEqual(referencesAfter("record", other));
    }),
    { seed: 1 },
  );
});
