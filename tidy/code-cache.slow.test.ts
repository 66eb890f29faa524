/** The code cache, with a small script. Each start is a process, because V8 also caches scripts in memory. */
import { execFile, spawnSync } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, test } from "vitest";

const BIN = join(import.meta.dirname, "../bin");
const PROGRAM = `import { compile } from "${BIN}/code-cache.js";
  const { script, saveCodeCache } = compile(Buffer.from(process.argv[1]), "script.js", "test");
  const origin = { undefined: "compiled", false: "cached", true: "rejected" }[script.cachedDataRejected];
  process.stdout.write(script.runInThisContext() + " " + origin);
  saveCodeCache();`;

let home = "";
const folder = () => join(home, ".cache/kafka-trial/code");
const files = () => readdirSync(folder()).map((name) => join(folder(), name));
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "trial-code-cache-"));
});
afterEach(() => rmSync(home, { recursive: true }));

async function start({
  source = "6 * 7",
  flags = [],
  node = process.execPath,
  program = PROGRAM,
} = {}) {
  const args = [...flags, "--input-type=module", "-e", program, source];
  const { stdout, stderr } = await promisify(execFile)(node, args, { env: { HOME: home } });
  return stdout + stderr;
}

test("a second start uses the cache, but an edited script of the same length does not", async () => {
  expect(await start()).toBe("42 compiled");
  expect(await start({ source: "6 + 7" })).toBe("13 compiled");
  expect(await start()).toBe("42 cached");
});

test("a cache that is saved after the model has run replaces the first one, and then stays", async () => {
  await start();
  const warm = PROGRAM.replaceAll("saveCodeCache", "saveWarmCodeCache");
  expect(await start({ program: warm })).toBe("42 cached");
  const [file] = files();
  const { ino } = statSync(file);
  expect(file).toMatch(/-warm$/);
  for (const program of [PROGRAM, warm]) expect(await start({ program })).toBe("42 cached");
  expect(files().map((path) => statSync(path).ino)).toEqual([ino]);
});

test("other flags and another binary of the same version get their own caches", async () => {
  await start();
  const node = join(home, "node");
  copyFileSync(process.execPath, node);
  const setLate =
    'data:text/javascript,import v8 from "node:v8"; v8.setFlagsFromString("--no-opt")';
  for (const options of [{ flags: ["--no-lazy"] }, { flags: ["--import", setLate] }, { node }]) {
    expect(await start(options)).toBe("42 compiled");
    expect(await start(options)).toBe("42 cached");
  }
});

test.each([
  ["empty", (bytes) => bytes.subarray(0, 0)],
  ["truncated", (bytes) => bytes.subarray(0, -20)],
  ["corrupt", (bytes) => bytes.fill(255, 60, 70)],
])("a file that is %s never reaches V8, and is replaced", async (_, damage) => {
  await start();
  const [file] = files();
  writeFileSync(file, damage(readFileSync(file)));
  expect(await start()).toBe("42 compiled");
  expect(await start()).toBe("42 cached");
});

test("concurrent starts leave one valid file", async () => {
  const outputs = await Promise.all(Array.from({ length: 6 }, () => start()));
  for (const output of outputs) expect(output).toMatch(/^42 (compiled|cached)$/);
  expect(files()).toHaveLength(1);
  expect(await start()).toBe("42 cached");
});

test("old files are evicted, including those of killed processes", async () => {
  mkdirSync(folder(), { recursive: true });
  for (let i = 0; i < 30; i++) writeFileSync(join(folder(), `old.partial-${i}`), "");
  for (const file of files()) utimesSync(file, 1, 1);
  await start();
  expect(files()).toHaveLength(20);
  expect(await start()).toBe("42 cached");
});

test.each(["--help", "no-such-scenario"])("trial run %s records no cache", (argument) => {
  const args = [join(BIN, "trial.js"), "run", argument];
  const { status } = spawnSync(process.execPath, args, { env: { HOME: home } });
  expect(status).toBe(argument === "--help" ? 0 : 64);
  expect(files).toThrow("ENOENT");
});

test("a cache folder that cannot be created is ignored", async () => {
  writeFileSync(join(home, ".cache"), "");
  expect(await start()).toBe("42 compiled");
});
