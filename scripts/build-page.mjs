// Builds the two single-file pages: the report, which embeds the simulator, and the playground.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { deflateRawSync } from "node:zlib";
import { build as bundle } from "esbuild";
import { build, minifySync } from "vite";
import { viteSingleFile } from "vite-plugin-singlefile";
import { root } from "./entries.mjs";

/** Bundles a web worker with all its dependencies, which it adds to `inputs`. */
async function workerOf(entry, inputs) {
  const { outputFiles, metafile } = await bundle({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    platform: "browser",
    format: "iife",
    target: "es2022",
    minify: true,
    write: false,
    // seedrandom requires Node's crypto module but does not need it.
    external: ["crypto"],
    logLevel: "warning",
    metafile: true,
  });
  inputs.push(...Object.keys(metafile.inputs));
  // Vite's minifier chooses names that compress better than esbuild's.
  const { code, errors } = minifySync("worker.js", outputFiles[0].text, { compress: false });
  if (errors.length > 0) throw new Error(`${entry} could not be minified: ${errors[0].message}`);
  return code;
}

/** Builds the page in a folder, with its scripts and styles inlined. Adds their files to `inputs`. */
async function htmlOf(folder, inputs) {
  const listInputs = {
    name: "list-inputs",
    buildEnd() {
      inputs.push(...this.getModuleIds());
    },
  };
  const result = await build({
    root: join(root, folder),
    configFile: false,
    // Otherwise Vite looks for settings in other files, which are no inputs of the build.
    envDir: false,
    css: { postcss: {} },
    logLevel: "warn",
    plugins: [viteSingleFile({ removeViteModuleLoader: true }), listInputs],
    // Otherwise NODE_ENV decides whether each element carries its source location.
    oxc: { jsx: { runtime: "automatic", importSource: "preact", development: false } },
    build: {
      write: false,
      target: "es2022",
      modulePreload: false,
      // The bundle is built at the same time, which would be reported as a slow plugin.
      rolldownOptions: { checks: { bundlerTimings: false } },
    },
  });
  return (Array.isArray(result) ? result[0] : result).output.find(
    ({ fileName }) => fileName === "index.html",
  ).source;
}

function fillSlot(html, type, id, content) {
  const slot = `<script type="${type}" id="${id}">`;
  if (!html.includes(slot)) throw new Error(`the page has no slot for its ${id}`);
  return html.replace(slot, () => slot + content);
}

function packed(script) {
  return deflateRawSync(script, { level: 9 }).toString("base64");
}

/** Writes the report template to `file`, and returns the files that went into it. */
export async function buildPage(file) {
  const inputs = [];
  const [script, html] = await Promise.all([
    workerOf("src/ui/report/page/simulator.ts", inputs),
    htmlOf("entries/report-page", inputs),
  ]);
  writeFileSync(file, fillSlot(html, "text/plain", "simulator", packed(script)));
  return inputs;
}

/** Writes the playground to `file`, and returns the files that went into it. */
export async function buildPlayground(file) {
  const inputs = [];
  const [script, html] = await Promise.all([
    workerOf("src/ui/playground/engine/worker.ts", inputs),
    htmlOf("src/ui/playground/page", inputs),
  ]);
  const live = fillSlot(html, "text/plain", "engine", packed(script));
  const library = JSON.stringify(await stories());
  const reported = fillSlot(live, "text/plain", "stories", packed(library));
  writeFileSync(file, fillSlot(reported, "application/json", "opening", await openingOf(script)));
  return inputs;
}

/** Evaluates a source file, and returns its exports. */
async function exportsOf(entry) {
  const { outputFiles } = await bundle({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    format: "cjs",
    write: false,
  });
  const module = { exports: {} };
  new Function("module", "exports", outputFiles[0].text)(module, module.exports);
  return module.exports;
}

/** The text of each shipped story, by its name. */
async function stories() {
  const folder = join(root, "scenarios/stories");
  const nameOf = (file) => file.replace(/^\d+-|\.txt$/g, "");
  const texts = readdirSync(folder)
    .filter((file) => file.endsWith(".txt"))
    .map((file) => [nameOf(file), readFileSync(join(folder, file), "utf8")]);
  return Object.fromEntries(texts);
}

/**
 * Runs the engine to get the first frame of the default scene, which the page shows while it
 * starts.
 */
async function openingOf(script) {
  const { sceneOf, USUAL } = await exportsOf("src/ui/playground/state/settings.ts");
  const scene = sceneOf(USUAL);
  let answer = null;
  const worker = { postMessage: (reported) => (answer = reported) };
  new Function("globalThis", script)(worker);
  const question = { id: 0, lane: 0, scene, actions: [], until: 0, next: false, known: 0 };
  worker.onmessage({ data: question });
  if (answer?.reel == null)
    throw new Error(`the playground failed to start: ${answer?.failure?.message}`);
  // Escape `<`, so that the data cannot close its script element.
  return JSON.stringify({ scene: scene.join("\n"), answer }).replaceAll("<", "\\u003c");
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await buildPage(join(root, process.argv[2] ?? "dist/report.html"));
  await buildPlayground(join(root, "dist/play.html"));
}
