/** Decides whether an output may go to a path. */
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  lstatSync,
  openSync,
  readlinkSync,
  readSync,
  realpathSync,
  statSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { orElse } from "../../util/or-else.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { OutputKind } from "./output-kinds.ts";
import { foldersAbove, isFolder } from "./paths.ts";

/** An output was rejected, or its write failed. */
export class OutputError extends UsageError {
  constructor(shown: string, reason: string) {
    super(`${shown}: cannot be written: ${reason}`);
  }
}

/** Turns the file system's errors into OutputError. */
export function asOutput<Result>(shown: string, action: () => Result): Result {
  try {
    return action();
  } catch (error) {
    const { syscall, message } = error as NodeJS.ErrnoException;
    throw syscall === undefined ? error : new OutputError(shown, message);
  }
}

/** The folders through which a path such as /dev/stdout names a file that is already open. */
const DESCRIPTORS = /^\/(dev|proc\/.+)\/fd$/;
/** A report's mark comes after its script. */
const HEAD_BYTES = 4 * 1024 * 1024;
/** The random suffix of a file from `mktemp` is no ending. */
const ENDING = /\.([a-z]{1,6}|properties)$/i;

/** The file that a path leads to, which need not exist. Null for a device, a pipe or a descriptor. */
export function targetOf(path: string): string | null {
  const existing = statSync(path, { throwIfNoEntry: false });
  if (existing && !existing.isFile() && !existing.isDirectory()) return null;
  if (dirname(path) === path) return path;
  const parent = dirname(path);
  const folder = existsSync(parent) ? realpathSync(parent) : (targetOf(parent) ?? parent);
  if (DESCRIPTORS.test(folder)) return null;
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink();
  return isLink ? targetOf(resolve(folder, readlinkSync(path))) : join(folder, basename(path));
}

/** Is equal for all paths of one file, including its hard links. */
export function identityOf(path: string): string {
  const stats = orElse(() => statSync(path, { bigint: true }), null);
  // Some file systems have no inode numbers.
  return stats?.ino ? `${stats.dev}:${stats.ino}` : (orElse(() => targetOf(path), null) ?? path);
}

/**
 * Throws OutputError unless a file of this kind can be written there. A file that already has `text` loses
 * nothing, whatever its kind.
 */
export function checkPlace(path: string, kind: OutputKind, shown: string, text?: string): void {
  asOutput(shown, () => {
    const existing = statSync(path, { throwIfNoEntry: false });
    if (existing?.isDirectory()) throw new OutputError(shown, "it is a folder");
    if (existing?.isBlockDevice()) throw new OutputError(shown, "it is a disk");
    const target = targetOf(path);
    if (existing === undefined && target !== null) return checkFolder(dirname(target), shown);
    accessSync(path, constants.W_OK);
    if (target === null || isOfKind(target, kind, text)) return;
    throw new OutputError(
      shown,
      `it exists and is not ${kind.name}. Choose another name, or remove the file`,
    );
  });
}

/** Throws OutputError unless files can be created in this folder, which need not exist yet. */
export function checkFolder(path: string, shown: string): void {
  const nearest = [path, ...foldersAbove(path)].find((folder) => existsSync(folder)) ?? path;
  if (!isFolder(nearest)) throw new OutputError(shown, `${nearest} is not a folder`);
  asOutput(shown, () => accessSync(nearest, constants.W_OK));
}

/** True if an output of this kind may replace the existing file. */
export function isOfKind(path: string, { mark, endings }: OutputKind, text?: string): boolean {
  const head = headOf(path);
  if (head === text) return true;
  if (head !== "") return mark?.test(head) === true;
  return !ENDING.test(path) || endings.some((ending) => path.toLowerCase().endsWith(ending));
}

function headOf(path: string): string {
  const head = Buffer.alloc(Math.min(HEAD_BYTES, statSync(path).size));
  const file = openSync(path, "r");
  try {
    return head.toString("utf8", 0, readSync(file, head));
  } finally {
    closeSync(file);
  }
}
