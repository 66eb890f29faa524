/** Formats amounts of bytes for display, in the decimal units that scenarios use. */

const UNITS = ["B", "KB", "MB", "GB", "TB", "PB"] as const;

/** Has at most three significant digits, as in `512 B`, `1.25 MB` and `50 GB`. */
export function formatSize(bytes: number): string {
  let amount = Number(bytes.toPrecision(3));
  let unit = 0;
  for (; amount >= 1000 && unit < UNITS.length - 1; unit++) amount /= 1000;
  return `${Number(amount.toPrecision(3))} ${UNITS[unit]}`;
}

/** For example `50MB/s`, which a scenario accepts. */
export function writtenRate(bytesPerSecond: number): string {
  return `${formatSize(bytesPerSecond).replace(" ", "")}/s`;
}
