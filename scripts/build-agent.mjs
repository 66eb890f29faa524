// `npm run agent` adds the compiled runtimes to the built package, for each architecture or for the named
// ones. It needs a JDK and a C compiler per architecture (on Debian, gcc and gcc-aarch64-linux-gnu).
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { root } from "./entries.mjs";

const COMPILERS = { x64: "x86_64-linux-gnu-gcc", arm64: "aarch64-linux-gnu-gcc" };

const named = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), "trial-agent-"));
try {
  const outfile = join(folder, "prebuild.mjs");
  const entry = join(root, "extensions/runtime/prebuild.ts");
  await build({ entryPoints: [entry], outfile, bundle: true, platform: "node", format: "esm" });
  const { prebuildRuntimes } = await import(pathToFileURL(outfile).href);
  rmSync(join(root, "dist/agents"), { recursive: true, force: true });
  for (const architecture of named.length > 0 ? named : Object.keys(COMPILERS)) {
    prebuildRuntimes(COMPILERS[architecture], architecture, join(root, "dist"));
    console.log(`compiled the runtimes for linux-${architecture}`);
  }
} finally {
  rmSync(folder, { recursive: true });
}
