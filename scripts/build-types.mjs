// Builds the type declarations twice, for ES modules and for CommonJS. TypeScript tells the two apart by the
// nearest package.json.
import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { ENTRIES, root } from "./entries.mjs";

const folderOf = (name) => dirname(createRequire(import.meta.url).resolve(`${name}/package.json`));

export function buildTypes() {
  const types = join(root, "dist/types");
  const project = join(root, "dist/tsconfig.json");
  const files = [...ENTRIES.map((name) => `${name}.ts`), "sim/seedrandom.d.ts"];
  const config = { extends: "../tsconfig.types.json", files: files.map((one) => `../src/${one}`) };
  writeFileSync(project, JSON.stringify(config));
  const compiler = join(folderOf("typescript"), "bin/tsc");
  execFileSync(process.execPath, [compiler, "-p", project, "--singleThreaded"], {
    stdio: "inherit",
  });
  rmSync(project);
  includeZodTypes(types);
  const commonjs = join(root, "dist/types-commonjs");
  cpSync(types, commonjs, { recursive: true });
  writeFileSync(join(commonjs, "package.json"), '{ "type": "commonjs" }\n');
}

/** The scenario types are inferred from zod schemas. zod is bundled, so its declarations ship as well. */
function includeZodTypes(types) {
  const vendored = join(types, "vendor/zod");
  for (const name of readdirSync(types, { recursive: true })) {
    if (!name.endsWith(".d.ts")) continue;
    const file = join(types, name);
    const path = `./${relative(dirname(file), vendored).replaceAll("\\", "/")}`;
    const text = readFileSync(file, "utf8")
      .replaceAll('"zod"', `"${path}/index.js"`)
      .replaceAll('"zod/v4/core"', `"${path}/v4/core/index.js"`);
    writeFileSync(file, text);
  }
  const zod = folderOf("zod");
  for (const name of readdirSync(zod, { recursive: true })) {
    if (/^(index|v4.(core|classic|locales).+)\.d\.ts$/.test(name)) {
      cpSync(join(zod, name), join(vendored, name));
    }
  }
}
