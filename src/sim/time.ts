/**
 * Virtual time, as an integer number of microseconds since the start of the simulation.
 *
 * A double holds integers exactly up to 2^53, which allows 285 years. Nothing here reads a real
 * clock.
 */

/** Virtual microseconds. */
export type Micros = number;

export const MILLISECOND: Micros = 1_000;
export const SECOND: Micros = 1_000_000;

/** Converts seconds to microseconds, rounding down. */
export function seconds(count: number): Micros {
  return Math.floor(count * SECOND);
}

/** Formats a time as `12.482s`, or as `12.482031s` with six digits. */
export function formatTime(at: Micros, digits: 3 | 6 = 3): string {
  const whole = Math.floor(at / SECOND);
  const fraction = String(at - whole * SECOND).padStart(6, "0");
  return `${whole}.${fraction.slice(0, digits)}s`;
}

const UNITS = new Map<string, Micros>([
  ["us", 1],
  ["ms", MILLISECOND],
  ["s", SECOND],
  ["m", 60 * SECOND],
  ["h", 3600 * SECOND],
  ["d", 86_400 * SECOND],
]);

/**
 * Parses a duration such as `500ms`, `1.5s` or `2m` into microseconds. Returns null if it is
 * invalid.
 */
export function parseDuration(text: string): Micros | null {
  const match = /^(\d+(?:\.\d+)?)\s*(us|ms|s|m|h|d)$/.exec(text.trim());
  if (match === null) return null;
  return Math.round(Number(match[1]) * (UNITS.get(match[2] as string) as Micros));
}

/** Formats a duration in its shortest form, such as `1.5s` for 1500 ms. */
export function formatDuration(duration: Micros): string {
  for (const unit of ["h", "m", "s", "ms"]) {
    const size = UNITS.get(unit) as Micros;
    if (duration >= size && duration % (size / (unit === "ms" ? 1 : 10)) === 0) {
      const count = duration / size;
      if (count < 1000 || unit === "h") return `${count}${unit}`;
    }
  }
  return duration % MILLISECOND === 0 ? `${duration / MILLISECOND}ms` : `${duration}us`;
}
