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
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { orElse } from "../../util/or-else.ts";
import { writeOutput } from "./output-file.ts";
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
  if (lstatSync(latest, { throwIfNoEntry: false })?.isDirectory()) clearAway(latest);
  if (link(latest, target, "dir") || link(latest, resolve(folder), "junction")) return;
  mkdirSync(latest);
  const names = readdirSync(folder).filter((name) => !isFolder(join(folder, name)));
  for (const name of names) copyFileSync(join(folder, name), join(latest, name));
  const digests = Object.fromEntries(names.map((name) => [name, digestOf(join(latest, name))]));
  writeOutput(join(latest, ORIGIN), JSON.stringify({ folder: target, digests }));
}

/** Some file systems report success without making a link. */
function link(path: string, target: string, type: "dir" | "junction"): boolean {
  rmSync(path, { force: true });
  orElse(() => symlinkSync(target, path, type), undefined);
  return existsSync(path);
}

/** Removes an untouched copy. Any other folder may have the user's work, and becomes `latest.2` or the like. */
function clearAway(latest: string): void {
  const origin = originOf(latest);
  const names = readdirSync(latest).filter((name) => name !== ORIGIN);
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

/** Returns the path to which a link would have led, unless the user has changed that file in the copy. */
export function followLatest(path: string, cwd: string): string {
  const [, latest, name] = /^((?:.*\/)?latest)\/(.+)$/.exec(path) ?? [];
  if (latest === undefined || name === undefined) return path;
  const origin = originOf(resolve(cwd, latest));
  if (origin === null || isEdited(resolve(cwd, latest), name, origin)) return path;
  const folder = joinPath(dirname(latest), origin.folder);
  return existsSync(resolve(cwd, folder)) ? `${folder}/${name}` : path;
}
