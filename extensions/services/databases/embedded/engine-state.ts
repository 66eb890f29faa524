/**
 * Snapshots and restores the memory and files of an Emscripten program.
 *
 * The field names are those of Emscripten's file system.
 */
import { SavedBytes } from "./saved-bytes.ts";

interface FileNode {
  readonly mode: number;
  contents: unknown;
  usedBytes: number;
  mtime: unknown;
  ctime: unknown;
  atime: unknown;
  readonly node_ops: unknown;
  readonly rdev: number;
  name_next?: FileNode;
}

interface Stream {
  readonly shared: object;
}

interface FileSystem {
  readonly root: FileNode;
  readonly nameTable: (FileNode | undefined)[];
  readonly streams: (Stream | null | undefined)[];
  isDir(mode: number): boolean;
  isFile(mode: number): boolean;
  lookupPath(path: string): { readonly node: FileNode };
  getDevice(device: number): { readonly stream_ops: { read: unknown } };
}

interface SavedFile {
  readonly contents: unknown;
  /** -1 for a directory. */
  readonly usedBytes: number;
  readonly times: readonly unknown[];
}

export interface EngineState {
  readonly memory: SavedBytes;
  readonly files: ReadonlyMap<FileNode, SavedFile>;
  readonly names: readonly (readonly FileNode[])[];
  readonly streams: readonly (readonly [Stream, object] | null)[];
}

const RANDOM = ["/dev/urandom", "/dev/random"];

export class MemoryFiles {
  readonly module: {
    readonly FS: FileSystem;
    readonly wasmMemory: { readonly buffer: ArrayBuffer };
  };

  constructor(module: MemoryFiles["module"]) {
    this.module = module;
  }

  /** Sets the source for the program's random devices. */
  drawFrom(fill: (bytes: Uint8Array) => void): void {
    const { FS } = this.module;
    const read = (_stream: unknown, into: Uint8Array, offset: number, length: number) => {
      fill(into.subarray(offset, offset + length));
      return length;
    };
    for (const name of RANDOM) FS.getDevice(FS.lookupPath(name).node.rdev).stream_ops.read = read;
  }

  /** The result shares what has not changed with `earlier`. */
  save(earlier?: EngineState): EngineState {
    const { FS, wasmMemory } = this.module;
    const files = new Map<FileNode, SavedFile>();
    const walk = (node: FileNode) => {
      const { contents, usedBytes, mtime, ctime, atime } = node;
      const times = [mtime, ctime, atime];
      if (FS.isDir(node.mode)) {
        // Device and process nodes store their contents elsewhere.
        if (node.node_ops !== FS.root.node_ops && !isTable(contents)) return;
        files.set(node, { contents: { ...(contents as object) }, usedBytes: -1, times });
        for (const child of Object.values(contents as object)) walk(child as FileNode);
      } else if (FS.isFile(node.mode)) {
        files.set(node, {
          contents: saveContents(node, earlier?.files.get(node)),
          usedBytes,
          times,
        });
      }
    };
    walk(FS.root);
    const names = FS.nameTable.map((first) => {
      const chain: FileNode[] = [];
      for (let node = first; node; node = node.name_next) chain.push(node);
      return chain;
    });
    const streams = FS.streams.map((stream) =>
      stream ? ([stream, { ...stream.shared }] as const) : null,
    );
    const memory = new SavedBytes(new Uint8Array(wasmMemory.buffer), earlier?.memory);
    return { memory, files, names, streams };
  }

  restore({ memory, files, names, streams }: EngineState): void {
    const { FS, wasmMemory } = this.module;
    // WebAssembly memory never shrinks, so the copy fits.
    memory.copyTo(new Uint8Array(wasmMemory.buffer));
    for (const [node, { contents, usedBytes, times }] of files) {
      if (usedBytes < 0) node.contents = { ...(contents as object) };
      else {
        node.contents = restoreContents(contents, node.contents);
        node.usedBytes = usedBytes;
      }
      [node.mtime, node.ctime, node.atime] = times;
    }
    for (let i = 0; i < FS.nameTable.length; i++) {
      const chain = names[i] ?? [];
      FS.nameTable[i] = chain[0];
      chain.forEach((node, place) => {
        const next = chain[place + 1];
        if (next === undefined) delete node.name_next;
        else node.name_next = next;
      });
    }
    FS.streams.length = 0;
    streams.forEach((saved, i) => {
      if (saved === null) return;
      Object.assign(saved[0].shared, saved[1]);
      FS.streams[i] = saved[0];
    });
  }
}

function isTable(contents: unknown): boolean {
  return typeof contents === "object" && contents !== null && !ArrayBuffer.isView(contents);
}

function saveContents({ contents, usedBytes }: FileNode, earlier: SavedFile | undefined): unknown {
  if (!ArrayBuffer.isView(contents)) return contents;
  const known = earlier?.contents instanceof SavedBytes ? earlier.contents : undefined;
  return new SavedBytes((contents as Uint8Array).subarray(0, usedBytes), known);
}

/** Reuses the file's present buffer if it has the right size. */
function restoreContents(saved: unknown, present: unknown): unknown {
  if (!(saved instanceof SavedBytes)) return saved;
  const fits = ArrayBuffer.isView(present) && present.byteLength === saved.length;
  const contents = fits ? present : new Uint8Array(saved.length);
  saved.copyTo(contents);
  return contents;
}
