/** Every test that an ASSUMPTIONS.md table cites must exist. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { expect, test } from "vitest";

const SRC = resolve(import.meta.dirname, "../src");
const TABLES = readdirSync(SRC, { recursive: true, encoding: "utf8" }).filter((path) =>
  path.endsWith("ASSUMPTIONS.md"),
);

test.each(TABLES)("%s", (table) => {
  const rows = readFileSync(join(SRC, table), "utf8").match(/^\| .*\|$/gm) ?? [];
  const [, ...named] = rows;
  expect(named.length).toBeGreaterThan(0);
  for (const row of named) {
    const [, file = "", name = ""] = /\| `([^`]+\.test\.ts)`: ([^|]+) \|$/.exec(row) ?? [];
    const path = join(SRC, dirname(table), file);
    expect(existsSync(path) && readFileSync(path, "utf8").includes(name), row).toBe(true);
  }
});
