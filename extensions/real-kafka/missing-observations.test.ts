import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { OBSERVATION_KINDS } from "../../src/trial/observation-kinds.ts";
import { MISSING_OBSERVATIONS } from "./missing-observations.ts";

function kindsBuiltIn(...folders) {
  const text = folders
    .flatMap((folder) => readdirSync(folder, { recursive: true }).map((name) => join(folder, name)))
    .filter((path) => path.endsWith(".ts") && !/\.test\.|testing|observations\.ts/.test(path))
    .map((path) => readFileSync(path, "utf8"))
    .join("\n");
  return OBSERVATION_KINDS.filter((kind) => new RegExp(`kind(:| =) .*"${kind}"`).test(text));
}

test("the list has each observation that only the model's servers emit", () => {
  const real = kindsBuiltIn("extensions/real-kafka");
  const model = kindsBuiltIn("src/model/kafka", "src/model/zookeeper");
  expect(MISSING_OBSERVATIONS).toEqual(model.filter((kind) => !real.includes(kind)).sort());
});
