/** `npm run soak`: runs the swarm and the large samples of the tests on fresh seeds. See CONTRIBUTING.md. */

import { randomInt } from "node:crypto";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { MILLISECOND, parseDuration } from "../../src/sim/time.ts";
import { jobsOf, jobsOnce, SWARM, sampledFiles } from "./jobs.ts";
import { soakOnce } from "./once.ts";
import { type Soak, soak } from "./soak.ts";
import { Triage } from "./triage.ts";

const ROOT = join(import.meta.dirname, "../..");
const USAGE =
  "usage: npm run soak -- [--once] [--budget 10m] [--seed N] [--workers N] [PART-OF-A-NAME]...";
/** fast-check's seeds have 32 bits, and later jobs count up from the first seed. */
const MAX_FIRST_SEED = 1_000_000_000;
const JOB_LIMIT_MS = 60 * 60 * 1000;
/** The longest delay of `setTimeout`, which is about 24 days. */
const MAX_BUDGET_MS = 2 ** 31 - 1;
const INTERRUPT = Symbol("interrupt");

interface Request {
  readonly isOnce: boolean;
  readonly budget: string;
  readonly budgetMs: number;
  readonly chosenSeed: number | undefined;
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
      once: { type: "boolean", default: false },
      budget: { type: "string" },
      seed: { type: "string" },
      workers: { type: "string", default: String(availableParallelism()) },
    },
    allowPositionals: true,
  });
  const { once: isOnce, budget = "10m", seed } = values;
  const isUnlimited = isOnce && values.budget === undefined;
  const budgetMs = isUnlimited ? MAX_BUDGET_MS : (parseDuration(budget) ?? 0) / MILLISECOND;
  if (budgetMs <= 0 || budgetMs > MAX_BUDGET_MS)
    throw new Error(`--budget takes a duration such as 90s, 10m or 4h, not "${budget}"`);
  const all = [...(isOnce ? [] : [SWARM]), ...sampledFiles(ROOT)];
  const unknown = positionals.find((part) => !all.some((name) => name.includes(part)));
  if (unknown !== undefined) throw new Error(`no job has "${unknown}" in its name`);
  return {
    isOnce,
    budget,
    budgetMs,
    chosenSeed: seed === undefined ? undefined : integerOf("--seed", seed, MAX_FIRST_SEED),
    workers: integerOf("--workers", values.workers, 1024),
    names: all.filter(
      (name) => positionals.length === 0 || positionals.some((part) => name.includes(part)),
    ),
  };
}

type Setup = Omit<Soak, "jobs">;

async function runForBudget(setup: Setup, request: Request, freshSeed: number): Promise<number> {
  const { budget, chosenSeed: firstSeed = freshSeed, names } = request;
  console.log(`Soaking for ${budget}. The first seed is ${firstSeed}.`);
  const { triage } = setup;
  const jobs = jobsOf(ROOT, names, firstSeed);
  const { passed, failed, unfinished } = await soak({ ...setup, jobs });
  for (const line of triage.lines) console.log(line);
  console.log(
    `${passed} passed, ${failed} failed, ${unfinished} unfinished. First seed: ${firstSeed}`,
  );
  if (failed > 0 || triage.reasons.length > 0) return 1;
  if (setup.stop.reason === INTERRUPT) return 130;
  if (passed === 0) console.log("No job finished, so nothing was checked. Raise --budget.");
  return passed === 0 ? 2 : 0;
}

async function runOnce(setup: Setup, request: Request, freshSeed: number): Promise<number> {
  const { passed, failed, unfinished } = await soakOnce({
    ...setup,
    // A file has the same seeds whichever others are chosen.
    jobsFrom: (firstSeed) =>
      jobsOnce(ROOT, sampledFiles(ROOT), firstSeed).filter(({ name }) =>
        request.names.includes(name),
      ),
    chosenSeed: request.chosenSeed,
    freshSeed,
  });
  const rest = unfinished === 0 ? "" : `, ${unfinished} unfinished. Repeat the command to go on`;
  console.log(`${passed} passed, ${failed} failed${rest}`);
  if (failed > 0) return 1;
  if (unfinished === 0) return 0;
  return setup.stop.reason === INTERRUPT ? 130 : 2;
}

function main(request: Request): Promise<number> {
  const stop = new AbortController();
  setTimeout(() => stop.abort(), request.budgetMs).unref();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.on(signal, () => stop.abort(INTERRUPT));
  const setup = {
    root: ROOT,
    folder: join(ROOT, "soak"),
    triage: new Triage(),
    workers: request.workers,
    jobLimitMs: JOB_LIMIT_MS,
    stop: stop.signal,
    print: console.log,
  };
  return (request.isOnce ? runOnce : runForBudget)(setup, request, randomInt(1, MAX_FIRST_SEED));
}

let request: Request;
try {
  request = readRequest();
} catch (error) {
  console.error(`${(error as Error).message}\n${USAGE}`);
  process.exit(64);
}
process.exitCode = await main(request);
