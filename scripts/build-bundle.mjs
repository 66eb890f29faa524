// Builds the one bundle that the command, its workers and the library share. A TypeScript loader would add most of a
// second to each start, and does not load in worker threads.
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { ENTRIES, EXTERNAL, manifest, root } from "./entries.mjs";
import { sharedShapes } from "./shared-shapes.mjs";

/** The current commit, followed by `+` if there are uncommitted changes. */
export function commit() {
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

/** Each part is evaluated on demand, because it may need Node or an optional peer dependency. */
const PARTS = {
  command: "entries/main",
  worker: "entries/worker",
  searchThread: "src/api/explore/search-thread",
  warmUp: "src/api/warm-up",
  ...Object.fromEntries(ENTRIES.map((name) => [name, `entries/${name}`])),
};

/** The module that piscina imports. Workers are terminated without notice, so the first task saves the code cache. */
const WORKER = `import { loadBundle } from "../bin/bundle.js";
const { parts, saveCodeCache } = loadBundle("worker");
const work = parts.worker().default;
export default async function (task) {
  const result = await work(task);
  saveCodeCache();
  return result;
}
`;

/** The module of a search's worker thread. */
const SEARCH_THREAD = `import { workerData } from "node:worker_threads";
import { loadBundle } from "../bin/bundle.js";
const { parts, saveCodeCache } = loadBundle("search");
const { runSearchThread } = parts.searchThread();
saveCodeCache();
runSearchThread(workerData);
`;

/** Writes dist/trial.cjs, and returns the files that went into it. */
export async function buildBundle() {
  mkdirSync(join(root, "dist"), { recursive: true });
  // The drivers of client libraries, which are built on first use.
  cpSync(join(root, "extensions/services/clients/drivers"), join(root, "dist/drivers"), {
    recursive: true,
  });
  const contents = Object.entries(PARTS)
    .map(([name, path]) => `exports["${name}"] = () => require("./${path}.ts");`)
    .join("\n");
  const { metafile } = await build({
    absWorkingDir: root,
    stdin: { contents, resolveDir: root },
    outfile: "dist/trial.cjs",
    bundle: true,
    platform: "node",
    target: "node20",
    // Node 20 has no code cache API for modules.
    format: "cjs",
    supported: { "dynamic-import": false },
    // Names stay, so that stack traces can be read.
    minifySyntax: true,
    minifyWhitespace: true,
    lineLimit: 400,
    // For bin/source-stacks.js and for debuggers.
    sourcemap: "external",
    charset: "ascii",
    plugins: [sharedShapes],
    external: EXTERNAL,
    define: {
      __TRIAL_VERSION__: JSON.stringify(manifest.version),
      __TRIAL_BUILD__: JSON.stringify(commit()),
      "import.meta.url": "__bundleUrl",
    },
    // The file exports one function, which returns the parts. As a script, it evaluates to that function.
    // Vitest's own loader gives a module the same `this` as a script has.
    banner: {
      js: '(this === globalThis && typeof arguments === "undefined" ? {} : module).exports = (function (require, __bundleUrl) { "use strict"; const exports = {};',
    },
    footer: { js: "return exports; })" },
    metafile: true,
    logLevel: "warning",
  });
  writeFileSync(join(root, "dist/worker.js"), WORKER);
  writeFileSync(join(root, "dist/search-thread.js"), SEARCH_THREAD);
  return Object.keys(metafile.inputs);
}
