/**
 * Does a gate that passed on a release still pass? Run `npm run build`, then
 *
 *     npm run bench -- exit-codes COMMIT... [--count 100] [--seed 1] [--jobs 1]
 *
 * It generates safe clusters, brokers with leftover settings, variants that import a type, correct services and
 * true properties, and runs each on this build and on each of the commits. It lists every exit code that differs,
 * keeps those inputs, and then exits with 1. Each commit is built once, with `npm ci`, in the system's temporary
 * folder, where it keeps its results for later runs.
 */
import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { type Gate, generatedGates } from "./gates.ts";

const { values, positionals: commits } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: "string", default: "100" },
    seed: { type: "string", default: "1" },
    jobs: { type: "string", default: "1" },
  },
});
if (commits.length === 0) throw new Error("expected the commit of a release");

function buildOf(commit: string): string {
  const folder = join(tmpdir(), "kafka-trial-builds", commit);
  if (existsSync(join(folder, "dist"))) return folder;
  mkdirSync(folder, { recursive: true });
  const input = execFileSync("git", ["archive", commit], { maxBuffer: Infinity });
  execFileSync("tar", ["x"], { cwd: folder, input });
  execFileSync("npm", ["ci"], { cwd: folder, stdio: "inherit" });
  return folder;
}

/** Returns a project with the gate's files, in which `build` is installed. */
function projectOf({ files }: Gate, build: string): string {
  const folder = mkdtempSync(join(tmpdir(), "gate-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(build, join(folder, "node_modules/kafka-trial"));
  for (const name of ["fast-check", "kafkajs", "pg", "@electric-sql"])
    symlinkSync(join(build, "node_modules", name), join(folder, "node_modules", name));
  return folder;
}

interface Run {
  readonly code: number | null;
  readonly folder: string;
}

async function run(gate: Gate, build: string): Promise<Run> {
  const cwd = projectOf(gate, build);
  const output = openSync(join(cwd, "output.txt"), "w");
  const child = spawn(process.execPath, gate.words, { cwd, stdio: ["ignore", output, output] });
  const [code] = await once(child, "exit");
  closeSync(output);
  return { code, folder: cwd };
}

/** A release never changes, so it runs each gate only once. */
async function runOnce(gate: Gate, release: string): Promise<Run> {
  const digest = createHash("sha256").update(JSON.stringify(gate)).digest("hex");
  const file = join(release, `gate-${digest}.json`);
  if (existsSync(file)) return JSON.parse(readFileSync(file, "utf8"));
  const result = await run(gate, release);
  if (result.code !== null) writeFileSync(file, JSON.stringify(result));
  return result;
}

const releases = commits.map(buildOf);
const gates = generatedGates(Number(values.count), Number(values.seed));
let [passed, differing] = [0, 0];

async function compare(gate: Gate, i: number): Promise<void> {
  const own = await run(gate, resolve("."));
  const runs = [own];
  for (const release of releases) runs.push(await runOnce(gate, release));
  const codes = runs.map(({ code }) => code);
  if (codes[0] === 0) passed++;
  if (new Set(codes).size === 1) {
    console.log(`${i + 1} ${gate.kind}: every build exits with ${codes[0]}`);
    rmSync(own.folder, { recursive: true });
    return;
  }
  differing++;
  const results = runs.map(
    ({ code, folder }, j) => `${commits[j - 1] ?? "this build"} exits with ${code} (${folder})`,
  );
  console.log(`${i + 1} ${gate.kind} DIFFERS: ${results.join(", ")}`);
}

// The audits come last in the list and take longest, so they start first.
const queue = [...gates.entries()].reverse().values();
const job = async (): Promise<void> => {
  for (const [i, gate] of queue) await compare(gate, i);
};
await Promise.all(Array.from({ length: Number(values.jobs) }, job));
console.log(
  `${gates.length} gates, of which ${passed} pass on this build, and ${differing} have another exit code on a release`,
);
process.exitCode = Number(differing > 0);
