/** Builds the table that compares settings (`--with`), for the terminal, the HTML page and `--json`. */
import type { OutcomeSummary } from "../../campaign/outcome-sum.ts";
import type { Alternative, SweepSums } from "../../campaign/sweep.ts";
import type { ToolVersion } from "../../trial/failure-file.ts";
import type { Latency } from "../../trial/outcome/outcome.ts";
import { briefly } from "../../trial/summary/format-outcome.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { runCommand } from "./terminal/commands.ts";

/** The data for the comparison page. */
export interface SweepReport {
  readonly tool: ToolVersion;
  /** Range of seeds. */
  readonly title: string;
  readonly tables: readonly SweepTable[];
}

export interface SweepTable {
  readonly scenario: string;
  /** The settings that vary. */
  readonly keys: readonly string[];
  /** Seeds that ran under all settings. */
  readonly seeds: number;
  /** The conclusion, in one sentence. */
  readonly headline: string;
  readonly columns: readonly SweepColumn[];
  readonly rows: readonly SweepRow[];
}

export interface SweepColumn {
  /** In the order of the keys. */
  readonly values: readonly string[];
  readonly latency: Latency;
  /** A command that reproduces a loss, or null if there was none. */
  readonly command: string | null;
}

export interface SweepRow {
  readonly name: string;
  readonly cells: readonly {
    readonly words: string;
    /** The value to compare. Lower is better. */
    readonly amount: number;
  }[];
}

interface Measure {
  readonly name: string;
  readonly amount: (sum: OutcomeSummary) => number;
  readonly words: (amount: number) => string;
  /** Omit the row if it is zero in every column. */
  readonly rare?: true;
}

const MEASURES: readonly Measure[] = [
  { name: "acknowledged records lost", amount: ({ lost }) => lost, words: grouped },
  { name: "trials with a loss", amount: (sum) => sum.trialsWithLoss, words: grouped, rare: true },
  { name: "unreadable at the end", amount: (sum) => sum.unreadable, words: grouped, rare: true },
  { name: "duplicated", amount: ({ duplicated }) => duplicated, words: grouped },
  { name: "out of order", amount: ({ outOfOrder }) => outOfOrder, words: grouped, rare: true },
  { name: "skipped by consumers", amount: ({ skipped }) => skipped, words: grouped, rare: true },
  { name: "reprocessed", amount: (sum) => sum.reprocessed, words: grouped, rare: true },
  { name: "sends rejected", amount: ({ refused }) => refused, words: grouped },
  {
    name: "sends with unknown result",
    amount: (sum) => sum.indeterminate,
    words: grouped,
    rare: true,
  },
  { name: "time without writes", amount: (sum) => away(sum.available.writes), words: share },
  { name: "time without reads", amount: (sum) => away(sum.available.reads), words: share },
  { name: "longest outage", amount: ({ longestOutage }) => longestOutage, words: duration },
  { name: "largest lag", amount: ({ largestLag }) => largestLag, words: grouped, rare: true },
  { name: "longest failover", amount: ({ failover }) => failover.longest, words: duration },
  { name: "latency p50", amount: ({ latency }) => latency.p50, words: duration },
  { name: "latency p99", amount: ({ latency }) => latency.p99, words: duration },
];

function away(available: number | null): number {
  return available === null ? 0 : 1 - available;
}

function duration(amount: number): string {
  return amount === 0 ? "-" : briefly(amount);
}

/** Formats a share such as `0.4 %`, without rounding a positive share to 0. */
function share(amount: number): string {
  if (amount === 0) return "0";
  return amount < 0.001 ? "< 0.1 %" : `${(amount * 100).toFixed(1)} %`;
}

export function sweepTables(
  alternatives: readonly Alternative[],
  sums: SweepSums,
  variant: string | null,
): SweepTable[] {
  const scenarios = [...new Set(alternatives.map(({ scenario }) => scenario))];
  return scenarios.map((scenario) => {
    const own = alternatives.filter((one) => one.scenario === scenario);
    return sweepTable(scenario, own, sums, variant);
  });
}

