/** Sums a trial's throughput, latency and lag by interval, from the data behind the screen's figures. */
import { MILLISECOND, type Micros } from "../../../sim/index.ts";
import type { LagChange } from "../../../trial/outcome/health/lags.ts";
import { percentilesOf } from "../../../trial/outcome/health/load.ts";
import { partitionOfKey, topicOfKey } from "../../../trial/outcome/records/topic-incarnations.ts";
import { groupBy } from "../../../util/group-by.ts";
import { plural } from "../../../util/numbers.ts";
import type { LoadMeter, SendResult } from "../../../workloads/load-meter.ts";
import type {
  IntervalLatency,
  RecordedCharts,
  RecordedLag,
  RecordedLoad,
  RecordedSteps,
} from "./format.ts";

/** A chart can tell this many series apart by their colors. */
const MOST_SERIES = 6;
const MOST_INTERVALS = 500;
/** A rate over fewer records would be mostly noise. */
const RECORDS_PER_INTERVAL = 10;
/** However few records there are, their time is divided into about this many intervals. */
const FEWEST_INTERVALS = 20;

interface Series {
  readonly names: readonly string[];
  /** The index of each partition's series. */
  readonly ofPartition: ReadonlyMap<string, number>;
}

interface Grid extends Series {
  readonly step: Micros;
  readonly intervals: number;
  readonly isInBytes: boolean;
}

/** `end` is when the trial ended. Returns null if there is nothing to draw. */
export function chartsOf(
  meter: LoadMeter,
  lagChanges: readonly LagChange[],
  end: Micros,
): RecordedCharts | null {
  const hasLoad = meter.dueAt.length > 0;
  if (!hasLoad && lagChanges.length === 0) return null;
  const times = hasLoad ? meter.dueAt : lagChanges.filter(({ by }) => by > 0).map(({ at }) => at);
  const step = stepOf(times, end);
  const isInBytes = hasLoad && meter.sizes.size === meter.dueAt.length;
  const grid = {
    ...seriesOf(meter, lagChanges),
    isInBytes,
    step,
    intervals: Math.floor(end / step) + 1,
  };
  const lags = [...groupBy(lagChanges, ({ client }) => client)]
    .map(([client, changes]) => ({ client, ...lagOver(changes, grid) }))
    .sort((a, b) => b.peak - a.peak);
  return {
    step,
    series: grid.names,
    ...(isInBytes && { isInBytes }),
    ...(hasLoad && { load: loadOver(meter, grid) }),
    lags,
  };
}

/** Returns a round length for an interval. `times` has the time of each record. */
function stepOf(times: readonly Micros[], end: Micros): Micros {
  const span = (times.at(-1) ?? 0) - (times[0] ?? 0);
  const smooth = Math.min((span * RECORDS_PER_INTERVAL) / times.length, span / FEWEST_INTERVALS);
  const shortest = Math.max(smooth, end / MOST_INTERVALS);
  for (let power = MILLISECOND; ; power *= 10) {
    const step = [power, 2 * power, 5 * power].find((length) => length >= shortest);
    if (step !== undefined) return step;
  }
}

/** Many partitions fold into their topics. Of many topics, the slowest keep a series of their own. */
function seriesOf(meter: LoadMeter, lagChanges: readonly LagChange[]): Series {
  const partitions = [
    ...new Set([...meter.partition, ...lagChanges.map(({ partition }) => partition)]),
  ];
  const topics = [...new Set(partitions.map(topicOfKey))].sort();
  if (partitions.length <= MOST_SERIES) {
    const position = (name: string): number => topics.indexOf(topicOfKey(name));
    const names = partitions.sort(
      (a, b) => position(a) - position(b) || partitionOfKey(a) - partitionOfKey(b),
    );
    return { names, ofPartition: new Map(names.map((name, index) => [name, index])) };
  }
  const named =
    topics.length <= MOST_SERIES ? topics : slowestFirst(topics, meter).slice(0, MOST_SERIES - 1);
  const others = topics.length - named.length;
  const indexOf = (partition: string): number => {
    const index = named.indexOf(topicOfKey(partition));
    return index < 0 ? named.length : index;
  };
  return {
    names: others === 0 ? named : [...named, plural(others, "other topic")],
    ofPartition: new Map(partitions.map((name) => [name, indexOf(name)])),
  };
}

