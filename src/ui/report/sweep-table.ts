/** Builds the table that compares settings (`--with`), for the terminal and the HTML page. */

import type { ToolVersion } from "../../analysis/replay/failure-file.ts";
import { joined } from "../../analysis/summary/format-outcome.ts";
import type { Summary, SummaryRow } from "../../analysis/summary/summary.ts";
import type { OutcomeSummary } from "../../campaign/results/outcome-sum.ts";
import type { Alternative, AlternativeSum, SweepSums } from "../../campaign/sweep.ts";
import { formatFault } from "../../faults/written.ts";
import type { ResolvedScenario, Scenario } from "../../scenario/scenario.ts";
import { isOpenEnded } from "../../scenario/written-input.ts";
import { formatDuration, parseDuration } from "../../sim/index.ts";
import { formatLost } from "../../trial/failure/harms.ts";
import { HEALTH_MEASURES, healthOf, isOfPartitions } from "../../trial/failure/health.ts";
import { formatLatencyAmount, latencyAmount } from "../../trial/failure/latency.ts";
import type { ProcedureTime } from "../../trial/outcome/actions/action-result.ts";
import { unsentByUser } from "../../trial/outcome/health/load.ts";
import type { Latency, Outage } from "../../trial/outcome/outcome.ts";
import { formatProcedureTime, procedureAmount } from "../../trial/outcome/procedure-time.ts";
import { briefly } from "../../trial/phrases.ts";
import { STATUSES, type Status, type StatusCounts } from "../../trial/status.ts";
import { amountIn, briefAmount, type Volumes } from "../../trial/volume.ts";
import { formatSize } from "../../util/format-size.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { runCommand, type TrialName } from "./terminal/commands.ts";
import { formatCluster } from "./terminal/setup-lines.ts";

/** The data for the comparison page. */
export interface SweepReport {
  readonly tool: ToolVersion;
  /** Range of seeds. */
  readonly title: string;
  readonly warnings: readonly string[];
  /** The rows that are about all tables, such as the limits of a pass. */
  readonly remarks: Summary["rows"];
  /** The decision on the whole campaign, if it is not a pass. It takes the place of each table's status. */
  readonly failure: Summary | null;
  readonly tables: readonly SweepTable[];
}

