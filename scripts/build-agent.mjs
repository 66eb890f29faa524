// `npm run agent` compiles the agent for Java applications, for each platform that the package
// ships it for. It needs a JDK and a C compiler per platform (on Debian, gcc and
// gcc-aarch64-linux-gnu).
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";

const COMPILERS = { x64: "x86_64-linux-gnu-gcc", arm64: "aarch64-linux-gnu-gcc" };

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const sources = join(root, "src/apps/jvm");
const folder = mkdtempSync(join(tmpdir(), "trial-agent-"));
try {
  const outfile = join(folder, "installation.mjs");
  const entry = join(sources, "installation.ts");
  await build({ entryPoints: [entry], outfile, bundle: true, platform: "node", format: "esm" });
  const own = await import(pathToFileURL(outfile).href);
  const into = join(root, "dist/agents", own.digestOf(sources));
  rmSync(dirname(into), { recursive: true, force: true });
  mkdirSync(into, { recursive: true });
  const { home } = own.findJava();
  own.compileClasses(home, sources, join(into, "machine.jar"));
  for (const [architecture, compiler] of Object.entries(COMPILERS)) {
    own.compileAgent(compiler, home, sources, join(into, `linux-${architecture}.so`));
    console.log(`linux-${architecture}: ${into}`);
  }
} finally {
  rmSync(folder, { recursive: true });
}
