// Runs one benchmark the way the product runs: as bundled JavaScript, without a TypeScript loader.
// For example, `npm run bench -- model`.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "esbuild";
import { sharedShapes } from "../../scripts/shared-shapes.mjs";

const [name = "model", ...rest] = process.argv.slice(2);
// Inside node_modules, so that unbundled dependencies resolve.
const folder = mkdtempSync(join("node_modules", ".bench-"));
const out = join(folder, "bench.mjs");
await build({
  entryPoints: [join("lab", "bench", name, "run.ts")],
  outfile: out,
  bundle: true,
  platform: "node",
  format: "esm",
  plugins: [sharedShapes],
  external: ["esbuild", "istanbul-lib-instrument", "@stryker-mutator/instrumenter"],
  banner: {
    js: 'const require = process.getBuiltinModule("module").createRequire(import.meta.url);',
  },
});
// The kernel for commands, the Java agent, the probe and the drivers look for their sources next to the bundle.
symlinkSync(resolve("extensions/services/clients/drivers"), join(folder, "drivers"));
symlinkSync(resolve("extensions/runtime/jvm"), join(folder, "jvm"));
symlinkSync(resolve("extensions/real-kafka/java"), join(folder, "java"));
symlinkSync(resolve("extensions/runtime/native/kernel"), join(folder, "kernel"));
const nodeOptions = process.env.NODE_FLAGS ? process.env.NODE_FLAGS.split(" ") : [];
const { status } = spawnSync(process.execPath, [...nodeOptions, out, ...rest], {
  stdio: "inherit",
});
rmSync(folder, { recursive: true });
process.exit(status ?? 1);
