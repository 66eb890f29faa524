// Loads a built program as a single script, together with the V8 code cache from the build.
//
// Parsing and compiling would dominate the startup time. A different V8 version rejects the cache
// and compiles as usual, which costs about a tenth of a second.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import vm from "node:vm";
import "./v8-flags.js";

const fileOf = (program, kind) => new URL(`../dist/${program}.${kind}`, import.meta.url);
/**
 * `kind` names the workload that the cache was recorded for. The default is the program's name. V8 accepts
 * a cache from another architecture and then crashes, so each has its own file.
 */
export const codeCacheOf = (kind) => fileOf(kind, `${process.arch}.cache`);

function readOptional(url, encoding) {
  try {
    return readFileSync(url, encoding);
  } catch {
    return undefined;
  }
}

/** Returns the exports and the script of `trial` or `worker`, or null if it has not been built. */
export function loadBundle(program, kind = program) {
  const url = fileOf(program, "cjs");
  // The build writes only ASCII, so no decoding is needed.
  const code = readOptional(url, "latin1");
  if (code === undefined) return null;
  const cachedData = readOptional(codeCacheOf(kind));
  const script = new vm.Script(code, {
    // The code cache stores this name. A real path would expose the machine that built the package.
    filename: `kafka-trial/${program}.cjs`,
    ...(cachedData === undefined ? {} : { cachedData }),
  });
  const module = { exports: {} };
  script.runInThisContext()(module.exports, createRequire(url), module, url.href);
  return { exports: module.exports, script };
}
