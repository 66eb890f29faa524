/** Every field of a failure file that takes free text either has a plant, or is listed as plain data. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import * as z from "zod";
import { failureFileSchema } from "../../src/analysis/replay/failure-file.ts";
import { PLANTS } from "./plants.ts";

/** Lists and maps add nothing to a path. */
function textFields(schema, path) {
  const { type, anyOf = [], oneOf = [], allOf = [], properties = {}, items } = schema;
  const parts = [...anyOf, ...oneOf, ...allOf, items, schema.additionalProperties].filter(
    (part) => typeof part === "object",
  );
  const isText = [type].flat().includes("string") && !schema.enum && !schema.const;
  return [
    ...(isText || (type === undefined && parts.length === 0) ? [path] : []),
    ...parts.flatMap((part) => textFields(part, path)),
    ...Object.entries(properties).flatMap(([name, part]) =>
      textFields(part, path === "" ? name : `${path}.${name}`),
    ),
  ];
}

test("a new field must be classified as code or as data", () => {
  const schema = z.toJSONSchema(failureFileSchema, { io: "input", unrepresentable: "any" });
  const fields = [...new Set(textFields(schema, ""))];
  const data = readFileSync(new URL("data-fields.txt", import.meta.url), "utf8")
    .replace(/#.*/g, "")
    .split(/\s+/)
    .filter(Boolean);
  const planted = PLANTS.flatMap((plant) => plant.fields);
  const covers = (outer, field) => `${field}.`.startsWith(`${outer}.`);
  const known = [...planted, ...data];
  expect(fields.filter((field) => !known.some((outer) => covers(outer, field)))).toEqual([]);
  expect(known.filter((outer) => !fields.some((field) => covers(outer, field)))).toEqual([]);
});
