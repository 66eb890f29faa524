/**
 * Compares what properties cost in this checkout and in another release. Build both first.
 *
 * `npm run bench -- counterexamples OTHER_FOLDER [CASE...] [--seed N] [--node PATH]`
 *
 * A case is one of the ten claims in failures.mjs, or `readme` for twenty runs of the property in the README
 * of 1.0.0. The default is all of those. The case `warm` is the third repetition of `readme` in one process.
 * `--node` runs this checkout, but not the other, on another Node.
 *
 * Each case gets a new process on each side, and its time is the CPU time of all threads. An unmeasured
 * start of eight runs first fills each side's code cache.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";

const FAILURES = [
  ...["majority", "acks1", "duplicate", "planted", "session", "reprocessed"],
  ...["unclean", "election", "outage", "transaction"],
];
const CASES = [...FAILURES, "readme", "warm"];
const MEASURE = resolve("lab/bench/counterexamples/measure.mjs");

interface Figures {
  readonly cpu: number;
  /** The CPU time until the first failure. */
  readonly found?: number;
  readonly runs?: number;
  readonly faults?: number;
  readonly events?: number;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seed: { type: "string", default: "1" }, node: { type: "string" } },
});
const [other, ...chosen] = positionals;
if (other === undefined || chosen.some((name) => !CASES.includes(name)))
  throw new RangeError(`expected the folder of another release, and any of ${CASES.join(", ")}`);

const scratch = mkdtempSync(join(tmpdir(), "counterexamples-"));
process.on("exit", () => rmSync(scratch, { recursive: true }));

function measure(name: string, node: string, folder: string): Figures {
  const output = execFileSync(node, [MEASURE, resolve(folder), name, values.seed], {
    cwd: scratch,
    env: { ...process.env, XDG_CACHE_HOME: scratch },
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  });
  return JSON.parse(output);
}

function measureBoth(name: string, folder: string): [Figures, Figures] {
  const theirs = measure(name, process.execPath, folder);
  return [theirs, measure(name, values.node ?? process.execPath, ".")];
}

function format({ cpu, found, runs, faults, events }: Figures): string {
  const finding = runs === undefined ? "" : ` in run ${runs}`;
  const details =
    found === undefined
      ? `${events} events`
      : `found after ${found.toFixed(1)} s${finding}, faults ${faults}`;
  return `${cpu.toFixed(1).padStart(5)} s (${details})`.padEnd(50);
}

function print(name: string, theirs: Figures, ours: Figures): void {
  const ratio = (ours.cpu / theirs.cpu).toFixed(2);
  console.log(`${name.padEnd(12)} ${format(theirs)} ${format(ours)} ${ratio}`);
}

function total(all: readonly Figures[]): Figures {
  const sum = (field: keyof Figures): number =>
    all.reduce((sum, figures) => sum + (figures[field] ?? 0), 0);
  return { cpu: sum("cpu"), found: sum("found"), faults: sum("faults") };
}

console.log(`${"".padEnd(12)} ${other.padEnd(50)} ${"this checkout".padEnd(50)} ratio`);
measureBoth("fill-cache", other);
const failures: [Figures, Figures][] = [];
for (const name of chosen.length > 0 ? chosen : [...FAILURES, "readme"]) {
  const both = measureBoth(name, other);
  print(name, ...both);
  if (FAILURES.includes(name)) failures.push(both);
}
if (failures.length > 1) {
  const theirs = total(failures.map(([figures]) => figures));
  print(`${failures.length} failures`, theirs, total(failures.map(([, figures]) => figures)));
}