function slowestFirst(topics: readonly string[], meter: LoadMeter): string[] {
  const records = groupBy([...meter.dueAt.keys()], (index) =>
    topicOfKey(meter.partition[index] as string),
  );
  const p99Of = (own: readonly number[] | undefined): Micros =>
    own === undefined ? 0 : (percentilesOf(meter, own).p99 ?? Number.MAX_SAFE_INTEGER);
  return topics
    .map((topic) => ({ topic, p99: p99Of(records.get(topic)) }))
    .sort((a, b) => b.p99 - a.p99)
    .map(({ topic }) => topic);
}

function zeros({ intervals }: Grid): number[] {
  return new Array<number>(intervals).fill(0);
}

function loadOver(meter: LoadMeter, grid: Grid): RecordedLoad {
  const intervalOf = (times: readonly Micros[], index: number): number =>
    Math.floor((times[index] as Micros) / grid.step);
  const count = (records: readonly number[], times: readonly Micros[]): number[] => {
    const counts = zeros(grid);
    for (const index of records) {
      const weight = grid.isInBytes ? (meter.sizes.get(index) as number) : 1;
      (counts[intervalOf(times, index)] as number) += weight;
    }
    return counts;
  };
  const ended = (records: readonly number[], result: SendResult): number[] =>
    count(
      records.filter((index) => meter.result[index] === result),
      meter.endedAt,
    );
  const latencyOf = (records: readonly number[]): IntervalLatency[] => {
    const sent = groupBy(
      records.filter((index) => meter.result[index] !== "skipped"),
      (index) => intervalOf(meter.dueAt, index),
    );
    return Array.from({ length: grid.intervals }, (_, interval) => {
      const own = sent.get(interval);
      return own === undefined ? null : percentilesOf(meter, own);
    });
  };
  const all = [...meter.dueAt.keys()];
  const grouped = groupBy(all, (index) => grid.ofPartition.get(meter.partition[index] as string));
  const bySeries = grid.names.map((_, series) => grouped.get(series) ?? []);
  return {
    due: count(all, meter.dueAt),
    acknowledged: bySeries.map((records) => ended(records, "acknowledged")),
    failed: ended(all, "failed"),
    latency: latencyOf(all),
    latencyBySeries: bySeries.map(latencyOf),
  };
}

/** `changes` are those of one reader. */
function lagOver(changes: readonly LagChange[], grid: Grid): Omit<RecordedLag, "client"> {
  const byInterval = groupBy(changes, ({ at }) => Math.floor(at / grid.step));
  const records = grid.names.map(() => zeros(grid));
  const lags = grid.names.map(() => 0);
  let total = 0;
  let peak = 0;
  for (let interval = 0; interval < grid.intervals; interval++) {
    let highest = -1;
    const keepIfHighest = (): void => {
      if (total <= highest) return;
      highest = total;
      for (const [series, own] of records.entries()) own[interval] = lags[series] as number;
    };
    keepIfHighest();
    for (const { partition, by: byRecords, byBytes } of byInterval.get(interval) ?? []) {
      const by = grid.isInBytes ? byBytes : byRecords;
      (lags[grid.ofPartition.get(partition) as number] as number) += by;
      total += by;
      keepIfHighest();
    }
    peak = Math.max(peak, highest);
  }
  const byPartition = [...groupBy(changes, ({ partition }) => partition)];
  const partitions = byPartition.map(([name, own]) => [name, peaksOver(own, grid)]);
  return { peak, records, partitions: Object.fromEntries(partitions) };
}

/** `changes` are those of one reader in one partition. */
function peaksOver(changes: readonly LagChange[], { step, isInBytes }: Grid): RecordedSteps {
  const peaks = new Map<number, number>();
  let lag = 0;
  for (const [interval, own] of groupBy(changes, ({ at }) => Math.floor(at / step))) {
    let highest = lag;
    for (const { by, byBytes } of own) {
      lag += isInBytes ? byBytes : by;
      highest = Math.max(highest, lag);
    }
    peaks.set(interval, highest).set(interval + 1, lag);
  }
  const steps = [...peaks].filter(([, peak], i, all) => peak !== all[i - 1]?.[1]);
  return { intervals: steps.map(([interval]) => interval), values: steps.map(([, peak]) => peak) };
}
