// Types of the library, for those who install it: once for modules, once for CommonJS, which TypeScript tells
// apart by the package.json above a file.
import { execFileSync } from "node:child_process";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");

export function buildTypes() {
  const types = join(root, "dist", "types");
  rmSync(types, { recursive: true, force: true });
  const manifest = createRequire(import.meta.url).resolve("typescript/package.json");
  const compiler = join(dirname(manifest), "bin", "tsc");
  execFileSync(process.execPath, [compiler, "-p", "tsconfig.types.json"], {
    cwd: root,
    stdio: "inherit",
  });
  const commonjs = join(root, "dist", "types-commonjs");
  cpSync(types, commonjs, { recursive: true });
  writeFileSync(join(commonjs, "package.json"), '{ "type": "commonjs" }\n');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) buildTypes();
