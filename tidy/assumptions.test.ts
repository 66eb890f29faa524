/** Every test that an ASSUMPTIONS.md table cites must exist. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { expect, test } from "vitest";
import { SOURCE_FOLDERS } from "../scripts/subjects.ts";

const ROOT = resolve(import.meta.dirname, "..");
const TABLES = SOURCE_FOLDERS.flatMap((folder) =>
  readdirSync(join(ROOT, folder), { recursive: true }).map((path) => join(folder, path)),
).filter((path) => path.endsWith("ASSUMPTIONS.md"));

test.each(TABLES)("%s", (table) => {
  const rows = readFileSync(join(ROOT, table), "utf8").match(/^\| .*\|$/gm) ?? [];
  const [, ...named] = rows;
  expect(named.length).toBeGreaterThan(0);
  for (const row of named) {
    const [, file = "", name = ""] = /\| `([^`]+\.test\.ts)`: ([^|]+) \|$/.exec(row) ?? [];
    const path = join(ROOT, dirname(table), file);
    expect(existsSync(path) && readFileSync(path, "utf8").includes(name), row).toBe(true);
  }
});
