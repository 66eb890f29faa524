/** Searches each library with its defaults and its safest settings, and prints what it does to records. */

import { TRIAL_COMMAND } from "../../../src/util/trial-command.ts";
import { appendRow, COUNTS, commandOf, ROWS, type Row, readRows, rowOf } from "./rows.ts";
import {
  argumentsOf,
  exampleOf,
  report,
  type Settings,
  seedsUpTo,
  WORKLOADS,
  type Workload,
} from "./trials.ts";

interface Cell {
  readonly workload: Workload;
  readonly name: "defaults" | "safest";
  readonly settings: Settings;
}

/**
 * Returns what a careful user changes. Only librdkafka's producer is not idempotent by default. A transactional
 * producer always is, and the consumer of that workload reads only committed records.
 */
function safestOf(clients: string, workload: Workload): Settings {
  const needsIdempotence = clients.startsWith("librdkafka") && workload !== "transactions";
  return {
    ...(needsIdempotence && { "enable.idempotence": "true" }),
    ...(workload === "groups" && { commit: "after" }),
  };
}

/** Leaves out safest settings that equal the defaults. */
function cellsOf(clients: string): Cell[] {
  return WORKLOADS.flatMap((workload): Cell[] => {
    const safest = safestOf(clients, workload);
    const defaults: Cell = { workload, name: "defaults", settings: { clients } };
    if (Object.keys(safest).length === 0) return [defaults];
    return [defaults, { workload, name: "safest", settings: { clients, ...safest } }];
  });
}

/** Runs every trial that has not held in an earlier run. It goes seed by seed, so that any part of it is a table. */
export function search(libraries: readonly string[]): void {
  const known = readRows();
  const table = new Map(libraries.flatMap(cellsOf).map((cell) => [cell, [] as Row[]]));
  for (const seed of seedsUpTo(100)) {
    for (const [{ workload, settings }, rows] of table) {
      const trial = { path: exampleOf(workload), seed, settings };
      const earlier = known.get(commandOf(trial));
      const row = earlier?.verdict === "held" ? earlier : rowOf(trial);
      if (row !== earlier) appendRow(row);
      if (row.verdict !== "held") report(false, `${commandOf(row)}: ${row.checks}`);
      rows.push(row);
    }
  }
  const lines = [...table].map(([cell, rows]) => formatCell(cell, rows));
  const counts = "Acknowledged | Lost | Duplicated | Reordered | Skipped | Reprocessed";
  console.log(`\n| Library | Workload | Settings | ${counts} | Violations | Command |`);
  console.log(`${"|---".repeat(COUNTS.length + 5)}|\n${lines.join("\n")}`);
  console.log(`\nThe trials are in ${ROWS}. Delete that file to search again.`);
}

function formatCell({ workload, name, settings }: Cell, rows: readonly Row[]): string {
  const sums = COUNTS.map((count) => rows.reduce((sum, row) => sum + row.counts[count], 0));
  const violations = rows.filter(({ verdict }) => verdict === "violated").length;
  const counts = [...sums, violations].map((count) => count.toLocaleString("en-US"));
  const command = `\`${TRIAL_COMMAND} campaign ${exampleOf(workload)} --seeds 1..${rows.length} ${argumentsOf(settings)}\``;
  return `| ${[settings["clients"], workload, name, ...counts, command].join(" | ")} |`;
}

/** Runs some seeds of the search again, to learn whether its rows still describe this build. */
export function recheck(libraries: readonly string[]): void {
  const rows = [...readRows().values()];
  const seeds = seedsUpTo(2);
  for (const clients of libraries) {
    const sample = rows.filter(
      ({ seed, settings, verdict }) =>
        settings["clients"] === clients && (seeds.includes(seed) || verdict !== "held"),
    );
    const changed = sample.filter((row) => JSON.stringify(rowOf(row)) !== JSON.stringify(row));
    for (const row of changed) report(false, `${commandOf(row)}: differs from its row`);
    const same = sample.length - changed.length;
    report(same > 0 && changed.length === 0, `${clients}: ${same} of ${sample.length} rows repeat`);
  }
}
