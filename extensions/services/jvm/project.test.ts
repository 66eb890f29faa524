import { mkdirSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
import { digestOfSources } from "./project.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

function digestOf(name, files) {
  for (const path of ["src/main/java", "src/main/resources", "target"])
    mkdirSync(`${folder.path}/${name}/${path}`, { recursive: true });
  for (const [path, text] of Object.entries(files)) folder.write(`${name}/${path}`, text);
  return digestOfSources(`${folder.path}/${name}`, { rootOf: (project) => project });
}

test("a project's digest changes only with its sources", () => {
  const files = { "pom.xml": "<project/>", "src/main/java/A.java": "class A {}" };
  const digest = digestOf("first", files);
  expect(digestOf("built", { ...files, "target/a.properties": "built=now" })).toBe(digest);
  expect(digestOf("edited", { ...files, "src/main/java/A.java": "class B {}" })).not.toBe(digest);
  expect(digestOf("added", { ...files, "src/main/resources/a.yaml": "" })).not.toBe(digest);
});
