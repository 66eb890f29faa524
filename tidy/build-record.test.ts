/** When a build is fresh, in a miniature checkout. */
import { mkdirSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { changedSource, isFresh, recordBuild } from "../bin/build-record.js";

const ALL = { commit: "abc", scope: "all" };
const SOURCES = [
  "src/ui/page.css",
  "bin/trial.js",
  "scripts/build-page.mjs",
  "scenarios/stories/01-election.txt",
  "tsconfig.types.json",
  "package-lock.json",
];
const BUNDLED = ["node_modules/@hono/server/lib/index.js", "claims/measured.json"];
const INPUTS = [
  ...SOURCES,
  ...BUNDLED,
  "node_modules/@hono/server/LICENSE",
  "node_modules/vite/package.json",
];

let root = "";
function write(file, text, time = new Date(1_000)) {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
  utimesSync(join(root, file), time, time);
}
const later = () => new Date(Date.now() + 1_000);
const build = (meanwhile = () => {}, target = ALL) =>
  recordBuild(root, target, async () => {
    write("dist/trial.cjs", "built");
    meanwhile();
    return [...BUNDLED, "<stdin>", "\0virtual"];
  });

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "trial-build-record-"));
  write("package.json", '{ "devDependencies": { "vite": "1" } }');
  for (const file of INPUTS) write(file, "old");
  await build();
  expect(isFresh(root, ALL)).toBe(true);
});
afterEach(() => rmSync(root, { recursive: true }));

test.each(INPUTS)("an edit to %s that keeps its size and time makes the build stale", (file) => {
  write(file, "new");
  expect(isFresh(root, ALL)).toBe(false);
});

test.each([...INPUTS, "dist/trial.cjs"])("deleting %s makes the build stale", (file) => {
  rmSync(join(root, file));
  expect(isFresh(root, ALL)).toBe(false);
});

test("tests, the manual, touched files and a moved checkout leave the build fresh", () => {
  for (const file of ["src/a.test.ts", "src/testing/a.ts", "docs/a.md"])
    write(file, "new", later());
  write("src/ui/page.css", "old", later());
  renameSync(root, `${root}-moved`);
  root += "-moved";
  expect(isFresh(root, ALL)).toBe(true);
  expect(changedSource(root)).toBeNull();
});

test("a build of another commit is stale, because the bundle names its commit", () => {
  expect(isFresh(root, { ...ALL, commit: "def" })).toBe(false);
});

test("a build is not fresh while it runs, or after it has failed", async () => {
  await build(() => expect(isFresh(root, ALL)).toBe(false));
  await expect(build(() => expect.fail("no space"))).rejects.toThrow("no space");
  expect(isFresh(root, ALL)).toBe(false);
  write("dist/build-record.json", '{"target":');
  expect(isFresh(root, ALL)).toBe(false);
});

test("an edit during the build makes it stale", async () => {
  await build(() => write("src/ui/page.css", "new"));
  expect(isFresh(root, ALL)).toBe(false);
});

test("the bundle alone does not count as a whole build", async () => {
  const bundle = { ...ALL, scope: "bundle" };
  expect(isFresh(root, bundle)).toBe(true);
  await build(undefined, bundle);
  expect(isFresh(root, bundle)).toBe(true);
  expect(isFresh(root, ALL)).toBe(false);
});

test.each([
  ["entries/testing.ts", (file) => write(file, "added")],
  ["scripts/build-page.mjs", (file) => write(file, "edited", later())],
  ["src/ui/page.css", (file) => rmSync(join(root, file))],
])("the command's warning names %s", (file, change) => {
  change(file);
  expect(changedSource(root)).toBe(file);
  expect(isFresh(root, ALL)).toBe(false);
});
