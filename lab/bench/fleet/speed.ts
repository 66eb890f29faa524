/** Measures the overhead of the queue on one machine. */
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { said, startRedis } from "../../../src/campaign/testing/fleet.ts";
import { connect } from "../../../src/campaign/workers/queue.ts";
import { CpuMeter, ended, startTrial } from "./trial.ts";

const ROUNDS = Number(process.env["ROUNDS"] ?? 5);
const SEEDS = Number(process.env["SEEDS"] ?? 200);
const SCENARIO = process.env["SCENARIO"] ?? "leader-crash";
const PROCESSES = 2;

interface Cost {
  readonly cpu: number;
  readonly wall: number;
}

export async function speed(folder: string): Promise<number> {
  const costs: { readonly apart: Cost; readonly fleet: Cost }[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const seeds = ["--seeds", `${round * SEEDS + 1}..${(round + 1) * SEEDS}`];
    const args = ["campaign", SCENARIO, ...seeds];
    const ways = {
      apart: () => apart(join(folder, `apart${round}`), args),
      fleet: () => fleet(join(folder, `fleet${round}`), args),
    };
    // Alternate which one runs first.
    const first = round % 2 === 0 ? "apart" : "fleet";
    const one = await ways[first]();
    const other = await ways[first === "apart" ? "fleet" : "apart"]();
    const cost = first === "apart" ? { apart: one, fleet: other } : { apart: other, fleet: one };
    costs.push(cost);
    report(`round ${round + 1}`, cost);
  }
  const median = (pick: (cost: (typeof costs)[number]) => number) =>
    costs.map(pick).sort((a, b) => a - b)[Math.floor(costs.length / 2)] as number;
  report("median", {
    apart: { cpu: median(({ apart }) => apart.cpu), wall: median(({ apart }) => apart.wall) },
    fleet: { cpu: median(({ fleet }) => fleet.cpu), wall: median(({ fleet }) => fleet.wall) },
  });
  return 0;
}

/** Runs independent processes that each take a share of the seeds. */
async function apart(cwd: string, args: readonly string[]): Promise<Cost> {
  const meter = new CpuMeter(`${cwd}-cpu`);
  const from = performance.now();
  const parts = Array.from({ length: PROCESSES }, (_, i) =>
    startTrial(
      join(cwd, `${i}`),
      [...args, "--shard", `${i + 1}/${PROCESSES}`, "--workers", "1"],
      meter,
    ),
  );
  await Promise.all(parts.map(ended));
  return { cpu: meter.seconds(), wall: (performance.now() - from) / 1000 };
}

async function fleet(cwd: string, args: readonly string[]): Promise<Cost> {
  const meter = new CpuMeter(`${cwd}-cpu`);
  const redis = await startRedis(".");
  const from = performance.now();
  const workers = Array.from({ length: PROCESSES }, () =>
    startTrial(cwd, ["worker", "--queue", redis.url, "--workers", "1"], meter),
  );
  await Promise.all(workers.map((worker) => said(worker, "Ctrl-C ends it")));
  await ended(startTrial(cwd, [...args, "--queue", redis.url], meter));
  const wall = (performance.now() - from) / 1000;
  const ends = workers.map(ended);
  for (const worker of workers) worker.kill("SIGINT");
  await Promise.all(ends);
  const connection = await connect(redis.url);
  const used = await connection.info("cpu");
  connection.disconnect();
  await redis.stop();
  const seconds = [...used.matchAll(/^used_cpu_(?:sys|user):([\d.]+)/gm)].map(([, text]) =>
    Number(text),
  );
  return { cpu: meter.seconds() + seconds.reduce((sum, one) => sum + one, 0), wall };
}

function report(
  name: string,
  { apart, fleet }: { readonly apart: Cost; readonly fleet: Cost },
): void {
  const each = ({ cpu, wall }: Cost) =>
    `${((cpu * 1000) / SEEDS).toFixed(1)} ms of CPU per trial, ${wall.toFixed(0)} s`;
  const share = (a: number, b: number) => `${((100 * a) / b).toFixed(0)} %`;
  const cpu = share(apart.cpu, fleet.cpu);
  const wall = share(apart.wall, fleet.wall);
  process.stdout.write(
    `${name}: independent ${each(apart)}; with the queue ${each(fleet)}; relative speed ${cpu} by CPU time, ${wall} by wall time\n`,
  );
}