function sweepTable(
  scenario: string,
  alternatives: readonly Alternative[],
  sums: SweepSums,
  variant: string | null,
): SweepTable {
  const summaries = alternatives.map((one) => sums.of(one).outcomes.summary());
  const rows = MEASURES.map(({ name, amount, words, rare }) => {
    const cells = summaries.map((sum) => ({ words: words(amount(sum)), amount: amount(sum) }));
    return { name, cells, isShown: rare !== true || cells.some((cell) => cell.amount > 0) };
  });
  const seeds = sums.seeds.get(scenario) ?? 0;
  const names = alternatives.map(({ settings }) =>
    settings.map(({ key, value }) => `${key}=${value}`).join(", "),
  );
  return {
    scenario,
    keys: (alternatives[0] as Alternative).settings.map(({ key }) => key),
    seeds,
    headline: headline(names, summaries),
    columns: alternatives.map((one, i) => {
      const { lossSeed: seed } = sums.of(one);
      const { source, overrides } = one;
      return {
        values: one.settings.map(({ value }) => value),
        latency: (summaries[i] as OutcomeSummary).latency,
        command:
          seed === null
            ? null
            : runCommand({ scenario: source.argument, seed, variant, overrides }),
      };
    }),
    rows: rows.filter(({ isShown }) => isShown).map(({ name, cells }) => ({ name, cells })),
  };
}

/** Ratios below this are treated as noise. */
const TELLING = 1.2;

/** Summarizes the most important difference: lost records first, then time. */
function headline(names: readonly string[], sums: readonly OutcomeSummary[]): string {
  const written = sums.some(({ acknowledged }) => acknowledged > 0);
  if (!written) return "Nothing was written under any of these settings";
  const most = extremes(names, sums, ({ lost }) => lost);
  const { worst, best } = most;
  if (worst.amount > best.amount) {
    const trials = `in ${grouped(worst.sum.trialsWithLoss)} of ${plural(worst.sum.trials, "trial")}`;
    const least = best.amount === 0 ? "none" : grouped(best.amount);
    return `${plural(worst.amount, "acknowledged record")} lost with ${worst.name}, ${trials}; ${least} with ${best.name}`;
  }
  const same =
    worst.amount > 0
      ? `${plural(worst.amount, "acknowledged record")} lost under each setting`
      : "Nothing lost under any of these settings";
  const slower = [
    { words: "longest outage", ...extremes(names, sums, (sum) => sum.longestOutage) },
    { words: "latency p99", ...extremes(names, sums, ({ latency }) => latency.p99) },
    { words: "latency p50", ...extremes(names, sums, ({ latency }) => latency.p50) },
  ].find((one) => one.worst.amount > one.best.amount * TELLING);
  if (slower === undefined) return `${same}, and no significant difference in timing`;
  const [low, high] = [slower.best, slower.worst];
  const least = low.amount === 0 ? "none" : briefly(low.amount);
  return `${same}; ${slower.words} ${briefly(high.amount)} with ${high.name}, ${least} with ${low.name}`;
}

interface Extreme {
  readonly name: string;
  readonly sum: OutcomeSummary;
  readonly amount: number;
}

/** Finds the worst and best columns. Ties go to the first. */
function extremes(
  names: readonly string[],
  sums: readonly OutcomeSummary[],
  amount: (sum: OutcomeSummary) => number,
): { readonly worst: Extreme; readonly best: Extreme } {
  const all = sums.map((sum, i) => ({ name: names[i] as string, sum, amount: amount(sum) }));
  return {
    worst: all.reduce((a, b) => (b.amount > a.amount ? b : a)),
    best: all.reduce((a, b) => (b.amount < a.amount ? b : a)),
  };
}
