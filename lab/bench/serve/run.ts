/**
 * A served cluster beside a real Kafka: time from the command to the first message, records per second.
 *
 * Both have three brokers on loopback and get the same load from this process: records of 100 bytes to
 * three partitions with acks=all, in batches of 1 and of 100, and then everything read back. They take turns,
 * so that what else the machine does meets both; where it does much, compare records per CPU second of the
 * brokers, compilers and collectors included. `npm run bench -- serve`; needs `npm run build`, and
 * for the real Kafka a JDK and Maven; without them the served cluster is measured alone.
 *
 * Brokers in Java compile themselves while they begin to work, which on a busy machine takes minutes: their
 * records per second mean something with a long SECONDS only. ROUNDS: how often each has its turn.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CannotCompare, checkTools, install } from "../../../src/real-kafka/java-helpers.ts";
import { Keeper } from "../../../src/real-kafka/keeper.ts";
import { type Started, startKafka } from "./kafka.ts";
import { firstMessage, measure } from "./load.ts";

const KAFKA = "3.9.2";
const ROUNDS = Number(process.env["ROUNDS"] ?? 3);
const SECONDS = Number(process.env["SECONDS"] ?? 5);
const BATCHES = [1, 100];

interface Contender {
  readonly name: string;
  start(folder: string, keeper: Keeper): Promise<Started>;
}

const served: Contender = {
  name: "trial serve",
  start(folder, keeper) {
    const trial = join(process.cwd(), "bin", "trial.js");
    const args = [trial, "serve", "--port", "0", "--control-port", "0", "--seed", "1"];
    const child = spawn(process.execPath, args, { cwd: folder, detached: true });
    keeper.keep(child);
    let said = "";
    return new Promise((ready, failed) => {
      const hear = (text: Buffer) => {
        said += text;
        const servers = /bootstrap\s+(\S+)\n/.exec(said)?.[1];
        if (servers !== undefined) ready({ servers, processes: [child.pid] });
      };
      child.stdout.on("data", hear);
      child.stderr.on("data", hear);
      child.once("close", () => failed(new Error(`trial serve has ended: ${said}`)));
    });
  },
};

async function realKafka(): Promise<Contender | null> {
  const keeper = new Keeper(null);
  try {
    checkTools();
    const helpers = join(process.cwd(), "src", "compare", "java");
    const installation = await install(
      { release: KAFKA, mode: "zookeeper" },
      helpers,
      keeper,
      console.error,
    );
    const start: Contender["start"] = (folder, own) => startKafka(installation, folder, own);
    return { name: `Kafka ${KAFKA}`, start };
  } catch (error) {
    if (!(error instanceof CannotCompare)) throw error;
    console.error(error.message);
    return null;
  } finally {
    await keeper.close();
  }
}

/** User and system time of processes so far; Linux counts it in hundredths. */
function cpuSeconds(processes: Started["processes"]): number {
  return processes.reduce((sum: number, id) => {
    const fields = readFileSync(`/proc/${id}/stat`, "utf8")
      .replace(/^.*\) /, "")
      .split(" ");
    return sum + (Number(fields[11]) + Number(fields[12])) / 100;
  }, 0);
}

const real = await realKafka();
const contenders = real === null ? [served] : [served, real];
/** By what was measured, then by contender: a figure for each round. */
const figures = new Map<string, Map<Contender, number[]>>();
for (let round = 0; round < ROUNDS; round++) {
  for (const one of contenders) {
    const folder = mkdtempSync(join(tmpdir(), "trial-serve-bench-"));
    const keeper = new Keeper(folder);
    const note = (what: string, figure: number) => {
      const row = figures.get(what) ?? new Map<Contender, number[]>();
      figures.set(what, row.set(one, [...(row.get(one) ?? []), figure]));
    };
    try {
      const from = performance.now();
      const { servers, processes } = await one.start(folder, keeper);
      await firstMessage(servers);
      note("ms to the first message", performance.now() - from);
      for (const batchRecords of BATCHES) {
        const load = { seconds: SECONDS, valueBytes: 100, batchRecords };
        // Once to warm up.
        await measure(servers, `warm-${batchRecords}`, load);
        const before = cpuSeconds(processes);
        const { written, read, records } = await measure(servers, `load-${batchRecords}`, load);
        const spent = cpuSeconds(processes) - before;
        note(`records/s written, ${batchRecords} a batch`, written);
        note(`records/s read, ${batchRecords} a batch`, read);
        note(`records/CPU s, ${batchRecords} a batch`, records / spent);
      }
    } finally {
      await keeper.close();
    }
  }
}

const median = (all: readonly number[] = []) =>
  [...all].sort((a, b) => a - b)[Math.floor(all.length / 2)] ?? Number.NaN;
const columns = [...contenders.map(({ name }) => name), ...(real === null ? [] : ["ratio"])];
console.log(["".padEnd(32), ...columns.map((name) => name.padStart(12))].join(" "));
for (const [what, row] of figures) {
  const medians = contenders.map((one) => median(row.get(one)));
  const [ours = 0, theirs] = medians;
  const ratio = theirs === undefined ? [] : [(ours / theirs).toFixed(2)];
  const cells = [...medians.map((one) => one.toFixed(0)), ...ratio];
  console.log([what.padEnd(32), ...cells.map((cell) => cell.padStart(12))].join(" "));
}
