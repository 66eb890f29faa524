/** What a clone and its reader need on Windows and macOS. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { legalName } from "../src/campaign/files/paths.ts";
import { stepsOf } from "./guide-steps.ts";

const ROOT = join(import.meta.dirname, "..");
const read = (path) => readFileSync(join(ROOT, path), "utf8");
const git = (...words) => execFileSync("git", words, { cwd: ROOT, encoding: "utf8" });

/** False for a line that cmd.exe or PowerShell would read differently from a POSIX shell. */
function isPortable(line) {
  const unquoted = line.replace(/"[^"$`%\\]*"/g, "");
  const programs = unquoted.split("&&").map((command) => command.trim().split(" ")[0]);
  return (
    !/['"$`%\\*|;]/.test(unquoted) &&
    programs.every((name) => /^(npm|npx|node|git|mkdir|cd|echo|tsc|tsx|vitest|biome)$/.test(name))
  );
}

it("has only file names that Windows and macOS can check out", () => {
  const files = git("ls-files", "-z").split("\0").slice(0, -1);
  const isIllegal = (name) => /[<>:"|?*\\]| $/.test(name) || legalName(name, "win32") !== name;
  // Git for Windows stops at 260 characters, and the clone's own folder needs some of them.
  expect(files.filter((file) => file.length > 150 || file.split("/").some(isIllegal))).toEqual([]);
  expect(new Set(files.map((file) => file.toLowerCase())).size).toBe(files.length);
  expect(git("ls-files", "--stage").match(/^120000 .*/gm)).toBeNull();
});

it("checks out every text file as it is stored", () => {
  expect(git("ls-files", "--eol").match(/^i\/(crlf|mixed)(?!.*attr\/-text).*/gm)).toBeNull();
  expect(git("check-attr", "eol", "README.md")).toContain("lf");
});

it("has npm scripts that need no POSIX shell", () => {
  const { scripts } = JSON.parse(read("package.json"));
  expect(Object.values(scripts).filter((line) => !isPortable(line))).toEqual([]);
});

it("has portable commands in each guide that does not need Linux", () => {
  const lines = readdirSync(join(ROOT, "docs/guides"))
    .map((name) => read(`docs/guides/${name}`))
    .filter((guide) => !/needs? \[?Linux/.test(guide))
    .flatMap((guide) => stepsOf(guide).flatMap(({ line }) => line ?? []));
  expect(lines.length).toBeGreaterThan(50);
  expect(lines.filter((line) => !isPortable(line))).toEqual([]);
});
