/** `auto.offset.reset`: where a consumer without a position starts [CON-1, CL4-5]. */
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from "../../../protocol/constants.ts";

/** Since 4.0, `by_duration:PT1H` means the first record that is at most an hour old. */
export type ResetStrategy = "earliest" | "latest" | `by_duration:${string}`;

/** An ISO 8601 duration as Java parses it, from days to fractions of a second. */
export const BY_DURATION =
  /^by_duration:P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d*)?)S)?)?$/i;
const MILLIS_OF_PARTS = [86_400_000, 3_600_000, 60_000, 1_000];

/** Returns null for `none`. Throws RangeError on an invalid value. */
export function resetPolicy(value: string): ResetStrategy | null {
  if (value === "earliest" || value === "latest") return value;
  if (value === "none") return null;
  if (BY_DURATION.test(value)) return value as ResetStrategy;
  throw new RangeError(
    `auto.offset.reset must be earliest, latest, none or such as by_duration:PT1H, not "${value}"`,
  );
}

/** The timestamp for the ListOffsets request. */
export function timestampOf(strategy: ResetStrategy, wallMillis: number): number {
  if (strategy === "earliest") return EARLIEST_TIMESTAMP;
  if (strategy === "latest") return LATEST_TIMESTAMP;
  const parts = BY_DURATION.exec(strategy)?.slice(1) ?? [];
  const ago = MILLIS_OF_PARTS.reduce((sum, millis, i) => sum + millis * Number(parts[i] ?? 0), 0);
  // A trial's clock may start in 1970, and negative timestamps have special meanings.
  return Math.max(0, wallMillis - Math.round(ago));
}
