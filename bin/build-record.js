// A build records a digest of each of its inputs, and is fresh for as long as they all match.
// Paths are relative to the checkout. An installed package has neither sources nor a record.
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";

// An import would also load Web Crypto.
const { hash } = process.getBuiltinModule("crypto");

/**
 * @typedef {Record<string, string>} Digests
 * @typedef {{ commit: string, scope: "all" | "bundle" }} Target
 * @typedef {object} BuildRecord
 * @property {Target} target
 * @property {number} startedAt
 * @property {Digests} sources
 * @property {string[]} imported The packages, and any files besides the sources, that were bundled.
 * @property {string} dependencies The digest of `imported` and of the installed versions.
 * @property {string[]} outputs
 */

const RECORD = "dist/build-record.json";
const SOURCE_FOLDERS = ["src", "extensions", "entries", "bin", "scripts", "scenarios/stories"];
const CONFIGURATION = /^(package|package-lock|tsconfig.*)\.json$/;
const TESTS = /\.test\.tsx?$|^testing$/;
const PACKAGE = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;

/** @type {(root: string, path: string, ignored?: RegExp) => string[]} */
function filesAt(root, path, ignored) {
  const status = statSync(`${root}/${path}`, { throwIfNoEntry: false });
  if (status === undefined) return [];
  if (!status.isDirectory()) return [path];
  return readdirSync(`${root}/${path}`, { withFileTypes: true }).flatMap((entry) => {
    if (ignored?.test(entry.name)) return [];
    const inner = `${path}/${entry.name}`;
    return entry.isFile() ? inner : filesAt(root, inner, ignored);
  });
}

/** @type {(root: string) => string[]} */
function sourceFiles(root) {
  const configuration = readdirSync(root).filter((name) => CONFIGURATION.test(name));
  return configuration.concat(...SOURCE_FOLDERS.map((folder) => filesAt(root, folder, TESTS)));
}

/** @type {(root: string, file: string) => string} */
function digestOf(root, file) {
  return hash("sha1", readFileSync(`${root}/${file}`), "base64");
}

/** @type {(root: string, files: string[]) => Digests} */
function digestsOf(root, files) {
  return Object.fromEntries(files.toSorted().map((file) => [file, digestOf(root, file)]));
}

/**
 * Bundled packages count with their contents, and the build's tools with their versions.
 *
 * @type {(root: string, imported: string[]) => string}
 */
function digestDependencies(root, imported) {
  const { devDependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const manifests = Object.keys(devDependencies).map((name) => `node_modules/${name}/package.json`);
  const paths = [...imported, ...manifests, "node_modules/.package-lock.json"];
  const files = paths.flatMap((path) => filesAt(root, path));
  return hash("sha1", JSON.stringify(digestsOf(root, files)));
}

/** @type {(root: string) => BuildRecord | null} */
function readRecord(root) {
  try {
    return JSON.parse(readFileSync(join(root, RECORD), "utf8"));
  } catch {
    return null;
  }
}

/**
 * Runs `build`, which returns the files that it bundled. No record exists until it has succeeded.
 *
 * @type {(root: string, target: Target, build: () => Promise<string[]>) => Promise<void>}
 */
export async function recordBuild(root, target, build) {
  rmSync(join(root, RECORD), { force: true });
  // This comes first, so that an edit during the build makes it stale.
  const startedAt = Date.now();
  const sources = digestsOf(root, sourceFiles(root));
  const others = (await build())
    .map((file) => relative(root, resolve(root, file)).replaceAll(sep, "/"))
    .filter((file) => !(file in sources) && existsSync(join(root, file)));
  const imported = [...new Set(others.map((file) => PACKAGE.exec(file)?.[0] ?? file))];
  const dependencies = digestDependencies(root, imported);
  const outputs = filesAt(root, "dist");
  const record = { target, startedAt, sources, imported, dependencies, outputs };
  writeFileSync(join(root, RECORD), JSON.stringify(record));
}

/** @type {(root: string, target: Target) => boolean} */
export function isFresh(root, { commit, scope }) {
  const record = readRecord(root);
  return (
    record !== null &&
    record.target.commit === commit &&
    (record.target.scope === "all" || scope === "bundle") &&
    record.outputs.every((file) => existsSync(join(root, file))) &&
    JSON.stringify(record.sources) === JSON.stringify(digestsOf(root, sourceFiles(root))) &&
    record.dependencies === digestDependencies(root, record.imported)
  );
}

/**
 * Returns a source file that was added, edited or deleted since the build, or null. Every command calls this for its
 * warning, so it reads only the files that are newer than the build, and no packages.
 *
 * @type {(root: string) => string | null}
 */
export function changedSource(root) {
  const record = existsSync(join(root, "src")) ? readRecord(root) : null;
  if (record === null) return null;
  const files = new Set(sourceFiles(root));
  for (const file of files) {
    const digest = record.sources[file];
    const status = statSync(`${root}/${file}`, { throwIfNoEntry: false });
    if (digest === undefined || status === undefined) return file;
    if (status.mtimeMs >= record.startedAt && digestOf(root, file) !== digest) return file;
  }
  return Object.keys(record.sources).find((file) => !files.has(file)) ?? null;
}
