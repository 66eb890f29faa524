/** A variant's imports lead to the same files as under tsx. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { loadVariant } from "./load-variant.ts";

const project = mkdtempSync(join(tmpdir(), "trial-imports-"));
afterAll(() => rmSync(project, { recursive: true }));

function write(path, text) {
  mkdirSync(dirname(join(project, path)), { recursive: true });
  writeFileSync(join(project, path), typeof text === "string" ? text : JSON.stringify(text));
}

const IMPORTS = {
  "./bare": "src/bare.ts",
  "./compiled.js": "src/compiled.ts",
  "./module.mjs": "src/module.mts",
  "./script": "src/script.js",
  "./dotted.name": "src/dotted.name.ts",
  "./folder": "src/folder/index.ts",
  "../up/": "up/index.js",
  "@rules/aliased": "rules/aliased.ts",
  "#own": "rules/own.ts",
  "./queried.ts?raw=no": "src/queried.ts",
  "./self/inner": "src/self/index.ts",
  "#either": "rules/imported.js",
  "./nested/plain": "src/nested/inner.ts",
  dual: "node_modules/dual/main.mjs",
  "only-import": "node_modules/only-import/main.js",
};

it.each(["", "\ufeff"])("resolves every spelling as tsx does, and notices edits (%#)", (mark) => {
  const either = { require: "./rules/other.cjs", import: "./rules/imported.js" };
  write("package.json", {
    type: "module",
    imports: { "#own": "./rules/own.ts", "#either": either },
  });
  write("node_modules/dual/package.json", {
    exports: { require: "./other.cjs", import: "./main.mjs" },
  });
  for (const file of ["node_modules/dual/other.cjs", "rules/other.cjs"])
    write(file, 'exports.file = "required";');
  write("src/self.ts", 'export const file = "sibling";');
  write("src/self/inner.ts", 'export * from ".";');
  write("src/nested/tsconfig.json", {});
  write("src/nested/plain.ts", 'import "@rules/aliased"; export * from "./inner";');
  write("src/data.json", `${mark}{}`);
  write(
    "base.json",
    '{ /* shared */ "compilerOptions": { "paths": { "@rules/*": ["./rules/*"] } } }',
  );
  write("tsconfig.json", `${mark}{ "extends": "./base.json" }`);
  write("node_modules/only-import/package.json", {
    type: "module",
    exports: { import: "./main.js" },
  });
  for (const file of Object.values(IMPORTS)) write(file, `export const file = "${file}";`);
  const names = Object.keys(IMPORTS);
  const head = `${names.map((name, i) => `import { file as f${i} } from "${name}";`).join("\n")}
import "./data.json";
const files = [${names.map((_, i) => `f${i}`)}];`;
  write("src/print.ts", `${head} console.log(JSON.stringify(files));`);
  write("src/mine.ts", `${head} export default { name: "mine", joinIsr: () => files };`);
  const tsx = createRequire(import.meta.url).resolve("tsx/cli");
  const expected = execFileSync(process.execPath, [tsx, "src/print.ts"], { cwd: project });
  const load = () => loadVariant(join(project, "src/mine.ts"));
  expect(load().variant.joinIsr()).toEqual(JSON.parse(expected));
  for (const file of Object.values(IMPORTS).filter((path) => !path.startsWith("node_modules"))) {
    const { digest } = load();
    write(file, 'export const file = "changed";');
    expect(load().digest, file).not.toBe(digest);
  }
});

it.skipIf(process.platform === "win32")(
  "resolves from the real file, whatever its folder is called",
  () => {
    write("c#/rule.ts", 'export const name = "real";');
    write("rule.ts", 'export const name = "beside-the-link";');
    write(
      "c#/mine.ts",
      'import { name } from "./rule"; export default { name, joinIsr: () => true };',
    );
    symlinkSync("c#/mine.ts", join(project, "link.ts"));
    expect(loadVariant(join(project, "link.ts")).variant.name).toBe("real");
  },
);

it("names an import that leads nowhere", () => {
  write("src/broken.ts", 'import { file } from "./absent"; export default { name: file };');
  expect(() => loadVariant(join(project, "src/broken.ts"))).toThrow(/cannot find \.\/absent/);
});
