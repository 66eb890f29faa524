/**
 * Measures 10,000 records of 1 KB a second on 2,000 partitions, in this checkout and in another. Build both first.
 *
 * `npm run bench -- records OTHER_FOLDER keys|no-keys [SECONDS] [--inputs tuned|untuned]`
 *
 * The code was profiled with the load `tuned`. The default, `untuned`, has other brokers, topics and clients.
 *
 * Both sides run at the same time, each in a new process, and this one with the young generation that the
 * command gives a large trial. The time is that of all threads, including the boot and the final checks. The
 * memory is what remains after a full collection at the end, less that at the first acknowledgment.
 */
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { parseArgs, promisify } from "node:util";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { inputs: { type: "string", default: "untuned" } },
});
const [other, load, seconds = "20"] = positionals;
if (other === undefined || (load !== "keys" && load !== "no-keys"))
  throw new RangeError("expected the folder of another checkout, and keys or no-keys");

const keys = (count: number): number => (load === "keys" ? count : 0);
const SHAPES: { readonly [name: string]: string } = {
  tuned: `kafka: "4.4"
cluster: { brokers: 12, controllers: 3, racks: [a, b, c] }
topics: [{ name: orders, partitions: 2000, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10000, keys: ${keys(100_000)}, partitioner: default, padding: 1000 }]
consumers: [{ group: billing, count: 4 }]`,
  untuned: `kafka: "4.1"
cluster: { brokers: 9, controllers: 3 }
topics:
  - { name: clicks, partitions: 1200, config: { min.insync.replicas: 2 } }
  - { name: payments, partitions: 800, config: { min.insync.replicas: 2 } }
producers:
  - { topics: [clicks], rate: 7000, keys: ${keys(50_000)}, partitioner: default, padding: 800, config: { linger.ms: 20 } }
  - { topics: [payments], rate: 3000, keys: ${keys(20_000)}, partitioner: default, padding: 1500 }
consumers:
  - { topics: [clicks], group: analytics, count: 6 }
  - { topics: [payments], group: ledger, count: 2 }`,
};
if (!Object.hasOwn(SHAPES, values.inputs))
  throw new RangeError("--inputs: expected tuned or untuned");
const SCENARIO = `name: records\nduration: ${seconds}s\n${SHAPES[values.inputs]}`;

const PROGRAM = `
await import("./bin/v8-flags.js");
const { parseScenarioFile, resolveScenario, runTrial } = await import("./dist/index.js");
const cpu = () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6;
let collecting = 0;
function retained() {
  collecting -= cpu();
  gc();
  gc();
  collecting += cpu();
  return process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers;
}
let before;
const { status, fingerprint, outcome } = (globalThis.result = runTrial({
  scenario: resolveScenario(parseScenarioFile(${JSON.stringify(SCENARIO)}, "records.yaml"), "1"),
  seed: "1",
  onWorld(trial) {
    globalThis.trial = trial;
    trial.world.observers.on("RecordAcknowledged", () => void (before ??= retained()));
  },
}));
const bytes = Math.round((retained() - before) / outcome.acknowledged);
console.log((cpu() - collecting).toFixed(1), "s,", bytes, "bytes for each record,", status, fingerprint);
`;

async function measure(checkout: string, flags: readonly string[]): Promise<string> {
  const args = [...flags, "--expose-gc", "--input-type=module", "--eval", PROGRAM];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: resolve(checkout) });
  return stdout.trim();
}

const [theirs, ours] = await Promise.all([
  measure(other, []),
  measure(".", ["--max-semi-space-size=64"]),
]);
console.log(`theirs  ${theirs}\nours    ${ours}`);
