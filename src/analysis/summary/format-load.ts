/** Formats the rates and the latency of a trial's load, and the networks that were saturated. */

import { bufferSettings, networkName, windowName } from "../../observe/saturation.ts";
import type { Load, SaturatedNetwork } from "../../trial/outcome/health/load.ts";
import { briefly } from "../../trial/phrases.ts";
import { formatSends, type Volume } from "../../trial/volume.ts";
import { formatSize } from "../../util/format-size.ts";
import { grouped, plural } from "../../util/numbers.ts";

/** The last sends are always in flight when the load ends, so a smaller shortfall is no news. */
const LOWER_RATE = 0.95;
/** A few records have no rate to speak of. */
const FEWEST_FOR_A_RATE = 20;
const NETWORKS_NAMED = 3;

/** For example `20 records/s; acknowledged after 15s (median), 45s (p99)`. */
export function formatLoad(load: Load | undefined): string {
  if (load === undefined) return "";
  const volume = load.volumes?.open.records ? load.volumes.open : undefined;
  const open =
    load.open > 0 ? `; ${formatSends({ records: load.open, volume }, "never ended")}` : "";
  return `${formatRates(load)}; ${formatAcknowledgments(load)}${open}`;
}

/** True if the cluster kept up with the load, and no send is left open. */
export function isLoadMet(load: Load | undefined): boolean {
  return load === undefined || (load.open === 0 && !isRateLower(load));
}

function isRateLower({ offered, achieved, volumes }: Load): boolean {
  const hasFewerBytes =
    volumes !== undefined && volumes.achieved.bytes < LOWER_RATE * volumes.offered.bytes;
  return achieved < LOWER_RATE * offered || hasFewerBytes;
}

function formatRates(load: Load): string {
  const { due, offered, achieved, volumes } = load;
  if (volumes !== undefined) {
    const { records, bytes } = volumes.due;
    const format = (all: number, large: Volume): string =>
      `${formatSize(large.bytes)}/s${due > records ? ` and ${formatRate(all - large.records)} records/s` : ""}`;
    const rate = format(offered, volumes.offered);
    const rates = isRateLower(load)
      ? `${rate} offered, ${format(achieved, volumes.achieved)} achieved`
      : rate;
    return `${rates} (${due > records ? "the bytes " : ""}as records of ${formatSize(bytes / records)})`;
  }
  if (due < FEWEST_FOR_A_RATE) return plural(due, "record");
  const rate = `${formatRate(offered)} records/s`;
  return isRateLower(load) ? `${rate} offered, ${formatRate(achieved)} achieved` : rate;
}

export function formatRate(perSecond: number): string {
  return perSecond >= 9.95
    ? grouped(Math.round(perSecond))
    : String(Number(perSecond.toPrecision(2)));
}

function formatAcknowledgments(load: Load): string {
  return load.acknowledged === 0 ? "none acknowledged" : formatPercentiles(load);
}

export function formatPercentiles({ p50, p99 }: Pick<Load, "p50" | "p99">): string {
  if (p50 === null) return "fewer than half acknowledged";
  return `acknowledged after ${briefly(p50)} (median), ${p99 === null ? "never" : briefly(p99)} (p99)`;
}

/** For example `b1's outbound network for 41.0s`. */
export function formatSaturation(networks: readonly SaturatedNetwork[] = []): string {
  const named = networks
    .slice(0, NETWORKS_NAMED)
    .map(
      ({ node, direction, peer, time }) =>
        `${peer === undefined ? networkName(node, direction) : windowName(node, peer)} for ${briefly(time)}`,
    );
  const settings = new Set(
    networks.flatMap(({ node, peer }) => (peer === undefined ? [] : bufferSettings(node, peer))),
  );
  const others = networks.length - named.length;
  return `${named.join(", ")}${others > 0 ? `, and ${plural(others, "other network")}` : ""}${settings.size > 0 ? ` (raise ${[...settings].join(", ")})` : ""}`;
}
