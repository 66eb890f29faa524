// Keeps V8's compiled code for the bundle in the user's cache folder, because compiling would dominate a start.
//
// V8 hardly validates a code cache. It crashes on a damaged one or on one from another build of Node, and it runs the
// old code if the script was edited but has the same length. So a file's name identifies the Node and the script, and
// a checksum follows V8's data. The cache is optional: if it cannot be read or written, V8 compiles as usual.
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, isAbsolute, join } from "node:path";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";

// An import would also load Web Crypto.
const { createHash, randomUUID } = process.getBuiltinModule("crypto");

/** The number of files kept. Each takes up to about 10 MB. */
const KEPT = 20;
const CHECKSUM_BYTES = 4;

/** @type {<T>(action: () => T) => T | undefined} */
function attempt(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** @type {(source: Buffer, purpose: string) => string | undefined} */
function fileFor(source, purpose) {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), ".cache");
  if (!isAbsolute(cache)) return undefined;
  const { size, mtimeMs } = statSync(process.execPath);
  // The tag covers V8's flags and the CPU's features.
  const node = [
    process.versions,
    process.arch,
    process.execPath,
    size,
    mtimeMs,
    cachedDataVersionTag(),
  ];
  // SHA-256 takes twice as long, and the digest only has to detect accidents.
  const digest = createHash("sha1").update(JSON.stringify(node)).update(source).digest("hex");
  return join(cache, "kafka-trial", "code", `${purpose}-${digest}`);
}

/** @type {(file: string, data: Buffer) => Buffer} */
function checksumOf(file, data) {
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(crc32(data, crc32(basename(file))));
  return checksum;
}

/** @type {(file: string) => Buffer | undefined} */
function read(file) {
  // The folder may be shared, and another user's code must not run.
  if (process.geteuid && statSync(file).uid !== process.geteuid()) return undefined;
  const bytes = readFileSync(file);
  const data = bytes.subarray(0, -CHECKSUM_BYTES);
  if (!checksumOf(file, data).equals(bytes.subarray(data.length))) return undefined;
  attempt(() => utimesSync(file, new Date(), new Date()));
  return data;
}

/** @type {(file: string, script: Script) => void} */
function write(file, script) {
  mkdirSync(dirname(file), { recursive: true });
  const data = script.createCachedData();
  const partial = `${file}.partial-${randomUUID()}`;
  try {
    writeFileSync(partial, Buffer.concat([data, checksumOf(file, data)]), { mode: 0o600 });
    renameSync(partial, file);
  } finally {
    rmSync(partial, { force: true });
  }
  evictLeastRecentlyUsed(dirname(file));
}

/** @type {(folder: string) => void} */
function evictLeastRecentlyUsed(folder) {
  const files = readdirSync(folder).map((name) => {
    const path = join(folder, name);
    return { path, usedAt: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 };
  });
  files.sort((a, b) => b.usedAt - a.usedAt);
  for (const { path } of files.slice(KEPT)) rmSync(path, { force: true });
}

/**
 * Compiles an ASCII script. If no cache was usable, `saveCodeCache` stores the functions that have run by the time
 * of its first call. Each `purpose` has its own file, because it runs different functions.
 *
 * A library cannot know whether its user will ever run the model, so it saves a cache when it is imported.
 * `saveWarmCodeCache` replaces that one after the model has run.
 *
 * @type {(source: Buffer, filename: string, purpose: string) =>
 *   { script: Script, saveCodeCache: () => void, saveWarmCodeCache: () => void }}
 */
export function compile(source, filename, purpose) {
  const file = attempt(() => fileFor(source, purpose));
  const warmFile = `${file}-warm`;
  const warmData = file && attempt(() => read(warmFile));
  const cachedData = warmData ?? (file && attempt(() => read(file)));
  const script = new Script(source.toString("latin1"), { filename, cachedData });
  const tag = cachedDataVersionTag();
  const canSave = () => file !== undefined && cachedDataVersionTag() === tag;
  let needsSaving = cachedData === undefined || script.cachedDataRejected;
  let isWarm = warmData !== undefined && !script.cachedDataRejected;
  function saveCodeCache() {
    if (needsSaving && canSave()) attempt(() => write(file, script));
    needsSaving = false;
  }
  function saveWarmCodeCache() {
    if (isWarm || !canSave()) return;
    isWarm = true;
    needsSaving = false;
    attempt(() => {
      write(warmFile, script);
      rmSync(file, { force: true });
    });
  }
  return { script, saveCodeCache, saveWarmCodeCache };
}
