/**
 * `node:fs` for an application. It can read the real machine's files. Writes go to a simulated disk
 * that survives restarts.
 */

import * as fs from "node:fs";
import { isAbsolute, join, resolve } from "node:path";
import type { Paths } from "../paths.ts";
import type { RandomBytes } from "./chance.ts";
import { fileStreamsOf } from "./file-streams.ts";
import { hostFilesOf } from "./host-files.ts";
import type { Surroundings } from "./net.ts";
import type { OwnProcess } from "./process.ts";

type Call = (...args: never[]) => unknown;

/**
 * The files that an application has written, by path, with null for deleted ones. Every folder is
 * assumed to exist.
 */
export type OwnFiles = Map<string, Buffer | null>;

type Machine = Surroundings & {
  readonly files: OwnFiles;
  readonly paths: Paths;
  readonly random: RandomBytes;
  readonly process: Pick<OwnProcess, "stdout" | "stderr" | "cwd">;
};

/** Lower descriptors are reserved. Loggers write directly to 1 and 2. */
const FIRST_DESCRIPTOR = 10;

/** The modification time of each file's content, which survives renames and restarts. */
const writtenAt = new WeakMap<Buffer, number>();

const ofMachine = new WeakMap<object, { readonly fs: object; readonly promises: object }>();

export function filesOf(machine: Machine): { readonly fs: object; readonly promises: object } {
  const known = ofMachine.get(machine) ?? makeFiles(machine);
  ofMachine.set(machine, known);
  return known;
}

