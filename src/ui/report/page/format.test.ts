import { expect, test } from "vitest";
import { formatTime } from "../../../sim/index.ts";
import { seconds } from "./format.ts";

test("the page and the command line format a time alike", () => {
  for (const at of [0, 999, 18_611_503, 61_066_999]) {
    expect(seconds(at, 3)).toBe(formatTime(at).replace("s", " s"));
    expect(seconds(at)).toBe(formatTime(at, 6).replace("s", " s"));
  }
});
