/**
 * `store/latest`, which leads to the folder of the newest failure. It is a symbolic link, or a junction where
 * Windows denies those. A file system without either gets a copy of the folder's files, and its name.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { orElse } from "../../util/or-else.ts";
import { writeOutput } from "./output-file.ts";
import { isFolder, joinPath, relativePath } from "./paths.ts";

/** The file in a copy that names the original folder, relative to the store. */
const ORIGIN = "origin.txt";

/** Throws the file system's error if not even a copy can be written. */
export function pointLatest(store: string, folder: string): void {
  const latest = join(store, "latest");
  const target = relativePath(store, resolve(folder));
  if (isCopyOfLatest(latest)) {
    saveEdits(latest);
    rmSync(latest, { recursive: true });
  }
  if (link(latest, target, "dir") || link(latest, resolve(folder), "junction")) return;
  mkdirSync(latest);
  writeOutput(join(latest, ORIGIN), target);
  copyNewer(folder, latest);
}

/** Copies what the user has changed in the copy to the original. Returns false if that is gone. */
function saveEdits(latest: string): boolean {
  const original = resolve(latest, "..", originOf(latest));
  if (!existsSync(original)) return false;
  copyNewer(latest, original);
  return true;
}

function copyNewer(from: string, to: string): void {
  // A copy's time is rounded, so a difference in time alone proves no edit.
  const isNewer = (source: string, target: string): boolean =>
    !existsSync(target) ||
    (statSync(source).mtimeMs > statSync(target).mtimeMs &&
      !readFileSync(source).equals(readFileSync(target)));
  const filter = (source: string, target: string): boolean =>
    isFolder(source) || (basename(source) !== ORIGIN && isNewer(source, target));
  cpSync(from, to, { recursive: true, preserveTimestamps: true, filter });
}

function originOf(latest: string): string {
  return readFileSync(join(latest, ORIGIN), "utf8");
}

/** Some file systems report success without making a link. */
function link(path: string, target: string, type: "dir" | "junction"): boolean {
  rmSync(path, { force: true });
  orElse(() => symlinkSync(target, path, type), undefined);
  return existsSync(path);
}

export function isCopyOfLatest(folder: string): boolean {
  return /[/\\]latest$/.test(folder) && existsSync(join(folder, ORIGIN));
}

/** Returns the path to which a link would have led, so that commands read and write beside the original. */
export function followLatest(path: string, cwd: string): string {
  const [, latest, rest = ""] = /^((?:.*\/)?latest)(\/.*)?$/.exec(path) ?? [];
  if (latest === undefined || !isCopyOfLatest(resolve(cwd, latest))) return path;
  const copy = resolve(cwd, latest);
  return saveEdits(copy) ? joinPath(dirname(latest), originOf(copy)) + rest : path;
}
