/**
 * Compares a served cluster with real Kafka on time to first message and records per second.
 *
 * Both have three brokers on loopback and get the same load: 100-byte records to three partitions
 * with acks=all, in batches of 1 and 100, followed by a full read. They alternate, so that other
 * load on the machine affects both. On a busy machine, compare records per broker CPU second, which
 * includes JIT and GC time. Run `npm run bench -- serve`. Requires `npm run build`. Real Kafka also
 * needs a JDK and Maven, and is skipped without them.
 *
 * JVM warm-up can take minutes on a busy machine, so real Kafka's throughput is meaningful only
 * with a large SECONDS. ROUNDS sets the number of turns.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { classPathOf, fetchKafka } from "../../../extensions/real-kafka/install/kafka-jars.ts";
import { Keeper } from "../../../extensions/real-kafka/install/keeper.ts";
import { checkTools } from "../../../extensions/real-kafka/install/required-tools.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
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
      child.once("close", () => failed(new Error(`trial serve exited: ${said}`)));
    });
  },
};

async function realKafka(): Promise<Contender | null> {
  const keeper = new Keeper(null);
  try {
    checkTools();
    const classPath = classPathOf(await fetchKafka(KAFKA, console.error, keeper));
    const start: Contender["start"] = (folder, own) => startKafka(classPath, folder, own);
    return { name: `Kafka ${KAFKA}`, start };
  } catch (error) {
    if (!(error instanceof CannotRunKafka)) throw error;
    console.error(error.message);
    return null;
  } finally {
    await keeper.close();
  }
}

/** User plus system time of the processes so far. Linux reports it in hundredths of a second. */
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
/** One value per round, keyed by metric and then by contender. */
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
        // Warm-up run.
        await measure(servers, `warm-${batchRecords}`, load);
        const before = cpuSeconds(processes);
        const { written, read, records } = await measure(servers, `load-${batchRecords}`, load);
        const spent = cpuSeconds(processes) - before;
        note(`records/s written, ${batchRecords} per batch`, written);
        note(`records/s read, ${batchRecords} per batch`, read);
        note(`records/CPU s, ${batchRecords} per batch`, records / spent);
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
