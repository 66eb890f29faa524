// Loads the bundle as a single script, for which V8 can keep a code cache.
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { compile } from "./code-cache.js";

const BUNDLE = new URL("../dist/trial.cjs", import.meta.url);

/**
 * Returns a function for each of the bundle's parts, or null if it has not been built.
 *
 * @param {string} purpose Names the code cache. Call `saveCodeCache` once the typical code has run.
 * @param {(name: string) => unknown} require Loads the packages that are not bundled.
 */
export function loadBundle(purpose, require = createRequire(BUNDLE)) {
  if (!existsSync(BUNDLE)) return null;
  // The code cache stores the name, and installations in different folders share a cache.
  const { script, ...savers } = compile(readFileSync(BUNDLE), "kafka-trial/trial.cjs", purpose);
  return { parts: script.runInThisContext()(require, BUNDLE.href), ...savers };
}
