/** No command that we print, run or document may make npx fetch a package. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";

const cwd = join(import.meta.dirname, "..");
const grep = (pattern, ...paths) =>
  execFileSync("git", ["grep", "-InP", "-e", pattern, "--", ...paths], { cwd, encoding: "utf8" })
    .trim()
    .split("\n");

it("starts every program of npx with --no --", () => {
  // Earlier releases wrote the files in these folders.
  const lines = grep("\\bnpx ", ".", ":!lab/compatibility/*/*");
  const fetching = /\bnpx (-y|--yes|-p|--package|trial|vitest|tsx|tsc|biome|esbuild)\b/;
  expect(lines.length).toBeGreaterThan(100);
  expect(lines.filter((line) => fetching.test(line))).toEqual([]);
});

it("writes the prefix of our commands in one place", () => {
  const tests = [":!*.test.ts", ":!*/testing/*", ":!*.md", ":!*.yaml"];
  const lines = grep("--no -- ", "src", "extensions", "entries", "bin", ...tests);
  expect(lines.map((line) => line.split(":")[0])).toEqual(["src/util/trial-command.ts"]);
});
