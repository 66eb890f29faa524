/**
 * Snapshots and restores the memory and files of an Emscripten program.
 *
 * The field names are those of Emscripten's file system.
 */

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
  readonly node: FileNode;
  readonly contents: unknown;
  /** -1 for a directory. */
  readonly usedBytes: number;
  readonly times: readonly unknown[];
}

export interface EngineState {
  readonly memory: Uint8Array;
  readonly files: readonly SavedFile[];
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

  save(): EngineState {
    const { FS, wasmMemory } = this.module;
    const files: SavedFile[] = [];
    const walk = (node: FileNode) => {
      const { contents, usedBytes, mtime, ctime, atime } = node;
      const times = [mtime, ctime, atime];
      if (FS.isDir(node.mode)) {
        // Device and process nodes store their contents elsewhere.
        if (node.node_ops !== FS.root.node_ops && !isTable(contents)) return;
        files.push({ node, contents: { ...(contents as object) }, usedBytes: -1, times });
        for (const child of Object.values(contents as object)) walk(child as FileNode);
      } else if (FS.isFile(node.mode)) {
        files.push({ node, contents: copyOf(contents, usedBytes), usedBytes, times });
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
    return { memory: new Uint8Array(wasmMemory.buffer).slice(), files, names, streams };
  }

  restore({ memory, files, names, streams }: EngineState): void {
    const { FS, wasmMemory } = this.module;
    const present = new Uint8Array(wasmMemory.buffer);
    present.set(memory);
    // WebAssembly memory never shrinks, so zero the excess.
    if (present.length > memory.length) present.fill(0, memory.length);
    for (const { node, contents, usedBytes, times } of files) {
      if (usedBytes < 0) node.contents = { ...(contents as object) };
      else {
        node.contents = copyOf(contents, usedBytes);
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

function copyOf(contents: unknown, length: number): unknown {
  return ArrayBuffer.isView(contents) ? (contents as Uint8Array).slice(0, length) : contents;
}
