/** The table that says which topics and readers were hurt, and how much. */

import { isInternal } from "../../model/protocol/internal-topics.ts";
import { MILLISECOND } from "../../sim/index.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import { topicOfKey } from "../../trial/outcome/records/topic-incarnations.ts";
import { briefly } from "../../trial/phrases.ts";
import { briefAmount, sumVolumes, type Volume } from "../../trial/volume.ts";
import { groupBy } from "../../util/group-by.ts";
import { grouped, plural } from "../../util/numbers.ts";
import type { SummaryRow } from "./row.ts";
import { type Table, tableLines, tableRow } from "./table.ts";

interface Column {
  readonly heading: string;
  /** A shared row has the sum of a count, and the highest of any other figure. */
  readonly unit: "count" | "peak" | "time";
  /** False for a figure that is only context. */
  readonly isHarm: boolean;
}

const COLUMNS = {
  acknowledged: { heading: "Acknowledged", unit: "count", isHarm: false },
  lost: { heading: "Lost", unit: "count", isHarm: true },
  unreadable: { heading: "Unreadable", unit: "count", isHarm: true },
  duplicated: { heading: "Duplicated", unit: "count", isHarm: true },
  outOfOrder: { heading: "Reordered", unit: "count", isHarm: true },
  skipped: { heading: "Skipped", unit: "count", isHarm: true },
  reprocessed: { heading: "Reprocessed", unit: "count", isHarm: true },
  failedSends: { heading: "Failed sends", unit: "count", isHarm: true },
  noWrites: { heading: "No writes", unit: "time", isHarm: true },
  noReads: { heading: "No reads", unit: "time", isHarm: true },
  lag: { heading: "Lag", unit: "peak", isHarm: true },
  p99: { heading: "p99", unit: "time", isHarm: false },
} as const satisfies { readonly [figure: string]: Column };

type Figure = keyof typeof COLUMNS;
const FIGURES = Object.keys(COLUMNS) as Figure[];

/** A topic or a reader, or several that share a row. */
type Entry = {
  readonly name: string;
  readonly isShared?: boolean;
  /** True if its latency differs from that of the fastest topic. */
  readonly isSlow?: boolean;
  readonly volumes?: { readonly [Name in Figure]?: Volume | undefined };
} & {
  readonly [Name in Figure]?: number;
};

/** With more entries than this, those with the same kinds of harm share a row. */
const LISTED = { topics: 4, readers: 3 };
/** The most rows that they then get. The last one takes what is left. */
const SHARED_ROWS = 3;
/** The room on a screen of 80 columns. */
const WIDTH = 78;

/** Latencies differ if one is this many times the other, and longer by more than a retry's backoff explains. */
const SLOWER = { times: 2, by: 200 * MILLISECOND };

/** Returns no row if there is only one topic and one reader, or if none was hurt or slower than another. */
export function harmTableRows(outcome: Outcome, verbose: boolean): SummaryRow[] {
  const shown = (entries: readonly Entry[], limit: number, noun: string): readonly Entry[] => {
    if (entries.length < 2 || !entries.some(hasNews)) return [];
    return verbose || entries.length <= limit ? entries : shared(entries, noun);
  };
  const topics = shown(topicEntries(outcome), LISTED.topics, "topic");
  const readers = shown(readerEntries(outcome), LISTED.readers, "reader");
  const all = [
    ...topics,
    ...readers.filter(isHurt).map((reader) => ({ ...reader, name: `read by ${reader.name}` })),
  ];
  const merged = [tableOf("Topic or reader", all), tableOf("Topic or reader", all, verbose)].find(
    fits,
  );
  if (topics.length > 0 && readers.length > 0 && merged !== undefined) return [tableRow(merged)];
  const ofTopics = tableOf("Topic", topics);
  return [
    tableRow(verbose || fits(ofTopics) ? ofTopics : tableOf("Topic", topics, false)),
    tableRow(tableOf("Reader", readers)),
  ];
}

export function hasLatencies(rows: readonly SummaryRow[]): boolean {
  return rows.some(({ table }) => table?.columns.some(([name]) => name === COLUMNS.p99.heading));
}

function topicEntries({ topics = [], partitions, isReadBackSkipped }: Outcome): Entry[] {
  const damaged = groupBy(partitions, ({ partition }) => topicOfKey(partition));
  const fastest = Math.min(...topics.map(({ p99 }) => p99 ?? Infinity));
  const isSlow = (p99: number): boolean =>
    p99 > SLOWER.times * fastest && p99 - fastest >= SLOWER.by;
  return topics.map(({ topic, p99, volumes = {}, ...figures }) => {
    const sum = (figure: "lost" | "unreadable" | "duplicated" | "outOfOrder" | "skipped"): number =>
      (damaged.get(topic) ?? []).reduce((total: number, part) => total + part[figure], 0);
    return {
      name: isInternal(topic) ? `${topic} (internal)` : topic,
      ...figures,
      volumes: {
        ...volumes,
        ...(isReadBackSkipped && { unreadable: undefined }),
        // The readers' rows have this figure.
        reprocessed: undefined,
        failedSends: sumVolumes([volumes.refused, volumes.indeterminate]),
      },
      lost: sum("lost"),
      unreadable: isReadBackSkipped ? 0 : sum("unreadable"),
      duplicated: sum("duplicated"),
      outOfOrder: sum("outOfOrder"),
      skipped: sum("skipped"),
      ...(p99 !== undefined && { p99: p99 ?? Infinity, isSlow: isSlow(p99 ?? Infinity) }),
    };
  });
}

