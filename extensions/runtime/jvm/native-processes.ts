/**
 * Removes the overhead around restored JVMs, which are so cheap that Node's way of starting processes,
 * a journaling file system and moves between cores would take a large share of a trial. None of this
 * affects a trial's result.
 */
import { mkdtempSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Pipe } from "../protocol.ts";
import { CLEANUP_SCRIPT, type TemporaryFolder } from "../temporary-folder.ts";
import { nativeProgram } from "./native-programs.ts";
import { NoJava } from "./run-tool.ts";

/** The functions of `native/processes.c`. A child is its process ID, reader and writer. */
interface Addon {
  start(child: Int32Array, text: Buffer): void;
  stop(child: Int32Array): void;
  pin(): void;
  unpin(): void;
}

const SHARED_MEMORY = "/dev/shm";
/** Containers often have only 64 MB there. */
const MIN_FREE_BYTES = 2e9;

let loaded: Addon | null = null;

/** Compiles the addon if necessary. Throws NoJava. */
export function loadAddon(): Addon {
  if (loaded !== null) return loaded;
  const path = nativeProgram("processes");
  const module = { exports: {} };
  try {
    process.dlopen(module, path);
  } catch (error) {
    throw new NoJava(`Node cannot load ${path}: ${(error as Error).message}`);
  }
  loaded = module.exports as Addon;
  return loaded;
}

export interface PipedProcess {
  readonly pid: number | undefined;
  /** Connected to the process's descriptors 3 and 4. */
  readonly pipe: Pipe;
  /** Kills the process. Its files are closed when this returns. */
  kill(): void;
}

/** `command` starts with an absolute path. Its standard output and error go to the file `console`. */
export function startNatively(
  command: readonly string[],
  cwd: string,
  console: string,
): PipedProcess {
  const addon = loadAddon();
  const child = new Int32Array(3);
  addon.start(child, Buffer.from([cwd, console, ...command, ""].join("\0")));
  const [pid, reader = -1, writer = -1] = child;
  return { pid, pipe: new Pipe(reader, writer), kill: () => addon.stop(child) };
}

/**
 * Like `temporaryFolder`, for a trial on restored JVMs. Until the folder is removed, this thread and
 * its JVMs stay on one core. They take turns anyway, and that way they find its caches warm.
 */
export function warmTrialFolder(): TemporaryFolder {
  const addon = loadAddon();
  const path = mkdtempSync(join(scratchFolder(), "trial-kafka-"));
  const script = `exec <&3; ${CLEANUP_SCRIPT}`;
  const guard = startNatively(["/bin/sh", "-c", script, path], "/", "/dev/null");
  addon.pin();
  return {
    path,
    remove() {
      addon.unpin();
      rmSync(path, { recursive: true, force: true });
      guard.kill();
    },
  };
}

/** Prefers memory to a disk, unless the user has chosen a folder. */
function scratchFolder(): string {
  if (process.env["TMPDIR"]) return tmpdir();
  const mounts = readFileSync("/proc/self/mounts", "utf8").split("\n");
  const [, , type, flags = ""] =
    mounts.findLast((one) => one.includes(` ${SHARED_MEMORY} `))?.split(" ") ?? [];
  // Compression libraries unpack native code into the node's folder and load it from there.
  if (type !== "tmpfs" || !flags.startsWith("rw") || flags.includes("noexec")) return tmpdir();
  const { bavail, bsize } = statfsSync(SHARED_MEMORY);
  return bavail * bsize >= MIN_FREE_BYTES ? SHARED_MEMORY : tmpdir();
}
