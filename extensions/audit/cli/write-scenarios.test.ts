import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { OutputFiles } from "../../../src/cli/output-files.ts";
import { writeScenarios } from "./write-scenarios.ts";

test.each(["name: a\n# mine\n", "something: else\n", ""])("keeps the edit %j", (edit) => {
  const cwd = mkdtempSync(join(tmpdir(), "audit-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const notes = [];
  const terminal = { cwd, err: (text) => notes.push(text) };
  const io = { ...terminal, outputs: new OutputFiles(terminal) };
  const scenarios = ["a", "b"].map((name) => ({ path: `${name}.yaml`, text: `name: ${name}\n` }));
  const write = () => writeScenarios(scenarios, io).map(({ path }) => path);
  expect([write(), write(), notes]).toEqual([["a.yaml", "b.yaml"], ["a.yaml", "b.yaml"], []]);

  writeFileSync(join(cwd, "a.yaml"), edit);
  expect([write(), write()]).toEqual(Array(2).fill(["a.2.yaml", "b.yaml"]));
  const texts = readdirSync(cwd).map((name) => [name, readFileSync(join(cwd, name), "utf8")]);
  expect(Object.fromEntries(texts)).toEqual({
    "a.yaml": edit,
    "a.2.yaml": "name: a\n",
    "b.yaml": "name: b\n",
  });
  expect(notes[0]).toContain("a.2.yaml");
});
