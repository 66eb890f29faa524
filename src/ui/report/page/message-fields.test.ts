import { expect, test } from "vitest";
import { fieldLines } from "./message-fields.ts";

test.each(["p1:k5:91", "a,b", '{"n":1}'])("a short field keeps the value %s as it is", (value) => {
  expect(fieldLines({ records: [{ value }] }, "")).toEqual([`records: [{value: ${value}}]`]);
});
