import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { aliased, becomesCommonJs } from "./typescript.ts";

const root = realpathSync(mkdtempSync(join(tmpdir(), "trial-tsconfig-")));
afterAll(() => rmSync(root, { recursive: true }));

function write(path, text) {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

test("options come from a package, through comments and a byte order mark", () => {
  write("a/node_modules/base/tsconfig.json", '{ "compilerOptions": { "module": "CommonJS" } }');
  write("a/tsconfig.json", '\ufeff{ /* shared */ "extends": "base/tsconfig.json", }');
  expect(becomesCommonJs(join(root, "a/src/main.ts"))).toBe(true);
});

test("the longest pattern decides, and its paths start at an inherited baseUrl", () => {
  write("b/base.json", '{ "compilerOptions": { "baseUrl": "src" } }');
  const paths = { "@/*": ["all/*"], "@/db/*": ["storage/*"] };
  write("b/tsconfig.json", JSON.stringify({ extends: "./base", compilerOptions: { paths } }));
  const found = aliased(join(root, "b/src/main.ts"), "@/db/orders");
  expect(found.map((path) => resolve(path))).toEqual([join(root, "b/src/storage/orders")]);
});

test("a missing base is reported with the file that extends it", () => {
  write("c/tsconfig.json", '{ "extends": "./absent.json" }');
  expect(() => becomesCommonJs(join(root, "c/main.ts"))).toThrow(
    /c.tsconfig\.json: .*absent\.json/,
  );
});
