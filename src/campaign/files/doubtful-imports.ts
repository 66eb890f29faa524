/** Warns about imports that earlier releases accepted, and that mean something else in an ES module. */
import { isMainThread } from "node:worker_threads";
import { relativePath } from "./paths.ts";

type Exports = { readonly [name: string]: unknown };

/** Each worker thread loads the same files again. */
function warn(importer: string, text: string): void {
  if (isMainThread) process.stderr.write(`warning: ${relativePath(".", importer)}: ${text}\n`);
}

export function warnOfDefault(importer: string, specifier: string): void {
  warn(
    importer,
    `the default import of ${specifier} is its exports.default, as in Vitest. Under tsx, it is the whole module. A named import means the same in both`,
  );
}

export function warnOfUnused(importer: string, specifier: string, error: unknown): void {
  const [reason] = (error instanceof Error ? error.message : String(error)).split("\n");
  warn(
    importer,
    `no value of ${specifier} is used, so it is skipped although it does not load (${reason}). If it only provides types, use "import type"`,
  );
}

/** `starred` has the exports of each `export *` in the file, in their order. */
export function warnOfConflicts(file: string, exports: Exports, starred: readonly Exports[]): void {
  for (const name of new Set(starred.flatMap(Object.keys))) {
    const values = starred.filter((other) => name in other).map((other) => other[name]);
    if (name !== "default" && new Set(values).size > 1 && exports[name] === values[0])
      warn(file, `several of its "export *" have ${name}. It gets the first, and tsx rejects that`);
  }
}