export interface SweepTable {
  readonly scenario: string;
  /** The settings that vary. */
  readonly keys: readonly string[];
  /** Seeds that ran under all settings. */
  readonly seeds: number;
  readonly status: Status;
  /** The conclusion, in one sentence that follows the status. */
  readonly headline: string;
  /** For each setting, whether and how it mattered. */
  readonly effects: readonly string[];
  /** A description of the experiment. */
  readonly experiment: readonly SummaryRow[];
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

type Sum = OutcomeSummary & Pick<AlternativeSum, "longestOutages">;

interface Measure {
  readonly name: string;
  readonly amount: (sum: Sum) => number;
  /** For a harm other than a loss, its words in the headline. */
  readonly harm?: (words: string) => string;
  readonly words: (amount: number, sum: OutcomeSummary) => string;
  /** Omit the row if it is zero in every column. */
  readonly rare?: true;
}

const OUTAGE_KINDS: readonly Outage["of"][] = ["writes", "reads"];

const PROCEDURE_NAMES: { readonly [Kind in ProcedureTime["kind"]]: string } = {
  restart: "rolling restart",
  moves: "plan of moves",
  chain: "chain of waits",
};

/** A procedure that had not ended counts as slower than any that had. */
const UNFINISHED = Number.MAX_SAFE_INTEGER / 2;

const PROCEDURES: readonly Measure[] = Object.entries(PROCEDURE_NAMES).map(([kind, name]) => {
  const slowestOf = ({ procedures }: OutcomeSummary): ProcedureTime | undefined =>
    procedures?.find((one) => one.kind === kind);
  return {
    name: `slowest ${name}`,
    amount(sum) {
      const slowest = slowestOf(sum);
      if (slowest === undefined) return 0;
      return slowest.state === "unfinished" ? UNFINISHED : procedureAmount(slowest);
    },
    words(_, sum) {
      const slowest = slowestOf(sum);
      return slowest ? formatProcedureTime(slowest) : "-";
    },
    rare: true,
  };
});

const MEASURES: readonly Measure[] = [
  { name: "acknowledged records lost", ...ofRecords("lost") },
  { name: "trials with a loss", amount: (sum) => sum.trialsWithLoss, words: grouped, rare: true },
  {
    name: "unreadable at the end",
    harm: (n) => `${n} unreadable`,
    ...ofRecords("unreadable"),
    rare: true,
  },
  {
    name: "duplicated",
    harm: (n) => `${n} duplicated`,
    ...ofRecords("duplicated"),
  },
  {
    name: "out of order",
    harm: (n) => `${n} out of order`,
    ...ofRecords("outOfOrder"),
    rare: true,
  },
  {
    name: "skipped by consumers",
    harm: (n) => `${n} skipped`,
    ...ofRecords("skipped"),
    rare: true,
  },
  {
    name: "reprocessed",
    harm: (n) => `${n} reprocessed`,
    ...ofRecords("reprocessed"),
    rare: true,
  },
  {
    name: "trials with a stuck client",
    harm: (n) => `a stuck client in ${n} of the trials`,
    amount: (sum) => sum.trialsWithStuckClient,
    words: grouped,
    rare: true,
  },
  {
    name: "sends not written",
    harm: (n) => `${n} not written`,
    ...ofRecords("refused"),
  },
  {
    name: "sends with unknown result",
    harm: (n) => `${n} with an unknown result`,
    ...ofRecords("indeterminate"),
    rare: true,
  },
  { name: "load not generated (maxOpen)", amount: unsentByUser, words: grouped, rare: true },
  ...PROCEDURES,
  {
    name: "time without writes",
    harm: (share) => `no writes for ${share} of the time`,
    amount: (sum) => unavailableShare(sum.actuallyAvailable.writes),
    words: share,
  },
  {
    name: "time without reads",
    harm: (share) => `no reads for ${share} of the time`,
    amount: (sum) => unavailableShare(sum.actuallyAvailable.reads),
    words: share,
  },
  ...OUTAGE_KINDS.map(
    (of): Measure => ({
      name: `longest outage of ${of}`,
      amount: ({ longestOutages }) => longestOutages.get(of) ?? 0,
      words: duration,
      rare: true,
    }),
  ),
  {
    name: "largest lag in a partition",
    amount: ({ largestLag }) => largestLag,
    words: (records, { volumeOfLag }) => briefAmount({ records, volume: volumeOfLag }),
    rare: true,
  },
  { name: "longest failover", amount: ({ failover }) => failover.longest, words: duration },
  ...(["p50", "p99"] as const).map(
    (percentile): Measure => ({
      name: `${percentile} since due, worst trial`,
      amount: ({ load }) => (load ? latencyAmount(load, percentile) : 0),
      words: (amount) => (amount === 0 ? "-" : formatLatencyAmount(amount)),
      rare: true,
    }),
  ),
  { name: "latency p50", amount: ({ latency }) => latency.p50, words: duration },
  { name: "latency p99", amount: ({ latency }) => latency.p99, words: duration },
  ...HEALTH_MEASURES.flatMap(({ field, label, isTime }): Measure[] => {
    const common = { words: isTime ? duration : grouped, rare: true } as const;
    const name = `${label}, worst trial`;
    if (!isOfPartitions(field))
      return [{ ...common, name, amount: (sum) => healthOf(sum)?.[field] ?? 0 }];
    return [
      { ...common, name, amount: ({ topicHealth }) => topicHealth?.user[field] ?? 0 },
      {
        ...common,
        name: `${label} in internal topics`,
        amount: ({ topicHealth }) => topicHealth?.internal[field] ?? 0,
      },
    ];
  }),
];

function ofRecords(figure: keyof Volumes): Pick<Measure, "amount" | "words"> {
  return { amount: (sum) => sum[figure], words: (_, sum) => briefAmount(amountIn(sum, figure)) };
}

function unavailableShare(available: number | null): number {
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

type SharedFlags = Pick<TrialName, "variant" | "failOn" | "allowKnownBugs">;

export function sweepTables(
  alternatives: readonly Alternative[],
  sums: SweepSums,
  flags: SharedFlags,
  resolve: (alternative: Alternative) => ResolvedScenario,
): SweepTable[] {
  const scenarios = [...new Set(alternatives.map(({ scenario }) => scenario))];
  return scenarios.map((scenario) => {
    const own = alternatives.filter((one) => one.scenario === scenario);
    const table = sweepTable(scenario, own, sums, flags);
    return { ...table, experiment: experimentRows(own.map(resolve), table.seeds) };
  });
}

function sweepTable(
  scenario: string,
  alternatives: readonly Alternative[],
  sums: SweepSums,
  flags: SharedFlags,
): Omit<SweepTable, "experiment"> {
  const summaries = alternatives.map((one): Sum => {
    const { outcomes, longestOutages } = sums.of(one);
    return { ...outcomes.summary(), longestOutages };
  });
  const rows = MEASURES.map(({ name, amount, words, rare }) => {
    const cells = summaries.map((sum) => ({ words: words(amount(sum), sum), amount: amount(sum) }));
    return { name, cells, isShown: rare !== true || cells.some((cell) => cell.amount > 0) };
  });
  const seeds = sums.seeds.get(scenario) ?? 0;
  const names = alternatives.map(({ settings }) =>
    settings.map(({ key, value }) => `${key}=${value}`).join(", "),
  );
  const counts = alternatives.map((one) => sums.of(one).statuses);
  const status = STATUSES.find((one) => counts.some((own) => own[one] > 0)) ?? "inconclusive";
  return {
    scenario,
    keys: (alternatives[0] as Alternative).settings.map(({ key }) => key),
    seeds,
    status,
    headline:
      status === "violated"
        ? failurePhrase(status, names, counts)
        : joined([failurePhrase(status, names, counts), headline(names, summaries, status)]),
    effects: effectsOf(alternatives, rows),
    columns: alternatives.map((one, i) => {
      const { lossSeed: seed, lossFingerprint: fingerprint } = sums.of(one);
      const { source, overrides } = one;
      return {
        values: one.settings.map(({ value }) => value),
        latency: (summaries[i] as OutcomeSummary).latency,
        command:
          seed === null
            ? null
            : runCommand({ scenario: source.argument, seed, overrides, fingerprint, ...flags }),
      };
    }),
    rows: rows.filter(({ isShown }) => isShown).map(({ name, cells }) => ({ name, cells })),
  };
}

/** Ratios below this are treated as noise. */
const NOTABLE_RATIO = 1.2;

const FAILURES: { readonly [S in Status]?: string } = {
  violated: "violated a guarantee",
  inconclusive: "could not be checked",
  "known-bug": "hit a known bug",
};

/** Names the settings under which trials had the worst status, unless that is a pass or expected. */
function failurePhrase(
  status: Status,
  names: readonly string[],
  counts: readonly StatusCounts[],
): string {
  const total = counts.reduce((sum, own) => sum + own[status], 0);
  if (FAILURES[status] === undefined || total === 0) return "";
  const hit = names.filter((_, i) => (counts[i]?.[status] ?? 0) > 0);
  const where = hit.length === names.length ? "every setting" : hit.join(" and with ");
  return `${plural(total, "trial")} ${FAILURES[status]} with ${where}`;
}

/** Compares the columns that differ in only one setting, and reports the most serious difference. */
function effectsOf(alternatives: readonly Alternative[], rows: readonly SweepRow[]): string[] {
  const columns = alternatives.map(({ settings }, index) => ({ settings, index }));
  return (alternatives[0]?.settings ?? []).map(({ key }, k) => {
    const others = ({ settings }: (typeof columns)[number]) =>
      settings.flatMap((one, i) => (i === k ? [] : `${one.key}=${one.value}`)).join(", ");
    const pairs = columns.flatMap((a) =>
      columns.filter((b) => others(a) === others(b)).map((b) => [a, b] as const),
    );
    for (const { name, cells } of rows) {
      const amount = ({ index }: (typeof columns)[number]) => cells[index]?.amount ?? 0;
      const [pair] = pairs
        .filter(([high, low]) => amount(high) > amount(low) * NOTABLE_RATIO)
        .sort(([a, b], [c, d]) => amount(c) - amount(d) - (amount(a) - amount(b)));
      if (pair === undefined) continue;
      const [high, low] = pair.map(
        ({ index, settings }) =>
          `${cells[index]?.words.replace(/^-$/, "none")} with ${settings[k]?.value}`,
      );
      const given = others(pair[0]) === "" ? "" : ` (given ${others(pair[0])})`;
      return `${key} mattered: ${name} ${high}, ${low}${given}`;
    }
    const open = rows.find(({ cells }) => cells.some(({ amount }) => amount === UNFINISHED));
    return open === undefined
      ? `${key} made no significant difference to these figures`
      : `${key} could not be compared, because the ${open.name} had not ended when the load did. Remove duration`;
  });
}

/** Describes the scenario as the first seed resolves it. Whatever the settings change is left out. */
function experimentRows(resolved: readonly ResolvedScenario[], seeds: number): SummaryRow[] {
  const common = (describe: (scenario: Scenario) => string[]) => {
    const [first = [], ...others] = resolved.map(({ scenario }) => describe(scenario));
    return others.every((lines) => lines.join() === first.join())
      ? first
      : ["depends on the settings"];
  };
  const isGenerated = resolved.some(({ drawn }) => drawn.length > 0);
  const atLeast = resolved.some(
    (one) => isOpenEnded(one) && one.scenario.faults.length + one.scenario.admin.length > 0,
  )
    ? "at least "
    : "";
  const loadOf = ({ producers, consumers, duration }: Scenario) => {
    const rate = producers.reduce(
      (sum, one) => sum + (one.throughput ? 0 : one.count * one.rate),
      0,
    );
    const bytes = producers.reduce((sum, { count, throughput = 0 }) => sum + count * throughput, 0);
    const load = [bytes > 0 && formatSize(bytes), rate > 0 && `${rate} records`].filter(Boolean);
    const readers = consumers.reduce((sum, { count }) => sum + count, 0);
    return load.length === 0
      ? []
      : [
          `${load.join(" and ")} a second for ${atLeast}${formatDuration(parseDuration(duration) ?? 0)}, ${plural(readers, "consumer")}`,
        ];
  };
  const faultsOf = ({ faults, nemesis }: Scenario) => [
    ...faults.map(formatFault),
    ...(nemesis === undefined ? [] : ["random faults, generated from each seed"]),
  ];
  const fixed = [
    { label: "Cluster", lines: common((scenario) => [formatCluster(scenario, null)]) },
    { label: "Load", lines: common(loadOf) },
    { label: "Faults", lines: common(faultsOf) },
  ];
  return [
    { label: "Scenario", lines: common(({ name, description }) => [`${name}: ${description}`]) },
    ...(isGenerated ? [{ label: "Cluster", lines: ["partly chosen by each seed"] }] : fixed),
    {
      label: "Method",
      lines: [`The same ${plural(seeds, "seed")} ran with each setting. Counts are totals.`],
    },
  ].filter(({ lines }) => lines.length > 0);
}

/** Gives the lost records, and then each other kind of harm with the setting that had the most of it. */
function headline(names: readonly string[], sums: readonly Sum[], status: Status): string {
  const written = sums.some(({ acknowledged }) => acknowledged > 0);
  if (!written) return "no records were written with any setting";
  const { worst, best } = extremes(names, sums, ({ lost }) => lost);
  if (worst.amount === 0 && status === "inconclusive") return "";
  const harms = MEASURES.flatMap(({ harm, amount, words }) => {
    const { worst, best } = extremes(names, sums, amount);
    if (harm === undefined || worst.amount === 0) return [];
    const [most, least] = [words(worst.amount, worst.sum), words(best.amount, best.sum)];
    if (most === least) return `${harm(most)} with each setting`;
    return `${harm(most)} with ${worst.name}${best.amount === 0 ? "" : ` (${least} with ${best.name})`}`;
  });
  const lost = worst.sum.volumes?.lost
    ? formatLost(worst.sum)
    : `${plural(worst.amount, "acknowledged record")} lost`;
  if (worst.amount > best.amount) {
    const trials = `in ${grouped(worst.sum.trialsWithLoss)} of ${plural(worst.sum.trials, "trial")}`;
    const least = best.amount === 0 ? "none" : briefAmount(amountIn(best.sum, "lost"));
    return joined([
      `${lost} with ${worst.name}, ${trials}`,
      `${least} with ${best.name}`,
      ...harms,
    ]);
  }
  const same =
    worst.amount > 0 ? `${lost} with each setting` : "no records were lost with any setting";
  // A setting must not look quicker because its slow sends failed.
  const isOfLoad = sums.every(({ load }) => load !== undefined);
  const latencies = (["p99", "p50"] as const).map((percentile) => ({
    words: isOfLoad ? `worst ${percentile} latency` : `latency ${percentile}`,
    ...extremes(names, sums, ({ load, latency }) =>
      latencyAmount((isOfLoad && load) || latency, percentile),
    ),
  }));
  const outages = OUTAGE_KINDS.map((of) => ({
    words: `longest outage of ${of}`,
    ...extremes(names, sums, ({ longestOutages }) => longestOutages.get(of) ?? 0),
  }));
  const slower = [...outages, ...latencies].find(
    (one) => one.worst.amount > one.best.amount * NOTABLE_RATIO,
  );
  const procedures = PROCEDURES.flatMap(({ name, amount, words }) => {
    const { worst, best } = extremes(names, sums, amount);
    if (worst.amount <= best.amount * NOTABLE_RATIO) return [];
    const [high, low] = [worst, best].map(
      (one) => `${words(one.amount, one.sum).replace(/^-$/, "none")} with ${one.name}`,
    );
    return `${name} ${high}, ${low}`;
  });
  if (slower === undefined)
    return harms.length + procedures.length > 0
      ? joined([same, ...harms, ...procedures])
      : `${same}, and no significant difference in outages or latency`;
  const [low, high] = [slower.best, slower.worst];
  const least = low.amount === 0 ? "none" : briefly(low.amount);
  const timing = `${slower.words} ${formatLatencyAmount(high.amount)} with ${high.name}, ${least} with ${low.name}`;
  return joined([same, ...harms, ...procedures, timing]);
}

interface Extreme {
  readonly name: string;
  readonly sum: OutcomeSummary;
  readonly amount: number;
}

/** Finds the worst and best columns. Ties go to the first. */
function extremes(
  names: readonly string[],
  sums: readonly Sum[],
  amount: (sum: Sum) => number,
): { readonly worst: Extreme; readonly best: Extreme } {
  const all = sums.map((sum, i) => ({ name: names[i] as string, sum, amount: amount(sum) }));
  return {
    worst: all.reduce((a, b) => (b.amount > a.amount ? b : a)),
    best: all.reduce((a, b) => (b.amount < a.amount ? b : a)),
  };
}
