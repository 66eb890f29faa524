/** A campaign's scenarios as a table: what became of the data in each, and what did not hold. */
import Table from "cli-table3";
import type { CampaignSummary, ScenarioCounts } from "../../../campaign/summary.ts";
import { Latencies } from "../../../trial/outcome/latencies.ts";
import { briefly } from "../../../trial/outcome/words.ts";
import { grouped, NO_BORDERS, type Paint, screenWidth, wrap } from "./text.ts";

/** Of more scenarios than fit a screen, those of which nothing is to be said share a row. */
export const ROWS_UNFOLDED = 12;

/** One scenario, or all that held with nothing lost. */
interface Row extends Pick<ScenarioCounts, "name" | "trials" | "violated" | "unknown" | "clauses"> {
  readonly lost: number;
  readonly longestOutage: number;
  readonly p99: number;
}

function rowOf(counts: ScenarioCounts): Row {
  const { name, trials, violated, unknown, clauses, outcomes } = counts;
  const { lost, longestOutage, latency } = outcomes.summary();
  return { name, trials, violated, unknown, clauses, lost, longestOutage, p99: latency.p99 };
}

export function tableLines(summary: CampaignSummary, colours: Paint): string[] {
  const all = [...summary.scenarios.values()];
  const folds = all.length > ROWS_UNFOLDED;
  const quiet = folds ? all.filter(isQuiet) : [];
  const rows = all
    .filter((counts) => !quiet.includes(counts) && (!folds || counts.trials > 0))
    .map(rowOf);
  if (quiet.length > 0) rows.push(sumOf(quiet, rows.length > 0 ? "others" : "scenarios"));
  const { violated, unknown } = summary;
  const columns = COLUMNS.filter(({ head }) => {
    if (head === "violated") return violated > 0;
    if (head === "unknown") return unknown > 0;
    return head !== "outside" || summary.outside.size > 0;
  });
  const table = new Table({
    head: columns.map(({ head }) => head),
    colAligns: columns.map(({ head }) => (TEXT_COLUMNS.includes(head) ? "left" : "right")),
    style: { head: [], border: [], "padding-left": 0, "padding-right": 2 },
    chars: NO_BORDERS,
  });
  for (const row of rows) table.push(columns.map(({ cell }) => cell(row, colours)));
  const lines = table
    .toString()
    .split("\n")
    .map((line) => `  ${line}`.trimEnd());
  const names = quiet.map(({ name }) => name).join(", ");
  if (names !== "") {
    lines.push(
      "",
      `  ${colours.green("Held, nothing lost:")} ${wrap(names, screenWidth() - 16, 4)}`,
    );
  }
  const missed = all.filter(({ trials }) => folds && trials === 0).map(({ name }) => name);
  if (missed.length > 0) {
    lines.push(
      "",
      `  ${colours.yellow("Not run for lack of time:")} ${wrap(missed.join(", "), screenWidth() - 22, 4)}`,
    );
  }
  return lines;
}

function isQuiet({ held, trials, clauses, outcomes }: ScenarioCounts): boolean {
  return trials > 0 && held === trials && clauses.size === 0 && outcomes.summary().lost === 0;
}

function sumOf(quiet: readonly ScenarioCounts[], noun: string): Row {
  const latencies = new Latencies();
  let trials = 0;
  let longestOutage = 0;
  for (const { trials: own, outcomes } of quiet) {
    const outcome = outcomes.summary();
    trials += own;
    longestOutage = Math.max(longestOutage, outcome.longestOutage);
    latencies.merge(outcome.latency);
  }
  return {
    name: `${quiet.length} ${noun}`,
    trials,
    violated: 0,
    unknown: 0,
    clauses: new Map(),
    lost: 0,
    longestOutage,
    p99: latencies.summary().p99,
  };
}

const TEXT_COLUMNS: readonly string[] = ["scenario", "outside"];

interface Column {
  readonly head: string;
  readonly cell: (row: Row, colours: Paint) => string;
}

const COLUMNS: readonly Column[] = [
  { head: "scenario", cell: ({ name }) => name },
  { head: "trials", cell: ({ trials }) => grouped(trials) },
  { head: "lost", cell: ({ lost }, { red }) => count(lost, red) },
  { head: "outage", cell: ({ longestOutage }) => duration(longestOutage) },
  { head: "p99", cell: ({ p99 }) => duration(p99) },
  { head: "violated", cell: ({ violated }, { red }) => count(violated, red) },
  { head: "unknown", cell: ({ unknown }, { yellow }) => count(unknown, yellow) },
  { head: "outside", cell: ({ clauses }) => clauseWords(clauses) },
];

function count(number: number, colour: (text: string) => string): string {
  return number === 0 ? "-" : colour(grouped(number));
}

function duration(time: number): string {
  return time === 0 ? "-" : briefly(time);
}

/** With their trials where there is room for that. */
function clauseWords(clauses: ReadonlyMap<string, number>): string {
  if (clauses.size > 2) {
    const names = [...clauses.keys()];
    return names.length > 3 ? `${names.slice(0, 3).join(" ")} ...` : names.join(" ");
  }
  return [...clauses].map(([clause, trials]) => `${clause} x${grouped(trials)}`).join(" ");
}
