import { existsSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest";
import { cacheEntry, ensureCached, isCached, publish } from "./cache-folder.ts";
import { temporaryFolder } from "./temporary-folder.ts";

const temporary = temporaryFolder("cache");
beforeEach(() => void vi.stubEnv("XDG_CACHE_HOME", temporary.path));
afterEach(() => void vi.unstubAllEnvs());
afterAll(temporary.remove);

function fill(folder: string): void {
  for (const name of ["lib", "empty"]) mkdirSync(join(folder, name), { recursive: true });
  for (const name of ["a", "b"]) writeFileSync(join(folder, "lib", name), "contents");
}

it.each<[string, (entry: string) => void]>([
  ["a truncated file", (entry) => truncateSync(join(entry, "lib/a"), 3)],
  ["an emptied file", (entry) => truncateSync(join(entry, "lib/a"))],
  ["a deleted file", (entry) => rmSync(join(entry, "lib/a"))],
  ["a deleted folder", (entry) => rmSync(join(entry, "empty"), { recursive: true })],
])("an entry with %s is rebuilt once", (name, damage) => {
  const [entry, build] = [cacheEntry("test", [name]), vi.fn(fill)];
  damage(ensureCached(entry, build));
  ensureCached(entry, build);
  ensureCached(entry, build);
  expect(readFileSync(join(entry, "lib/a"), "utf8")).toBe("contents");
  expect(build).toHaveBeenCalledTimes(2);
});

it("an entry of an earlier release is kept until it is damaged", () => {
  const entry = cacheEntry("test", ["earlier"]);
  mkdirSync(entry, { recursive: true });
  expect(isCached(entry)).toBe(false);
  fill(entry);
  expect(isCached(entry)).toBe(true);
  rmSync(join(entry, "lib/b"));
  expect([isCached(entry), existsSync(entry)]).toEqual([false, false]);
});

it("an entry may be a single file", () => {
  const entry = cacheEntry(".", ["file"]);
  writeFileSync(`${entry}.new`, "contents");
  publish(`${entry}.new`, entry);
  truncateSync(entry, 3);
  expect(isCached(entry)).toBe(false);
});
