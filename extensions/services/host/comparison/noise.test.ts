import { expect, test } from "vitest";
import { idsIn } from "../effects/items.ts";
import { differencesOf } from "./differences.ts";
import { endStateOf, SHARED, wholeEntries } from "./end-state.ts";
import { Noise } from "./noise.ts";

const rows = (values) =>
  values.map((value, i) => ({
    kind: "row",
    place: "table settings",
    owner: SHARED,
    fields: [["name", `n${i}`], ...(value === null ? [] : [["value", value]])],
  }));

test.each([
  ["another time", ["9:00", "20"], ["10:00", "20"], ["9:05", "20"], false, true],
  ["a total next to a time", ["9:00", "20"], ["10:00", "20"], ["9:05", "21"], false, false],
  ["a missing time", ["9:00"], ["10:00"], [null], false, false],
  ["a total that expires in the control", ["20"], [], ["21"], false, false],
  ["a total under another day's name", ["20"], [null], ["21"], false, false],
  ["a price that both runs have by chance", ["11", "17"], ["11", "15"], ["12", "14"], false, true],
  ["a total next to a price", ["600", "17"], ["600", "15"], ["660", "14"], false, false],
  ["a gap in a sequence", ["1", "2"], ["1000002", "1000003"], ["1", "3"], true, true],
  ["a total that the gap has broken", ["20"], ["0"], ["21"], true, false],
])("whether %s is noise", (_, twin, control, trial, hasAdvancedSequences, isNoise) => {
  const noise = new Noise(endStateOf(rows(twin)));
  noise.add(endStateOf(rows(control)), hasAdvancedSequences);
  const differences = differencesOf(endStateOf(rows(trial)), endStateOf(rows(twin)));
  expect(differences).toHaveLength(1);
  expect(noise.among(differences)).toHaveLength(Number(isNoise));
});

test("values that have swapped rows differ", () => {
  const whole = (values) => wholeEntries(rows(values), () => true);
  expect(differencesOf(whole(["3", "5"]), whole(["5", "3"]))).toHaveLength(1);
});

test.each(["H", "\x06bookH", "\n$"])("a UUID after the bytes %j is an ID", (prefix) => {
  const uuid = "0a1b2c3d-1111-4222-8333-444455556666";
  expect(idsIn(`${prefix}${uuid}b`)).toEqual([uuid]);
});
