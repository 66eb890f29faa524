/**
 * `store/latest`, which leads to the folder of the newest failure. It is a symbolic link, or a junction where
 * Windows denies those. A file system without either gets a copy of the folder's files, with a note of their origin.
 */
import {
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { orElse } from "../../util/or-else.ts";
import { writeOutput } from "./output-file.ts";
import { OWN_FILE } from "./output-kinds.ts";
import { isFolder, joinPath, relativePath } from "./paths.ts";
import { textDigest } from "./scenario-digest.ts";

const ORIGIN = "origin.txt";

/** The note in a copy. */
interface Origin {
  /** Relative to the store. */
  readonly folder: string;
  /** By name, the files as they were copied. */
  readonly digests: { readonly [name: string]: string };
}

/** Throws the file system's error if not even a copy can be written. */
export function pointLatest(store: string, folder: string): void {
  const latest = join(store, "latest");
  const target = relativePath(store, resolve(folder));
  // A scenario with this name keeps its folder.
  if (target.startsWith("latest/")) return;
  if (lstatSync(latest, { throwIfNoEntry: false })?.isSymbolicLink() === false) clearAway(latest);
  if (link(latest, target, "dir") || link(latest, resolve(folder), "junction")) return;
  mkdirSync(latest);
  const names = readdirSync(folder).filter((name) => !isFolder(join(folder, name)));
  for (const name of names) copyFileSync(join(folder, name), join(latest, name));
  const digests = Object.fromEntries(names.map((name) => [name, digestOf(join(latest, name))]));
  writeOutput(join(latest, ORIGIN), JSON.stringify({ folder: target, digests }), OWN_FILE);
}

/** Some file systems report success without making a link. */
function link(path: string, target: string, type: "dir" | "junction"): boolean {
  rmSync(path, { force: true });
  orElse(() => symlinkSync(target, path, type), undefined);
  return existsSync(path);
}

/** Removes an untouched copy. Any other folder or file may have the user's work, and becomes `latest.2` or the like. */
function clearAway(latest: string): void {
  const origin = originOf(latest);
  const names = origin === null ? [] : readdirSync(latest).filter((name) => name !== ORIGIN);
  if (origin !== null && !names.some((name) => isEdited(latest, name, origin))) {
    rmSync(latest, { recursive: true });
    return;
  }
  let number = 2;
  while (existsSync(`${latest}.${number}`)) number++;
  renameSync(latest, `${latest}.${number}`);
}

function originOf(latest: string): Origin | null {
  return orElse(() => JSON.parse(readFileSync(join(latest, ORIGIN), "utf8")) as Origin, null);
}

function digestOf(file: string): string {
  return orElse(() => textDigest(readFileSync(file, "utf8")), "");
}

function isEdited(latest: string, name: string, { digests }: Origin): boolean {
  return existsSync(join(latest, name)) && digestOf(join(latest, name)) !== digests[name];
}

export function isCopyOfLatest(folder: string): boolean {
  return /[/\\]latest$/.test(folder) && originOf(folder) !== null;
}

/** Returns the path that outlasts the next failure, unless the user has changed that file in a copy. */
export function followLatest(path: string, cwd: string): string {
  const [, latest, name = ""] = /^((?:.*\/)?latest)(?:\/(.*))?$/.exec(path) ?? [];
  // A bare word is no path.
  if (latest === undefined || path === "latest") return path;
  const target = linkedFolder(resolve(cwd, latest)) ?? copiedFolder(resolve(cwd, latest), name);
  if (target === null) return path;
  const folder = joinPath(dirname(latest), target);
  return existsSync(resolve(cwd, folder)) ? folder + path.slice(latest.length) : path;
}

/** Relative to the store. A link with this name in any other folder is the user's own. */
function linkedFolder(latest: string): string | null {
  const store = dirname(latest);
  if (basename(store) !== "store") return null;
  return orElse(() => relativePath(store, resolve(store, readlinkSync(latest))), null);
}

function copiedFolder(latest: string, name: string): string | null {
  const origin = originOf(latest);
  return origin === null || isEdited(latest, name, origin) ? null : origin.folder;
}
