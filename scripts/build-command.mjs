// Builds the `trial` command as two bundles: the command line and the campaign worker. A TypeScript
// loader would add most of a second to each start, and does not load in worker threads.
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { EXTERNAL, manifest, root } from "./entries.mjs";
import { sharedShapes } from "./shared-shapes.mjs";

/** The current commit, followed by `+` if there are uncommitted changes. */
function commit() {
  const git = (...args) =>
    execFileSync("git", args, {
      cwd: root,
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    }).trim();
  try {
    const changed = git("status", "--porcelain", "--untracked-files=no") !== "";
    return git("rev-parse", "--short=9", "HEAD") + (changed ? "+" : "");
  } catch {
    return "unknown";
  }
}

/** The esbuild options that all bundles share. */
export const common = {
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  target: "node20",
  minifySyntax: true,
  plugins: [sharedShapes],
  external: EXTERNAL,
  define: {
    __TRIAL_VERSION__: JSON.stringify(manifest.version),
    __TRIAL_BUILD__: JSON.stringify(commit()),
  },
  metafile: true,
  logLevel: "warning",
};

/** The command is a classic script, because Node 20 has no code cache API for modules. */
const script = {
  ...common,
  format: "cjs",
  supported: { "dynamic-import": false },
  define: { ...common.define, "import.meta.url": "__bundleUrl" },
  charset: "ascii",
  // bin/bundle.js calls the function that the script evaluates to.
  banner: { js: "(function (exports, require, module, __bundleUrl) {" },
  footer: { js: "})" },
};

export async function buildCommand() {
  mkdirSync(join(root, "dist"), { recursive: true });
  // V8 would accept a stale cache from another script of the same length.
  for (const name of readdirSync(join(root, "dist"))) {
    if (name.endsWith(".cache")) rmSync(join(root, "dist", name));
  }
  // The drivers of client libraries, which are built on first use.
  cpSync(join(root, "src/apps/clients/drivers"), join(root, "dist/drivers"), { recursive: true });
  const bundles = await Promise.all([
    build({ ...script, entryPoints: ["src/cli/main.ts"], outfile: "dist/trial.cjs" }),
    build({ ...script, entryPoints: ["src/campaign/worker.ts"], outfile: "dist/worker.cjs" }),
  ]);
  // The module that piscina imports.
  writeFileSync(
    join(root, "dist/worker.js"),
    `import { loadBundle } from "../bin/bundle.js";\nexport default loadBundle("worker").exports.default;\n`,
  );
  return bundles;
}
