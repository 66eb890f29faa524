/** A variant loads whichever way it takes a type from a file that could not run as a part of it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished, vi } from "vitest";
import { loadVariant } from "./load-variant.ts";
import { writeProject } from "./testing/awkward-files.ts";

const scratch = mkdtempSync(join(tmpdir(), "trial-type-imports-"));
afterAll(() => rmSync(scratch, { recursive: true }));

const FAILING = 'export interface T {}\nthrow new Error("it ran");';

/** Returns the `value` of `source`, and what was printed while it loaded. */
function load(source, shared = FAILING) {
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  const files = {
    "a.ts": source,
    "shared.ts": shared,
    "state.ts": "export const state = { runs: 0 };",
    "tsconfig.json": '{ "compilerOptions": { "verbatimModuleSyntax": true } }',
  };
  const project = ['import { value } from "./a";', files];
  const { variant } = loadVariant(writeProject(mkdtempSync(join(scratch, "p")), project));
  return { value: variant.joinIsr(), printed: stderr.mock.calls.join("") };
}

it.each([
  'import { type T } from "./shared.js";',
  "import {\n  type T as U, // Don't run it.\n  /* a, b */ type default as V,\n} from './shared';",
  'export { type T } from "./shared";',
  'import { type T } from "a-package-of-types";',
])("does not run the file of %j", (statement) => {
  expect(load(`${statement}\nexport const value = 5;`)).toEqual({ value: 5, printed: "" });
});

it.each([
  ['import { T } from "./shared";', FAILING],
  ['import * as shared from "./shared"; let t: shared.T;', "export type T = 1; await 1;"],
  ['import T, { type U } from "./shared";', 'import { no } from "node:os"; export default no.x;'],
])("fails if the file of %j does not load", (statement, shared) => {
  expect(() => load(`${statement}\nexport const value = 5;`, shared)).toThrow(
    /it ran|await|does not export/,
  );
});

it.each([
  'import { unused } from "./shared";',
  'import { type T } from "./shared"; import "./shared";',
  'import { type T } from "./shared"; require("./shared");',
  'import { type T } from "./shared"; import { unused } from "./shared"; String(unused);',
])("still runs the file of %j", (statement) => {
  const state = 'import { state } from "./state";';
  const shared = `${state} export const unused = state.runs++;`;
  const loaded = load(`${state} ${statement} export const value = state.runs;`, shared);
  expect(loaded).toEqual({ value: 1, printed: "" });
});

it("fails if a file that is imported for its effects does not load", () => {
  expect(() => load('import "./shared"; export const value = 5;')).toThrow("it ran");
});
