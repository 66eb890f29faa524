/**
 * Reports the branches of Kafka's replication, storage, Raft, controller and coordinator code that
 * `kafka-search` never takes. Run `npm run build`, then `npm run bench -- kafka-coverage`.
 *
 * `--seeds` sets the seeds, and `--list` names the methods with the most branches that were never taken.
 * The first run builds a warm image, and each seed costs about five CPU seconds.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { AREAS, probedSearch } from "./probed-search.ts";

const LISTED = 30;

interface Count {
  taken: number;
  branches: number;
}

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "1..50" },
    workers: { type: "string", default: "1" },
    list: { type: "boolean" },
  },
});

const folder = mkdtempSync(join(tmpdir(), "kafka-coverage-"));
const flags = ["--seeds", values.seeds, "--workers", values.workers];
const { code, trials } = await probedSearch(flags, folder).finally(() =>
  rmSync(folder, { recursive: true }),
);
const hit = new Set(trials.flatMap(({ executed }) => executed?.probes ?? []));

/** Counts a lambda's branches under the method that has it. */
function countsOf(pattern: RegExp): Map<string, Count> {
  const counts = new Map<string, Count>();
  for (const { class: owner, name, probe, lines, branches = [] } of code.methods) {
    if (!pattern.test(owner.replaceAll(".", "/"))) continue;
    const method = name.replace(/^(lambda|\$anonfun)\$|\$.*/g, "");
    const key = `${owner.slice(owner.lastIndexOf(".") + 1)}.${method}`;
    const count = counts.get(key) ?? { taken: 0, branches: 0 };
    counts.set(key, count);
    count.branches += branches.length;
    count.taken += branches.filter((_, i) => hit.has(probe + 1 + lines.length + i)).length;
  }
  return counts;
}

for (const [area, pattern] of Object.entries(AREAS)) {
  const counts = [...countsOf(new RegExp(`^(${pattern})`))];
  const sum = (key: keyof Count): number => counts.reduce((all, [, one]) => all + one[key], 0);
  const percent = ((100 * sum("taken")) / sum("branches")).toFixed(1);
  console.log(`${area.padEnd(13)} ${sum("taken")} of ${sum("branches")} branches (${percent}%)`);
  if (values.list !== true) continue;
  counts.sort(([, a], [, b]) => b.branches - b.taken - (a.branches - a.taken));
  for (const [method, { taken, branches }] of counts.slice(0, LISTED))
    console.log(`  ${`${taken} of ${branches}`.padStart(10)}  ${method}`);
}
for (const { seed, verdict } of trials.filter((one) => one.verdict !== "held"))
  console.log(`seed ${seed} is ${verdict}`);
