/**
 * Checks the claims about real database servers. Run `npm run bench -- databases [PART...]`. It exits
 * with 1 if a claim is false, and names the servers that it skipped because they are not installed.
 *
 * - `examples`: each bug in examples/postgres is found within 30 seeds, shrinks, replays exactly, and is
 *   gone in the fixed version on the same seed.
 * - `cost`: the CPU time of `trial run` on the outbox example with Postgres and with PGlite, including
 *   child processes. The engines take turns, and the best of three runs counts.
 * - `postgres`, `redis`, `mariadb`, `mongodb` and, only on request, `mysql`: ten seeds with a power loss
 *   give the same fingerprints in five processes, which run at once to load the machine.
 */
import { execFile, spawnSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { temporaryFolder } from "../../../extensions/runtime/temporary-folder.ts";
import {
  isMissing,
  runScenario,
  writersOf,
} from "../../../extensions/services/databases/testing/scenarios.ts";
import type { ServiceKind } from "../../../src/scenario/applications/services-schema.ts";

const SEEDS = Number(process.env["SEEDS"] ?? 10);
const RUNS = Number(process.env["RUNS"] ?? 5);
const COST_ROUNDS = 3;
const TICKS_PER_SECOND = 100;
const BUGS = ["early-event", "skipped-row", "lost-update"];
const APPLICATIONS = resolve("extensions/services/databases/testing");

function report(holds: boolean, text: string): void {
  console.log(`${holds ? "ok  " : "FAIL"} ${text}`);
  if (!holds) process.exitCode = 1;
}

/** Includes the children that have ended, which Node learns of on its event loop. */
async function cpuSeconds(): Promise<number> {
  await sleep(100);
  const fields = readFileSync("/proc/self/stat", "utf8")
    .replace(/^.*\) /, "")
    .split(" ");
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
}

function fingerprints(kind: ServiceKind): string[] {
  const faults = [{ "power-off": `${kind}1`, at: "2s", for: "200ms" }];
  const service = kind === "redis" ? { config: { appendonly: true, appendfsync: "always" } } : {};
  const scenario = { ...writersOf(kind, faults, service), duration: "3500ms" };
  return Array.from({ length: SEEDS }, (_, i) => {
    const { verdict, why, fingerprint } = runScenario(scenario, String(i + 1), APPLICATIONS);
    return `${verdict} ${why ?? fingerprint}`;
  });
}

async function repeats(kind: ServiceKind): Promise<void> {
  const args = [process.argv[1] as string, "--fingerprints", kind];
  const jobs = Array.from({ length: RUNS }, () => promisify(execFile)(process.execPath, args));
  const runs = (await Promise.all(jobs)).map(({ stdout }) => JSON.parse(stdout) as string[]);
  const bySeed = Array.from({ length: SEEDS }, (_, i) => [...new Set(runs.map((run) => run[i]))]);
  const wrong = bySeed.filter((results) => results.length > 1 || !results[0]?.startsWith("held"));
  const count = `${SEEDS - wrong.length} of ${SEEDS}`;
  report(wrong.length === 0, `${kind}: ${count} seeds pass and are identical in ${RUNS} runs`);
  for (const results of wrong) console.log(`     ${results.join(" / ")}`);
}

/** Runs the built command in a folder that receives its failure files, and returns its JSON result. */
function command(cwd: string, args: readonly string[]) {
  const all = [resolve("bin/trial.js"), ...args, "--json"];
  const { stdout } = spawnSync(process.execPath, all, { cwd, encoding: "utf8" });
  return JSON.parse(stdout.trim().split("\n").at(-1) || "{}");
}

async function cost(cwd: string): Promise<void> {
  const best = { real: Number.POSITIVE_INFINITY, embedded: Number.POSITIVE_INFINITY };
  for (let round = 0; round < COST_ROUNDS; round++) {
    for (const engine of ["real", "embedded"] as const) {
      const before = await cpuSeconds();
      const args = ["run", resolve("examples/outbox/fixed.yaml"), "--seed", "9"];
      const { verdict, services } = command(cwd, [...args, "--set", `services.0.engine=${engine}`]);
      if (verdict !== "held" || services[0].engine !== engine)
        throw new Error(`no pass with ${engine}`);
      best[engine] = Math.min(best[engine], (await cpuSeconds()) - before);
    }
  }
  const { real, embedded } = best;
  const figures = `${real.toFixed(2)} s and ${embedded.toFixed(2)} s`;
  report(
    real <= embedded / 2,
    `Postgres takes ${(real / embedded).toFixed(2)} of PGlite's CPU time (${figures})`,
  );
}

function example(bug: string, cwd: string): void {
  const trial = (...args: string[]) => command(cwd, args);
  const scenario = (name: string) => resolve(`examples/postgres/${name}.yaml`);
  for (let seed = 1; seed <= 30; seed++) {
    const found = trial("run", scenario(bug), "--seed", String(seed));
    if (found.verdict !== "violated") continue;
    const { file } = trial("shrink", found.failureFile, "--budget", "10m");
    const { verdict, replay, plan } = trial("replay", file);
    const fixed = trial("run", scenario(`${bug}-fixed`), "--seed", String(seed));
    const shrunk = `${found.plan.faults.length} faults shrink to ${plan?.faults.length}`;
    const replayed = replay?.sameFingerprint ? "replays exactly" : "does not replay";
    const holds = verdict === "violated" && replay.sameFingerprint && fixed.verdict === "held";
    report(
      holds,
      `${bug}: found with seed ${seed}; ${shrunk}; ${replayed}; fixed: ${fixed.verdict}`,
    );
    return;
  }
  report(false, `${bug}: not found in 30 seeds`);
}

async function runPart(part: string): Promise<void> {
  const kind = (part === "examples" || part === "cost" ? "postgres" : part) as ServiceKind;
  if (isMissing(kind)) console.log(`skip ${part}: ${kind} is not installed`);
  else if (part === kind) await repeats(kind);
  else {
    const { path, remove } = temporaryFolder("bench");
    if (part === "cost") await cost(path);
    else for (const bug of BUGS) example(bug, path);
    remove();
  }
}

const args = process.argv.slice(2);
if (args[0] === "--fingerprints") {
  console.log(JSON.stringify(fingerprints(args[1] as ServiceKind)));
} else {
  // The runtime's sources must be next to the bundle, as in the package.
  cpSync("extensions/runtime/native/lockstep", join(import.meta.dirname, "lockstep"), {
    recursive: true,
  });
  const all = ["examples", "cost", "postgres", "redis", "mariadb", "mongodb"];
  for (const part of args.length > 0 ? args : all) await runPart(part);
  console.log(`${(await cpuSeconds()).toFixed(0)} CPU seconds in total`);
}
