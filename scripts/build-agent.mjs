// `npm run agent` compiles the agent for Java applications and the runtime for database servers, for
// each platform that the package ships them for. It needs a JDK and a C compiler per platform (on Debian, gcc and
// gcc-aarch64-linux-gnu).
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";

const COMPILERS = { x64: "x86_64-linux-gnu-gcc", arm64: "aarch64-linux-gnu-gcc" };

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const sources = join(root, "src/runtime/jvm");
const folder = mkdtempSync(join(tmpdir(), "trial-agent-"));

async function installationOf(runtime) {
  const outfile = join(folder, `${runtime}.mjs`);
  const entry = join(root, "src/runtime", runtime, "installation.ts");
  await build({ entryPoints: [entry], outfile, bundle: true, platform: "node", format: "esm" });
  return import(pathToFileURL(outfile).href);
}

try {
  const own = await installationOf("jvm");
  const into = join(root, "dist/agents", own.digestOf(sources));
  rmSync(dirname(into), { recursive: true, force: true });
  mkdirSync(into, { recursive: true });
  const { home } = own.findJava();
  own.compileClasses(home, sources, join(into, "machine.jar"));
  for (const [architecture, compiler] of Object.entries(COMPILERS)) {
    own.compileAgent(compiler, home, sources, join(into, `linux-${architecture}.so`));
    console.log(`linux-${architecture}: ${into}`);
  }
  const native = await installationOf("native");
  const lockstep = join(root, "src/runtime/native/lockstep");
  const compiled = join(root, "dist/agents", `lockstep-${native.digestOf(lockstep)}`);
  mkdirSync(compiled);
  native.compileLockstep(COMPILERS.x64, lockstep, compiled);
  console.log(`linux-x64: ${compiled}`);
} finally {
  rmSync(folder, { recursive: true });
}
