/**
 * Compares the CPU time of the built `trial audit` with that of another build, on the same snapshots. Run
 * `npm run bench -- audit-cost --base FOLDER`, where the folder has a build of release 8caa64f1.
 *
 * - `--only first` measures the first answer for 5,000 topics. It may cost twice as much as that release's
 *   `--dry-run`, which only reads them, and twice as much as this build's readers alone.
 * - `--only full` measures an audit of six topics with one seed, which may cost half as much.
 * - `--only same` compares full audits with a build of 1.0.0, and allows no more than its cost. It audits those six
 *   topics and `--count` generated unsound clusters (default 3, from `--seed`), each with `--seeds` (default 1).
 *   They print the default screen, unless you pass `--verbose`, with which this build also tries its optional timeouts.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { requireRunnable } from "../../../extensions/audit/audit.ts";
import { INCIDENTS } from "../../../extensions/audit/incidents.ts";
import { assemble } from "../../../extensions/audit/reading/assemble.ts";
import { systemReport } from "../../../extensions/audit/screens/audit-system.ts";
import { memoryDisk } from "../../../extensions/audit/testing/memory-disk.ts";
import { snapshotOf, topicOf } from "../../../extensions/audit/testing/snapshots.ts";
import { filesOf } from "../../../extensions/audit/testing/writers.ts";
import { temporaryFolder } from "../../../extensions/runtime/temporary-folder.ts";
import { readFiles } from "../../../extensions/settings-files/system/files.ts";
import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import { unsoundClusters } from "../../advice/printed-advice.ts";

const { values } = parseArgs({
  options: {
    base: { type: "string" },
    only: { type: "string" },
    count: { type: "string", default: "3" },
    seed: { type: "string", default: "1" },
    seeds: { type: "string", default: "1" },
    verbose: { type: "boolean" },
  },
});
const { base, only } = values;
if (base === undefined) throw new Error("expected --base FOLDER");
const folder = temporaryFolder("audit-cost");
const OFFSETS = topicOf("__consumer_offsets", "123 234 321", { "cleanup.policy": "compact" });
const TOPICS = [
  topicOf("orders", "123 234 321"),
  topicOf("payments", "123/12 234 321"),
  topicOf("clicks", "4 2 1"),
  topicOf("prices", "142 231", { "cleanup.policy": "compact" }),
  topicOf("logs", "12 34", { [MIN_ISR]: "1", [UNCLEAN]: "true" }),
  topicOf("sessions", "23 41"),
];

function secondsOf(build: string, snapshot: string, flags: string): number {
  writeFileSync(join(folder.path, "cluster.json"), snapshot);
  return timeAudit(build, `cluster.json ${flags}`);
}

function timeAudit(build: string, flags: string): number {
  const script = `TIMEFORMAT="%U %S"; time node "$0" audit ${flags}`;
  const options = { cwd: folder.path, encoding: "utf8", maxBuffer: 2 ** 28 } as const;
  const { status, stdout, stderr } = spawnSync(
    "bash",
    ["-c", script, resolve(build, "bin/trial.js")],
    options,
  );
  if (status !== 0 && status !== 2) throw new Error(stdout + stderr);
  const seconds = stderr
    .trim()
    .split(/\s/)
    .slice(-2)
    .reduce((sum, time) => sum + Number(time), 0);
  console.log(
    `  ${build} ${flags}: ${seconds.toFixed(1)} CPU seconds, ${stdout.split("\n").length - 1} lines`,
  );
  return seconds;
}

function report(what: string, ratio: number, most: number): void {
  console.log(`${what}: ${ratio.toFixed(2)} times (at most ${most})`);
  if (!(ratio <= most)) process.exitCode = 1;
}

if (only === undefined || only === "first") {
  const topics = Array.from({ length: 5_000 }, (_, i) => ({
    ...(TOPICS[i % TOPICS.length] ?? OFFSETS),
    name: `topic-${i}`,
  }));
  const text = snapshotOf("abca", [OFFSETS, ...topics]);
  const start = process.cpuUsage();
  const files = readFiles(["cluster.json"], memoryDisk({ "cluster.json": text }));
  const system = assemble(files, { overrides: [] });
  const reading = process.cpuUsage(start).user;
  requireRunnable(system, INCIDENTS, "cluster.json");
  const { exposed } = systemReport(system, files);
  report(
    `${exposed.length} of 5,000 topics exposed, against reading them`,
    process.cpuUsage(start).user / reading,
    2,
  );
  const best = (build: string): number =>
    Math.min(...[1, 2].map(() => secondsOf(build, text, "--dry-run")));
  report("the whole command, against the base", best(".") / best(base), 2);
}
if (only === undefined || only === "full") {
  const audit = (build: string): number =>
    secondsOf(build, snapshotOf("abca", [OFFSETS, ...TOPICS]), "--seeds 1 --workers 1");
  report("a full audit of six topics, against the base", audit(".") / audit(base), 0.5);
}
if (only === "same") {
  writeFileSync(join(folder.path, "cluster.json"), snapshotOf("abca", [OFFSETS, ...TOPICS]));
  const generated = unsoundClusters(Number(values.count), Number(values.seed)).map(
    ({ plain, kafka }, i) => {
      for (const [name, text] of Object.entries(filesOf(plain))) {
        const path = join(folder.path, `${i}`, name);
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, text);
      }
      return `${i} --kafka ${kafka}`;
    },
  );
  let [own, other] = [0, 0];
  for (const input of ["cluster.json", ...generated]) {
    const flags = `${input} --seeds ${values.seeds} --workers 1${values.verbose ? " --verbose" : ""}`;
    own += timeAudit(".", flags);
    other += timeAudit(base, flags);
  }
  report(`${generated.length + 1} audits, against the base`, own / other, 1);
}
folder.remove();
