/** Compares the reader of plain YAML with the full parser. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { plainTrees } from "./plain-yaml.ts";
import { parsedTrees } from "./tree.ts";

const values = [
  "",
  "",
  "",
  " a",
  " 3",
  " -1",
  " 0",
  ' "x: y"',
  ' ""',
  " true",
  " a,b",
  " a # c",
  " # c",
];
const odd = [" 010", " 1.0", " null", " True", " -0", " a#b", " [1]", " |", " a: b"];
const pair = fc.tuple(
  fc.constantFrom("", "", "", "  ", "  ", "    ", " "),
  fc.constantFrom("a:", "b.c:", "d/e:", "true:"),
  fc.constantFrom(...values, ...values, ...odd),
);
const row = fc.oneof(
  { weight: 6, arbitrary: pair.map((parts) => parts.join("")) },
  fc.constantFrom("---", "---", "", "  # c", "- a"),
);

test("whatever it accepts, the full parser reads the same way", () => {
  const texts = fc.sample(fc.array(row, { minLength: 1, maxLength: 7 }), {
    numRuns: 5_000,
    seed: 1,
  });
  const accepted = texts.map((rows) => rows.join("\n")).filter((text) => plainTrees(text) !== null);
  for (const text of accepted) expect(plainTrees(text), text).toEqual(parsedTrees(text, "a.yaml"));
  expect(accepted.length).toBeGreaterThan(500);
});
