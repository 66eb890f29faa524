/** Writes every file that users keep. A failed write leaves the previous contents. */
import { randomUUID } from "node:crypto";
import {
  accessSync,
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { orElse } from "../../util/or-else.ts";
import type { OutputKind } from "./output-kinds.ts";
import { asOutput, checkPlace, targetOf } from "./output-place.ts";

/**
 * Writes a text, or its parts if it may exceed the maximum string length. It replaces only a file of the same
 * kind, and creates missing folders. Symbolic links are followed, and devices and pipes are written directly.
 * Throws OutputError, which names the file as `shown`.
 */
export function writeOutput(
  path: string,
  text: string | Iterable<string>,
  kind: OutputKind,
  shown = path,
): void {
  const isWhole = typeof text === "string";
  checkPlace(path, kind, shown, isWhole ? text : undefined);
  asOutput(shown, () => put(path, isWhole ? [text] : text));
}

/** Adds lines to one of the store's logs, such as a journal. Throws OutputError. */
export function appendOutput(path: string, lines: string): void {
  asOutput(path, () => withFile(path, "a", (file) => writeParts(file, [lines])));
}

/** Removes a file that the command has written itself, if it exists. Throws OutputError. */
export function removeOutput(path: string): void {
  asOutput(path, () => rmSync(path, { force: true }));
}

function put(path: string, parts: Iterable<string>): void {
  const existing = statSync(path, { throwIfNoEntry: false });
  const target = targetOf(path);
  if (target === null) {
    withFile(path, "a", (file) => writeParts(file, parts));
  } else if (existing === undefined || isReplaceable(target, existing)) {
    mkdirSync(dirname(target), { recursive: true });
    replace(target, parts, existing);
  } else {
    overwrite(target, Buffer.concat(Array.from(parts, (part) => Buffer.from(part))));
  }
}

/** Renaming needs a writable folder. It also splits hard links, and ignores owners and permissions. */
function isReplaceable(path: string, { nlink, uid }: Stats): boolean {
  const isWritable = (place: string): boolean =>
    orElse(() => accessSync(place, constants.W_OK) ?? true, false);
  return (
    nlink === 1 && uid === (process.geteuid?.() ?? uid) && [path, dirname(path)].every(isWritable)
  );
}

function replace(path: string, parts: Iterable<string>, existing: Stats | undefined): void {
  const partial = join(dirname(path), `.${randomUUID()}.partial`);
  try {
    withFile(partial, "wx", (file) => {
      // Some file systems have no permissions.
      if (existing) orElse(() => fchmodSync(file, existing.mode & 0o777), undefined);
      writeParts(file, parts);
    });
    renameSync(partial, path);
  } catch (error) {
    const failure = error as NodeJS.ErrnoException;
    failure.message = failure.message.replace(partial, path);
    if (!isInUse(failure)) throw failure;
    overwrite(path, readFileSync(partial));
  } finally {
    rmSync(partial, { force: true });
  }
}

/** A file cannot be replaced while it is mounted into a container, or open in another program on Windows. */
function isInUse({ syscall, code }: NodeJS.ErrnoException): boolean {
  return syscall === "rename" && ["EBUSY", "EPERM", "EACCES"].includes(code ?? "");
}

/** Writes the part that needs new space first, so that a full disk shows before any old byte changes. */
function overwrite(path: string, bytes: Buffer): void {
  withFile(path, "r+", (file) => {
    const { size } = fstatSync(file);
    const write = (from: number, to: number): void => {
      for (let at = from; at < to; ) at += writeSync(file, bytes, at, to - at, at);
    };
    try {
      write(size, bytes.length);
    } catch (error) {
      ftruncateSync(file, size);
      throw error;
    }
    write(0, Math.min(size, bytes.length));
    ftruncateSync(file, bytes.length);
  });
}

function writeParts(file: number, parts: Iterable<string>): void {
  for (const part of parts) writeFileSync(file, part);
}

function withFile(path: string, flags: string, use: (file: number) => void): void {
  const file = openSync(path, flags);
  try {
    use(file);
  } finally {
    closeSync(file);
  }
}
