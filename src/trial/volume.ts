/**
 * Gives figures in bytes for the producers that have a `throughput`, and for the topics' existing data. Every
 * count includes their large records, and a volume says which part of the count they are.
 */
import { formatSize } from "../util/format-size.ts";
import { grouped, plural } from "../util/numbers.ts";
import type { RecordFigure } from "./outcome/harm-names.ts";

/** The part of a count of records that producers with a `throughput` sent, or that is existing data. */
export interface Volume {
  /** How many of the counted records they are. */
  readonly records: number;
  /** The size of those records. */
  readonly bytes: number;
  /** The part of them that is existing data, if any. Each of its batches counts as a record. */
  readonly existing?: Volume;
}

/** The volume of each figure. A figure that counts no such record is absent. */
export type Volumes = {
  readonly [Figure in RecordFigure | "acknowledged" | "deleted"]?: Volume;
};

/** A count of records with its volume. */
export interface Amount {
  readonly records: number;
  /** The part that producers with a `throughput` sent. Absent if there is none. */
  readonly volume?: Volume | undefined;
}

export const NO_VOLUME: Volume = { records: 0, bytes: 0 };

/** `sizes` has 0 for each ordinary record. */
export function volumeOf(sizes: Iterable<number>): Volume | undefined {
  const volume = { records: 0, bytes: 0 };
  for (const size of sizes) {
    if (size > 0) volume.records++;
    volume.bytes += size;
  }
  return volume.records === 0 ? undefined : volume;
}

export function sumVolumes(volumes: readonly (Volume | undefined)[]): Volume | undefined {
  return volumes.reduce(
    (sum, own) => (sum && own ? combined(sum, own, 1) : (sum ?? own)),
    undefined,
  );
}

/** Adds or subtracts `b`. */
function combined(a: Volume = NO_VOLUME, b: Volume = NO_VOLUME, sign: 1 | -1 = 1): Volume {
  const existing = (a.existing ?? b.existing) && combined(a.existing, b.existing, sign);
  return {
    records: a.records + sign * b.records,
    bytes: a.bytes + sign * b.bytes,
    ...(existing && existing.records > 0 && { existing }),
  };
}

export function sumAmounts(amounts: readonly Amount[]): Amount {
  const volume = sumVolumes(amounts.map((amount) => amount.volume));
  const records = amounts.reduce((sum, amount) => sum + amount.records, 0);
  return { records, ...(volume && { volume }) };
}

/** Returns what is left of an amount without one of its parts. */
export function without(whole: Amount, part: Amount): Amount {
  const volume = combined(whole.volume, part.volume, -1);
  return { records: whole.records - part.records, ...(volume.records > 0 && { volume }) };
}

/** Returns the part of an amount that clients sent during the load. */
export function withoutExisting(amount: Amount): Amount {
  const existing = amount.volume?.existing;
  if (existing === undefined) return amount;
  return without(amount, { records: existing.records, volume: { ...existing, existing } });
}

/** Adds up each figure. */
export function addVolumes(a: Volumes, b: Volumes = {}): Volumes {
  const figures = Object.keys({ ...a, ...b }) as (keyof Volumes)[];
  return Object.fromEntries(figures.map((figure) => [figure, sumVolumes([a[figure], b[figure]])]));
}

/** Returns one figure of a trial, a topic or a campaign. */
export function amountIn<Figure extends keyof Volumes>(
  counts: { readonly [Name in Figure]?: number } & { readonly volumes?: Volumes | undefined },
  figure: Figure,
): Amount {
  const records: number | undefined = counts[figure];
  return { records: records ?? 0, volume: counts.volumes?.[figure] };
}

/** Returns the mean size of the acknowledged records, unless some of them are ordinary ones. */
export function recordBytesOf(
  counts: { readonly acknowledged: number; readonly volumes?: Volumes } | undefined,
): number | undefined {
  const volume = counts?.volumes?.acknowledged;
  return volume && volume.records === counts.acknowledged
    ? volume.bytes / volume.records
    : undefined;
}

/** For example `12 records`, `1.5 GB`, `1.5 GB and 12 records` or `2 GB of existing data`. */
export function formatAmount({ records, volume }: Amount, noun = "record"): string {
  if (volume?.existing !== undefined) {
    const rest = withoutExisting({ records, volume });
    const others = rest.records > 0 ? ` and ${formatAmount(rest, noun)}` : "";
    return `${formatSize(volume.existing.bytes)} of existing data${others}`;
  }
  if (volume === undefined) return plural(records, noun);
  const others = records - volume.records;
  return `${formatSize(volume.bytes)}${others > 0 ? ` and ${plural(others, noun)}` : ""}`;
}

/** Like `formatAmount`, but a count of ordinary records alone has no noun. */
export function briefAmount(amount: Amount): string {
  return amount.volume === undefined ? grouped(amount.records) : formatAmount(amount);
}

/** For example `12 acknowledged records`, or `1.5 GB and 12 records acknowledged`. */
export function formatQualified(amount: Amount, participle: string): string {
  return amount.volume === undefined
    ? plural(amount.records, `${participle} record`)
    : `${formatAmount(amount)} ${participle}`;
}

/** For example `3 sends failed`, or `sends of 1.5 GB failed`. */
export function formatSends(amount: Amount, verb: string): string {
  return amount.volume === undefined
    ? `${plural(amount.records, "send")} ${verb}`
    : `sends of ${formatAmount(amount)} ${verb}`;
}
