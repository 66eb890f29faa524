/** Keeps the peaks of the readers' lag. `read-stalls.ts` counts the records that wait. */

import { type Micros, SECOND } from "../../../sim/index.ts";
import { NO_VOLUME, type Volume } from "../../volume.ts";
import type { Backlog, Lag } from "../outcome.ts";
import { partitionNameOf } from "../records/topic-incarnations.ts";

/** A reader's lag over all of its partitions. */
export interface Total {
  readonly client: string;
  records: number;
  volume: Volume;
  /** When the lag was last zero. */
  since: Micros;
  peak: { records: number; volume: Volume; at: Micros; since: Micros; caughtUpAt: Micros | null };
}

/** A reader's lag in one partition. */
export interface PartitionLag {
  readonly total: Total;
  readonly key: string;
  lag: number;
  volume: Volume;
}

/** A reader's lag in one partition rose or fell. */
export interface LagChange {
  readonly at: Micros;
  readonly client: string;
  readonly partition: string;
  readonly by: number;
  /** The change in the bytes of producers with a `throughput`. */
  readonly byBytes: number;
}

/** A reader has caught up once its lag is down to this share of the peak. */
const CAUGHT_UP = 0.05;
/** A smaller or younger backlog is ordinary latency. */
const BACKLOG_FROM = { records: 10, age: SECOND };

export class Lags {
  readonly #totals: Total[] = [];
  readonly #onChange: ((change: LagChange) => void) | undefined;
  largest: Lag | null = null;
  /** The peak of each reader in each partition. */
  readonly peaks = new Map<PartitionLag, Lag>();

  constructor(onChange?: (change: LagChange) => void) {
    this.#onChange = onChange;
  }

  addReader(client: string): Total {
    const total = {
      client,
      records: 0,
      volume: NO_VOLUME,
      since: 0,
      peak: { records: 0, volume: NO_VOLUME, at: 0, since: 0, caughtUpAt: null },
    };
    this.#totals.push(total);
    return total;
  }

  set(of: PartitionLag, lag: number, at: Micros, volume: Volume): void {
    if (lag === of.lag) return;
    const { total } = of;
    this.#onChange?.({
      at,
      client: total.client,
      partition: partitionNameOf(of.key),
      by: lag - of.lag,
      byBytes: volume.bytes - of.volume.bytes,
    });
    if (total.records === 0) total.since = at;
    total.records += lag - of.lag;
    of.lag = lag;
    if (volume !== of.volume) {
      total.volume = {
        records: total.volume.records + volume.records - of.volume.records,
        bytes: total.volume.bytes + volume.bytes - of.volume.bytes,
      };
      of.volume = volume;
    }
    const { client, records, peak, since } = total;
    if (records > peak.records)
      total.peak = { records, volume: total.volume, at, since, caughtUpAt: null };
    else if (records <= peak.records * CAUGHT_UP) peak.caughtUpAt ??= at;
    if (lag <= (this.peaks.get(of)?.records ?? 0)) return;
    const highest = {
      records: lag,
      partition: partitionNameOf(of.key),
      client,
      at,
      ...(volume.records > 0 && { volume }),
    };
    this.peaks.set(of, highest);
    if (lag > (this.largest?.records ?? 0)) this.largest = highest;
  }

  /** Returns the peak of each reader that fell behind, largest first. */
  backlogs(): Backlog[] {
    return this.#totals
      .filter(({ peak }) => peak.records >= BACKLOG_FROM.records)
      .filter(({ peak }) => peak.at - peak.since >= BACKLOG_FROM.age)
      .map(({ client, records: left, volume: volumeLeft, peak }) => {
        const { records, volume, at, caughtUpAt } = peak;
        return {
          client,
          records,
          at,
          caughtUpAt,
          left,
          ...(volume.records > 0 && { volume }),
          ...(volumeLeft.records > 0 && { volumeLeft }),
        };
      })
      .sort((a, b) => b.records - a.records);
  }
}
