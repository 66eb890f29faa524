/**
 * `store/latest`, which leads to the folder of the newest failure. It is a symbolic link, or a junction where
 * Windows denies those. A file system without either gets a copy of the folder's files, and its name.
 */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { orElse } from "../../util/or-else.ts";
import { writeOutput } from "./output-file.ts";
import { joinPath, relativePath } from "./paths.ts";

/** The file in a copy that names the original folder, relative to the store. */
const ORIGIN = "origin.txt";

/** Throws the file system's error if not even a copy can be written. */
export function pointLatest(store: string, folder: string): void {
  const latest = join(store, "latest");
  const target = relativePath(store, resolve(folder));
  if (isCopyOfLatest(latest)) rmSync(latest, { recursive: true });
  if (link(latest, target, "dir") || link(latest, resolve(folder), "junction")) return;
  mkdirSync(latest);
  writeOutput(join(latest, ORIGIN), target);
  for (const name of readdirSync(folder)) copyFileSync(join(folder, name), join(latest, name));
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
  const origin = joinPath(dirname(latest), readFileSync(resolve(cwd, latest, ORIGIN), "utf8"));
  return existsSync(resolve(cwd, origin)) ? origin + rest : path;
}
