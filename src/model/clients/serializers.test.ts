import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeUtf8, encodeUtf8 } from "./serializers.ts";

describe("serializers", () => {
  test("text is UTF-8, as the platform's encoder writes it", () => {
    fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), (text) => {
        const expected = String.fromCharCode(...new TextEncoder().encode(text));
        expect(encodeUtf8(text)).toBe(expected);
        expect(decodeUtf8(expected)).toBe(text);
      }),
    );
    expect(encodeUtf8("\ud800")).toBe("\xef\xbf\xbd");
    expect(() => decodeUtf8("\xff")).toThrow(RangeError);
    expect(() => decodeUtf8("\xc3")).toThrow(RangeError);
  });
});