function makeFiles(machine: Machine): { readonly fs: object; readonly promises: object } {
  const { realm, files, process: own } = machine;
  const host = hostFilesOf(machine, machine.paths);
  /** The path of each open descriptor. */
  const open = new Map<number, string>();
  const pathOf = (name: unknown) => {
    const path = open.get(name as number) ?? name;
    const text = path instanceof URL ? path.pathname : String(path);
    return isAbsolute(text) ? resolve(text) : resolve(own.cwd(), text);
  };
  const missing = (call: string, path: string) =>
    realm.error(`ENOENT: no such file or directory, ${call} '${path}'`, {
      code: "ENOENT",
      syscall: call,
      path,
    });
  const encodingOf = (options: unknown) =>
    (typeof options === "string" ? options : (options as { encoding?: string } | null)?.encoding) as
      | BufferEncoding
      | null
      | undefined;
  const read = (name: unknown): Buffer => {
    const path = pathOf(name);
    const own = files.get(path);
    if (own === null || (own === undefined && !host.exists(path))) throw missing("open", path);
    return own ?? host.read(path);
  };
  const bytesOf = (data: unknown, options?: unknown) =>
    typeof data === "string"
      ? Buffer.from(data, encodingOf(options) ?? "utf8")
      : Buffer.from(data as Uint8Array);
  const exists = (name: unknown) => {
    const own = files.get(pathOf(name));
    if (own !== undefined) return own !== null;
    return host.exists(pathOf(name)) || isOwnFolder(files, pathOf(name));
  };
  const positions = new Map<number, number>();
  const OwnDate = realm.global["Date"] as DateConstructor;
  const store = (path: string, bytes: Buffer) => {
    writtenAt.set(bytes, OwnDate.now());
    files.set(path, bytes);
  };
  const append = (path: string, bytes: Buffer) => {
    store(path, Buffer.concat([exists(path) ? read(path) : Buffer.alloc(0), bytes]));
  };
  /** Applies the open flags to a file. Lock files rely on `x`. */
  const prepare = (path: string, flags: string) => {
    const isThere = exists(path);
    if (isThere && flags.includes("x")) {
      throw realm.error(`EEXIST: file already exists, open '${path}'`, {
        code: "EEXIST",
        syscall: "open",
        path,
      });
    }
    if (!isThere && flags.includes("r")) throw missing("open", path);
    if (flags.includes("w") || (!isThere && flags.includes("a"))) store(path, Buffer.alloc(0));
  };
  /** With a descriptor, the write continues at the current position. With a path, the flag decides. */
  const writeWhole =
    (usual: string) => (name: unknown, data: unknown, options?: { readonly flag?: unknown }) => {
      const bytes = bytesOf(data, options);
      const flag = typeof options?.flag === "string" ? options.flag : usual;
      if (typeof name === "number") return void sync["write"]?.(name as never, bytes as never);
      const path = pathOf(name);
      prepare(path, flag);
      if (flag.includes("r"))
        store(path, Buffer.concat([bytes, read(path).subarray(bytes.length)]));
      else append(path, bytes);
    };
  const truncate = (name: unknown, length = 0) =>
    store(pathOf(name), read(name).subarray(0, length));
  const sync: { readonly [name: string]: Call } = {
    open(name: unknown, flags: unknown = "r") {
      const path = pathOf(name);
      prepare(path, String(flags));
      const descriptor = FIRST_DESCRIPTOR + open.size;
      open.set(descriptor, path);
      return descriptor;
    },
    /**
     * Takes `(descriptor, text, position, encoding)` or `(descriptor, bytes, offset, length)`, and
     * always appends.
     */
    write(descriptor: number, data: unknown, from?: number, length?: number | BufferEncoding) {
      const whole = bytesOf(data, typeof length === "string" ? length : null);
      const end = typeof length === "number" ? (from ?? 0) + length : whole.length;
      const bytes = typeof data === "string" ? whole : whole.subarray(from ?? 0, end);
      const path = open.get(descriptor);
      if (path !== undefined) append(path, bytes);
      else (descriptor === 2 ? own.stderr : own.stdout).write(bytes);
      return bytes.length;
    },
    close: () => undefined,
    fsync: () => undefined,
    fdatasync: () => undefined,
    readFile(name: unknown, options?: unknown) {
      const encoding = encodingOf(options);
      const bytes = Buffer.from(read(name));
      return encoding == null ? bytes : bytes.toString(encoding);
    },
    writeFile: writeWhole("w"),
    appendFile: writeWhole("a"),
    copyFile: (from: unknown, to: unknown) => {
      store(pathOf(to), Buffer.from(read(from)));
    },
    rename(from: unknown, to: unknown) {
      files.set(pathOf(to), read(from));
      files.set(pathOf(from), null);
    },
    unlink(name: unknown) {
      if (!exists(name)) throw missing("unlink", pathOf(name));
      files.set(pathOf(name), null);
    },
    rm(name: unknown, options?: { readonly force?: boolean }) {
      if (!exists(name) && options?.force !== true) throw missing("rm", pathOf(name));
      const path = pathOf(name);
      for (const own of files.keys()) if (own.startsWith(`${path}/`)) files.set(own, null);
      files.set(path, null);
    },
    mkdir: () => undefined,
    access(name: unknown) {
      if (!exists(name)) throw missing("access", pathOf(name));
    },
    readdir(name: unknown, options?: { readonly withFileTypes?: boolean }) {
      const path = pathOf(name);
      const names = new Set(host.exists(path) ? host.list(path) : []);
      for (const [own, content] of files) {
        if (!own.startsWith(`${path}/`)) continue;
        const first = own.slice(path.length + 1).split("/")[0] as string;
        if (content !== null) names.add(first);
        else if (join(path, first) === own) names.delete(first);
      }
      const sorted = [...names].sort();
      if (options?.withFileTypes !== true) return sorted;
      return sorted.map((entry) => {
        const stats = sync["stat"]?.(join(path, entry) as never) as fs.Stats;
        return {
          name: entry,
          path,
          parentPath: path,
          isFile: () => stats.isFile(),
          isDirectory: () => stats.isDirectory(),
          isSymbolicLink: () => false,
        };
      });
    },
    stat(name: unknown) {
      const path = pathOf(name);
      if (!exists(path)) throw missing("stat", path);
      const own = files.get(path);
      if (own === undefined && host.exists(path)) return host.stat(path);
      const isFile = own !== undefined;
      const is = { isFile: () => isFile, isDirectory: () => !isFile, isSymbolicLink: () => false };
      const mtimeMs = (own && writtenAt.get(own)) ?? 0;
      const time = new OwnDate(mtimeMs);
      return { size: own?.length ?? 0, mode: 33_188, mtimeMs, mtime: time, ctime: time, ...is };
    },
    lstat: (name: unknown) => sync["stat"]?.(name as never),
    fstat: (descriptor: number) => sync["stat"]?.(open.get(descriptor) as never),
    /**
     * Takes `(descriptor, bytes, offset, length, position)`. Without a position, it continues after
     * the last read.
     */
    read(descriptor: number, into: Buffer, offset = 0, length = into.length, position?: number) {
      const from = position ?? positions.get(descriptor) ?? 0;
      const part = read(open.get(descriptor)).subarray(from, from + length);
      positions.set(descriptor, from + part.length);
      return part.copy(into, offset);
    },
    truncate,
    ftruncate: truncate,
    mkdtemp: (prefix: unknown) =>
      `${String(prefix)}${(machine.random.uuid() as string).slice(0, 6)}`,
    rmdir: () => undefined,
    chmod: () => undefined,
    chown: () => undefined,
    utimes: () => undefined,
    realpath: (name: unknown) => pathOf(name),
  };
  const syncs = Object.entries(sync).map(([name, work]) => [`${name}Sync`, work] as const);
  const later = Object.entries(sync).map(([name, work]) => [name, realm.calledBack(work)] as const);
  const call = (name: string, ...args: unknown[]) =>
    new realm.global.Promise((done) => done(sync[name]?.(...(args as never[]))));
  const promises = {
    ...Object.fromEntries(Object.keys(sync).map((name) => [name, call.bind(null, name)])),
    open: (...args: unknown[]) =>
      call("open", ...args).then((fd) => fileHandle(fd as number, call)),
    constants: fs.constants,
  };
  const { constants, Stats, Dirent } = fs;
  const content = {
    read,
    write(name: unknown, bytes: Buffer, isNew: boolean) {
      if (isNew) store(pathOf(name), bytes);
      else append(pathOf(name), bytes);
    },
  };
  const streams = fileStreamsOf({ ...machine, content });
  const watcher = () => ({ close: () => undefined, on: () => undefined, unref: () => undefined });
  const watching = { watch: watcher, watchFile: watcher, unwatchFile: () => undefined };
  const plain = {
    existsSync: exists,
    exists: (name: unknown, done: () => void) => realm.nextTick(done, [exists(name)]),
    constants,
    Stats,
    Dirent,
    promises,
  };
  const whole = { ...plain, ...streams, ...watching };
  return { fs: { ...whole, ...Object.fromEntries([...syncs, ...later]) }, promises };
}

function isOwnFolder(files: OwnFiles, path: string): boolean {
  for (const [own, content] of files)
    if (content !== null && own.startsWith(`${path}/`)) return true;
  return false;
}

/** Calls the promise form of an `fs` function. */
type Promised = (name: string, ...args: unknown[]) => Promise<unknown>;

/** The FileHandle returned by `fs.promises.open`: the `fs` functions bound to one descriptor. */
function fileHandle(fd: number, call: Promised): object {
  const bound =
    (name: string) =>
    (...args: unknown[]) =>
      call(name, fd, ...args);
  const counted =
    (name: string, count: string) =>
    (buffer: unknown, ...args: unknown[]) =>
      call(name, fd, buffer, ...args).then((bytes) => ({ [count]: bytes, buffer }));
  return {
    fd,
    read: counted("read", "bytesRead"),
    write: counted("write", "bytesWritten"),
    readFile: bound("readFile"),
    writeFile: bound("writeFile"),
    appendFile: bound("appendFile"),
    truncate: bound("ftruncate"),
    stat: bound("fstat"),
    sync: bound("fsync"),
    datasync: bound("fdatasync"),
    close: bound("close"),
  };
}
