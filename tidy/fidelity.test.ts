/** The code cites each rule of Kafka that it implements. A rule that is not cited needs a reason. */
import { expect, it } from "vitest";
import { RULES } from "../src/model/rules.ts";
import { citations, isModel, isTest, reasonOf } from "./fidelity.ts";

const found = citations();

it("each rule is either cited or has a reason for being left out", () => {
  const wrong: string[] = [];
  for (const rule of RULES) {
    const files = [...(found.get(rule.id)?.keys() ?? [])];
    if (
      reasonOf(rule, found) === undefined &&
      !files.some((file) => isModel(file) || isTest(file))
    ) {
      wrong.push(`${rule.id} is not cited: cite it, or give a reason under leftOut`);
    }
    if (rule.leftOut !== undefined && files.some(isModel)) {
      wrong.push(`${rule.id} is now in the model: remove it from leftOut`);
    }
  }
  expect(wrong, "in src/model/rules.json").toEqual([]);
});

it("every cited rule is defined", () => {
  const known = new Set(RULES.map(({ id }) => id));
  const unknown = [...found]
    .filter(([id]) => !known.has(id))
    .map(([id, files]) => `"${id}": "one sentence", cited in ${[...files.keys()].join(", ")}`);
  expect(unknown, "add it to src/model/rules.json").toEqual([]);
});
