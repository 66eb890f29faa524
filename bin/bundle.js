// Loads the bundle as a single script, together with the V8 code cache from the build.
//
// Parsing and compiling would dominate the startup time. A different V8 version rejects the cache
// and compiles as usual, which costs a few tenths of a second.
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import vm from "node:vm";
import { forCurrentFlags } from "./flag-hash.js";

const BUNDLE = new URL("../dist/trial.cjs", import.meta.url);
/**
 * The cache `trial` has the code of one run, and loads quickly. `campaign` has most of the simulator, and is
 * compressed. V8 accepts a cache from another architecture and then crashes, so each has its own files.
 */
export const codeCacheOf = (kind) => new URL(`${kind}.${process.arch}.cache`, BUNDLE);

function readCodeCache(kind) {
  try {
    const bytes = readFileSync(codeCacheOf(kind));
    const isPlain = kind === "trial";
    return forCurrentFlags(isPlain ? bytes : process.getBuiltinModule("zlib").inflateSync(bytes));
  } catch {
    return undefined;
  }
}

/** Returns the bundle's script and a function for each of its parts, or null if it has not been built. */
export function loadBundle(kind, require = createRequire(BUNDLE)) {
  if (!existsSync(BUNDLE)) return null;
  // The build writes only ASCII, so no decoding is needed.
  const code = readFileSync(BUNDLE, "latin1");
  const cachedData = readCodeCache(kind);
  const script = new vm.Script(code, {
    // The code cache stores this name. A real path would expose the machine that built the package.
    filename: "kafka-trial/trial.cjs",
    ...(cachedData === undefined ? {} : { cachedData }),
  });
  return { parts: script.runInThisContext()(require, BUNDLE.href), script };
}
