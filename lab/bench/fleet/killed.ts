/** Checks that a fleet whose workers are killed produces the same results as a single process. */
import {
  closeSync,
  copyFileSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
} from "node:fs";
import { join } from "node:path";
import { MortalWorkers, said, startRedis } from "../../../src/campaign/testing/fleet.ts";
import { ended, startTrial } from "./trial.ts";

const TRIALS = Number(process.env["TRIALS"] ?? 10_000);
const KILLS = process.env["KILLS"] ?? "1";
const WORKERS = 4;
const VARIANT = "leader-truncates-to-high-watermark";
const LOOK_MS = 100;

export async function killed(folder: string): Promise<number> {
  const file = join(folder, "short.yaml");
  copyFileSync("lab/bench/fleet/short.yaml", file);
  const args = ["campaign", file, "--seeds", `1..${TRIALS}`, "--variant", VARIANT];
  const alone = join(folder, "alone");
  const fleet = join(folder, "fleet");
  report(`${TRIALS} trials in one process`);
  await ended(startTrial(alone, [...args, "--workers", "1"]));
  report(`${TRIALS} trials on ${WORKERS} workers, which are killed one after another`);
  const redis = await startRedis(folder);
  const workers = new MortalWorkers(
    async () => {
      const child = startTrial(folder, ["worker", "--queue", redis.url, "--workers", "1"]);
      await said(child, "Ctrl-C ends it");
      return child;
    },
    { seed: KILLS, results: [TRIALS / 100, TRIALS / 20] },
  );
  try {
    await workers.begin(WORKERS);
    const campaign = startTrial(fleet, [...args, "--queue", redis.url]);
    const results = new ResultCount(fleet);
    const timer = setInterval(() => workers.observed(results.now()), LOOK_MS);
    await ended(campaign).finally(() => clearInterval(timer));
  } finally {
    await workers.end();
    await redis.stop();
  }
  return compare(resultsOf(alone), resultsOf(fleet), workers.killed);
}

function journalOf(cwd: string): string | null {
  const campaigns = join(cwd, "store", "campaigns");
  const [name] = existsSync(campaigns) ? readdirSync(campaigns) : [];
  return name === undefined ? null : join(campaigns, name);
}

/** Counts the lines of a growing journal. */
class ResultCount {
  readonly #cwd: string;
  readonly #chunk = Buffer.alloc(1 << 20);
  #read = 0;
  #lines = 0;

  constructor(cwd: string) {
    this.#cwd = cwd;
  }

  now(): number {
    const path = journalOf(this.#cwd);
    if (path === null) return 0;
    const file = openSync(path, "r");
    const size = readSync(file, this.#chunk, 0, this.#chunk.length, this.#read);
    closeSync(file);
    this.#read += size;
    for (const byte of this.#chunk.subarray(0, size)) if (byte === 10) this.#lines++;
    return this.#lines;
  }
}

/** Returns each trial's journal entries by seed, without wall-clock fields. */
function resultsOf(cwd: string): ReadonlyMap<string, readonly string[]> {
  const results = new Map<string, string[]>();
  for (const line of readFileSync(journalOf(cwd) ?? "", "utf8").split("\n")) {
    if (!line.startsWith('{"kind":"trial"')) continue;
    const { wallMs: _wall, elapsedMs: _elapsed, ...result } = JSON.parse(line);
    results.set(result.seed, [...(results.get(result.seed) ?? []), JSON.stringify(result)]);
  }
  return results;
}

function compare(
  alone: ReadonlyMap<string, readonly string[]>,
  fleet: ReadonlyMap<string, readonly string[]>,
  kills: number,
): number {
  const seeds = [...alone.keys()];
  const missing = seeds.filter((seed) => !fleet.has(seed));
  const doubled = [...fleet].filter(([, results]) => results.length > 1);
  const other = seeds.filter(
    (seed) => fleet.has(seed) && fleet.get(seed)?.[0] !== alone.get(seed)?.[0],
  );
  const violated = [...alone.values()].filter(([result]) => result?.includes('"failed":true'));
  report(`${kills} workers were killed`);
  report(
    `${alone.size} trials in one process, ${violated.length} of them violated; ${fleet.size} over the queue`,
  );
  report(
    `${missing.length} lost, ${doubled.length} duplicated, ${other.length} with a different result`,
  );
  for (const seed of other.slice(0, 3)) {
    report(`seed ${seed}\n  ${alone.get(seed)?.[0]}\n  ${fleet.get(seed)?.[0]}`);
  }
  const isEqual = missing.length + doubled.length + other.length === 0;
  return isEqual && alone.size === TRIALS && fleet.size === TRIALS ? 0 : 1;
}

function report(line: string): void {
  process.stdout.write(`${line}\n`);
}
