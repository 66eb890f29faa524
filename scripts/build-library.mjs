// Writes the library's entries, which take their exports from the bundle. ES modules use a code cache.
// Under a test runner with its own realm, such as Jest, the bundle must be loaded as an ordinary module instead.
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { ENTRIES, root } from "./entries.mjs";

const LOADERS = {
  // Node scans a CommonJS file that a module imports, which would take long for the bundle itself.
  "bundle.cjs": `exports.evaluate = (...args) => require("./trial.cjs")(...args);`,
  "library.cjs": `module.exports = require("./trial.cjs")(require, require("node:url").pathToFileURL(__filename).href);`,
  "library.js": `import { createRequire } from "node:module";
import { runInThisContext } from "node:vm";
import { loadBundle } from "../bin/bundle.js";
import bundle from "./bundle.cjs";
const load = createRequire(import.meta.url);
export const imported = new Map();
const dependency = (name) => imported.get(name) ?? load(name);
let loaded;
export function entryOf(name) {
  loaded ??= runInThisContext("globalThis") === globalThis ? loadBundle(name, dependency) : null;
  loaded ??= { parts: bundle.evaluate(dependency, import.meta.url) };
  const entry = loaded.parts[name]();
  loaded.saveCodeCache?.();
  loaded.parts.warmUp().onceWarm(() => loaded.saveWarmCodeCache?.());
  return entry;
}`,
};

/** fast-check's two builds have separate classes and settings, so an ES module must get the one that its user has. */
const USE_IMPORTED_FAST_CHECK = `import * as fc from "fast-check";
import { imported } from "./library.js";
imported.set("fast-check", fc);
`;

export function buildLibrary() {
  const write = (name, text) => writeFileSync(join(root, "dist", name), `${text}\n`);
  for (const [name, text] of Object.entries(LOADERS)) write(name, text);
  const parts = createRequire(import.meta.url)("../dist/library.cjs");
  for (const name of ENTRIES) {
    write(`${name}.cjs`, `module.exports = require("./library.cjs")["${name}"]();`);
    write(
      `${name}.js`,
      `import { entryOf } from "./library.js";
${name === "fast-check" ? USE_IMPORTED_FAST_CHECK : ""}const entry = entryOf("${name}");
export const { ${Object.keys(parts[name]()).join(", ")} } = entry;`,
    );
  }
}
