/** Looking up waivers by name and by clause. */
import { expect, it } from "vitest";
import { isUnder, WAIVERS, waiversOf } from "./table.ts";

it("knows a waiver by its name and its clause", () => {
  const [own] = waiversOf("missed-deposition");
  expect(own.id).toBe("missed-deposition");
  expect(waiversOf(WAIVERS["missed-deposition"].clause)).toContainEqual(own);
  expect(waiversOf("missed-depositions")).toEqual([]);
});

it("matches a finding by its waiver or its clause", () => {
  const finding = { clause: "C-45", waiver: "restarted-log" };
  const codes = ["restarted-log", "C-45", "stale-leadership"];
  expect(codes.map((code) => isUnder(finding, code))).toEqual([true, true, false]);
});
