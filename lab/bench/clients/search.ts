/** Searches each library with its defaults and its safest settings, and prints what it does to records. */
import type { Outcome } from "../../../src/trial/outcome/outcome.ts";
import {
  argumentsOf,
  checksOf,
  exampleOf,
  report,
  type Settings,
  seedsUpTo,
  trialOf,
  WORKLOADS,
  type Workload,
} from "./trials.ts";

const COLUMNS = [
  "acknowledged",
  "lost",
  "duplicated",
  "outOfOrder",
  "skipped",
  "reprocessed",
] as const satisfies readonly (keyof Outcome)[];

const IDEMPOTENT = { "enable.idempotence": "true" };
/** Transactions are idempotent already, and their consumer reads only committed records. */
const SAFEST: { readonly [Name in Workload]?: Settings } = {
  records: IDEMPOTENT,
  groups: { ...IDEMPOTENT, commit: "after" },
};

export function search(libraries: readonly string[]): void {
  const seeds = seedsUpTo(100);
  const rows: string[] = [];
  for (const clients of libraries) {
    for (const workload of WORKLOADS) {
      // Only librdkafka's producer is not idempotent by default.
      const isSame = workload === "records" && !clients.startsWith("librdkafka");
      const safest = isSame ? undefined : SAFEST[workload];
      rows.push(rowOf(workload, "defaults", { clients }, seeds));
      if (safest !== undefined) rows.push(rowOf(workload, "safest", { clients, ...safest }, seeds));
    }
  }
  const counts = "Acknowledged | Lost | Duplicated | Reordered | Skipped | Reprocessed";
  console.log(`\n| Library | Workload | Settings | ${counts} | Violations | Command |`);
  console.log(`${"|---".repeat(COLUMNS.length + 5)}|\n${rows.join("\n")}`);
}

function rowOf(workload: Workload, name: string, settings: Settings, seeds: string[]): string {
  const [path, flags] = [exampleOf(workload), argumentsOf(settings)];
  const sums = COLUMNS.map(() => 0);
  let violations = 0;
  for (const seed of seeds) {
    const result = trialOf(path, seed, settings);
    for (const [i, column] of COLUMNS.entries()) sums[i] = (sums[i] ?? 0) + result.outcome[column];
    if (result.verdict === "violated") violations++;
    if (result.verdict !== "held")
      report(false, `npx trial run ${path} --seed ${seed} ${flags}: ${checksOf(result)}`);
  }
  const command = `\`npx trial campaign ${path} --seeds 1..${seeds.length} ${flags}\``;
  const counts = [...sums, violations].map((count) => count.toLocaleString("en-US"));
  return `| ${[settings["clients"], workload, name, ...counts, command].join(" | ")} |`;
}
