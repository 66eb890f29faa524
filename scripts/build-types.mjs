// Builds the type declarations. The entries share one CommonJS file, which ES modules can import too.
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { ENTRIES, root } from "./entries.mjs";
import { mergeDeclarations } from "./merge-declarations.mjs";

/** Returns the sources that went into them, including those that only provide types. */
export function buildTypes() {
  const modules = emitDeclarations();
  const { shared, entries } = mergeDeclarations(
    ENTRIES.map((name) => join(modules, `entries/${name}.d.ts`)),
  );
  const sources = readdirSync(modules, { recursive: true })
    .filter((name) => name.endsWith(".d.ts"))
    .map((name) => name.replace(/\.d\.ts$/, ".ts"));
  rmSync(modules, { recursive: true });
  const types = join(root, "dist/types");
  mkdirSync(types, { recursive: true });
  writeFileSync(join(types, "shared.d.cts"), shared);
  for (const [index, name] of ENTRIES.entries()) {
    for (const file of [`${name}.d.ts`, `${name}.d.cts`])
      writeFileSync(join(types, file), entries[index]);
  }
  return sources;
}

/** Writes one declaration file for each module, and returns their folder. */
function emitDeclarations() {
  const modules = join(root, "dist/declarations");
  const project = join(root, "dist/tsconfig.json");
  const files = [...ENTRIES.map((name) => `entries/${name}.ts`), "src/sim/seedrandom.d.ts"];
  const config = { extends: "../tsconfig.types.json", files: files.map((one) => `../${one}`) };
  writeFileSync(project, JSON.stringify(config));
  const typescript = dirname(createRequire(import.meta.url).resolve("typescript/package.json"));
  const flags = ["-p", project, "--outDir", modules, "--singleThreaded"];
  execFileSync(process.execPath, [join(typescript, "bin/tsc"), ...flags], { stdio: "inherit" });
  rmSync(project);
  return modules;
}