function readerEntries({ readers = [], backlogs }: Outcome): Entry[] {
  const lags = new Map(backlogs.map((backlog) => [backlog.client, backlog]));
  return readers.map(({ client, ...figures }) => {
    const lag = lags.get(client);
    const volumes = { ...figures.volumes, lag: lag?.volume };
    return { name: client, ...figures, volumes, ...(lag !== undefined && { lag: lag.records }) };
  });
}

function harmsOf(entry: Entry): Figure[] {
  return FIGURES.filter((figure) => COLUMNS[figure].isHarm && (entry[figure] ?? 0) > 0);
}

function isHurt(entry: Entry): boolean {
  return harmsOf(entry).length > 0;
}

function hasNews(entry: Entry): boolean {
  return isHurt(entry) || entry.isSlow === true;
}

/** Orders entries by their worst harm, then by its size, and then by their latency. */
function worstFirst(a: Entry, b: Entry): number {
  const figures = FIGURES.filter((figure) => COLUMNS[figure].isHarm || figure === "p99");
  return figures.map((figure) => (b[figure] ?? 0) - (a[figure] ?? 0)).find(Boolean) ?? 0;
}

/** Entries that are only slow are alike if their latencies have as many digits. */
function kindOf(entry: Entry): string | number {
  return harmsOf(entry).join() || String(entry.p99).length;
}

/** A shared row is named after its worst entry. */
function shared(entries: readonly Entry[], noun: string): Entry[] {
  const alike = [...groupBy(entries.filter(hasNews).sort(worstFirst), kindOf).values()];
  const groups = [...alike.slice(0, SHARED_ROWS - 1), alike.slice(SHARED_ROWS - 1).flat()];
  const named = groups
    .filter(({ length }) => length > 0)
    .map((same) => {
      const others = same.length === 1 ? "" : ` and ${grouped(same.length - 1)} more`;
      return summed(`${same[0]?.name}${others}`, same);
    });
  const spared = entries.filter((entry) => !hasNews(entry));
  if (spared.length === 0) return named;
  return [...named, summed(plural(spared.length, `other ${noun}`), spared)];
}

function summed(name: string, entries: readonly Entry[]): Entry {
  const figures = FIGURES.flatMap((figure): [Figure, number][] => {
    const values = entries.flatMap((entry) => entry[figure] ?? []);
    const add = (a: number, b: number): number =>
      COLUMNS[figure].unit === "count" ? a + b : Math.max(a, b);
    return values.length === 0 ? [] : [[figure, values.reduce(add)]];
  });
  const volumes = figures.map(([figure, value]): [Figure, Volume | undefined] => {
    const isSum = COLUMNS[figure].unit === "count";
    const counted = isSum
      ? entries
      : entries.filter((entry) => entry[figure] === value).slice(0, 1);
    return [figure, sumVolumes(counted.map((entry) => entry.volumes?.[figure]))];
  });
  return {
    name,
    isShared: entries.length > 1,
    ...Object.fromEntries(figures),
    volumes: Object.fromEntries(volumes),
  };
}

function tableOf(heading: string, entries: readonly Entry[], hasTotal = true): Table {
  const figures = FIGURES.filter(
    (figure) =>
      (hasTotal || figure !== "acknowledged") && entries.some((entry) => (entry[figure] ?? 0) > 0),
  );
  return {
    columns: [
      [heading, "left"],
      ...figures.map((figure) => [COLUMNS[figure].heading, "right"] as const),
    ],
    cells: entries.map((entry) => [
      entry.name,
      ...figures.map((figure) => formatCell(entry, figure)),
    ]),
  };
}

function formatCell({ isShared, volumes, ...figures }: Entry, figure: Figure): string {
  const [value, { unit }] = [figures[figure], COLUMNS[figure]];
  if (value === undefined) return "";
  const amount = briefAmount({ records: value, volume: volumes?.[figure] });
  if (unit === "count") return amount;
  if (value === 0) return "-";
  if (value === Infinity) return "never";
  return `${isShared ? "up to " : ""}${unit === "time" ? briefly(value) : amount}`;
}

function fits(table: Table): boolean {
  return tableLines(table).every(({ length }) => length <= WIDTH);
}
