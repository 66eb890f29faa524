/** Looking up waivers by name, by clause, and by the names of earlier releases. */
import { expect, it } from "vitest";
import { isUnder, WAIVERS, waiversOf } from "./table.ts";

it("knows a waiver by its name, its clause and its former name", () => {
  const { clause } = WAIVERS["missed-deposition"];
  const [own] = waiversOf("missed-deposition");
  expect(waiversOf("deposed-unheard")).toEqual([own]);
  expect(waiversOf(clause)).toContainEqual(own);
  expect(waiversOf("deposed-unheart")).toEqual([]);
});

it("matches a finding stored under a former name by any of its names", () => {
  const noted = { clause: "C-45", waiver: "log-begun-anew" };
  for (const code of ["restarted-log", "log-begun-anew", "C-45"]) {
    expect(isUnder(noted, code)).toBe(true);
  }
  expect(isUnder(noted, "stale-leadership")).toBe(false);
});
