/** `npm run soak`: runs the swarm and the large samples of the tests on fresh seeds. See CONTRIBUTING.md. */

import { randomInt } from "node:crypto";
import { setMaxListeners } from "node:events";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { MILLISECOND, parseDuration } from "../../src/sim/time.ts";
import { jobsOf, SWARM, sampledFiles } from "./jobs.ts";
import { soak } from "./soak.ts";
import { Triage } from "./triage.ts";

const ROOT = join(import.meta.dirname, "../..");
const USAGE = "usage: npm run soak -- [--budget 10m] [--seed N] [--workers N] [PART-OF-A-NAME]...";
/** fast-check's seeds have 32 bits, and later jobs count up from the first seed. */
const MAX_FIRST_SEED = 1_000_000_000;
const JOB_LIMIT_MS = 60 * 60 * 1000;
/** The longest delay of `setTimeout`, which is about 24 days. */
const MAX_BUDGET_MS = 2 ** 31 - 1;

interface Request {
  readonly budget: string;
  readonly budgetMs: number;
  readonly firstSeed: number;
  readonly workers: number;
  readonly names: readonly string[];
}

function integerOf(flag: string, text: string, max: number): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
  throw new Error(`${flag} takes an integer from 1 to ${max}, not "${text}"`);
}

function readRequest(): Request {
  const { values, positionals } = parseArgs({
    options: {
      budget: { type: "string", default: "10m" },
      seed: { type: "string", default: String(randomInt(1, MAX_FIRST_SEED)) },
      workers: { type: "string", default: String(availableParallelism()) },
    },
    allowPositionals: true,
  });
  const budgetMs = (parseDuration(values.budget) ?? 0) / MILLISECOND;
  if (budgetMs <= 0 || budgetMs > MAX_BUDGET_MS)
    throw new Error(`--budget takes a duration such as 90s, 10m or 4h, not "${values.budget}"`);
  const all = [SWARM, ...sampledFiles(ROOT)];
  const unknown = positionals.find((part) => !all.some((name) => name.includes(part)));
  if (unknown !== undefined) throw new Error(`no job has "${unknown}" in its name`);
  return {
    budget: values.budget,
    budgetMs,
    firstSeed: integerOf("--seed", values.seed, MAX_FIRST_SEED),
    workers: integerOf("--workers", values.workers, 1024),
    names: all.filter(
      (name) => positionals.length === 0 || positionals.some((part) => name.includes(part)),
    ),
  };
}

async function main({ budget, budgetMs, firstSeed, workers, names }: Request): Promise<number> {
  console.log(`Soaking for ${budget}. The first seed is ${firstSeed}.`);
  const stop = new AbortController();
  setMaxListeners(workers, stop.signal);
  setTimeout(() => stop.abort(), budgetMs).unref();
  let isInterrupted = false;
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) {
    process.on(signal, () => {
      isInterrupted = true;
      stop.abort();
    });
  }
  const triage = new Triage();
  const { passed, failed, unfinished } = await soak({
    root: ROOT,
    folder: join(ROOT, "soak"),
    jobs: jobsOf(ROOT, names, firstSeed),
    triage,
    workers,
    jobLimitMs: JOB_LIMIT_MS,
    stop: stop.signal,
    print: console.log,
  });
  for (const line of triage.lines) console.log(line);
  console.log(
    `${passed} passed, ${failed} failed, ${unfinished} unfinished. First seed: ${firstSeed}`,
  );
  if (failed > 0 || triage.reasons.length > 0) return 1;
  if (isInterrupted) return 130;
  if (passed === 0) console.log("No job finished, so nothing was checked. Raise --budget.");
  return passed === 0 ? 2 : 0;
}

let request: Request;
try {
  request = readRequest();
} catch (error) {
  console.error(`${(error as Error).message}\n${USAGE}`);
  process.exit(64);
}
process.exitCode = await main(request);
