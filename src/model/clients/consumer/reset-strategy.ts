/** `auto.offset.reset`: where a consumer goes that has no position [CON-1, CL4-5]. */
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from "../../../protocol/constants.ts";

/** `by_duration:PT1H`, since 4.0: to the first record that is an hour old at most. */
export type ResetStrategy = "earliest" | "latest" | `by_duration:${string}`;

/** A duration of ISO 8601 as Java takes it, from days to fractions of a second. */
export const BY_DURATION =
  /^by_duration:P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d*)?)S)?)?$/i;
const MILLIS_OF_PARTS = [86_400_000, 3_600_000, 60_000, 1_000];

/** null is `none`. Throws RangeError on anything else. */
export function resetPolicy(value: string): ResetStrategy | null {
  if (value === "earliest" || value === "latest") return value;
  if (value === "none") return null;
  if (BY_DURATION.test(value)) return value as ResetStrategy;
  throw new RangeError(
    `auto.offset.reset must be earliest, latest, none or such as by_duration:PT1H, not "${value}"`,
  );
}

/** What ListOffsets is asked for. */
export function timestampOf(strategy: ResetStrategy, wallMillis: number): number {
  if (strategy === "earliest") return EARLIEST_TIMESTAMP;
  if (strategy === "latest") return LATEST_TIMESTAMP;
  const parts = BY_DURATION.exec(strategy)?.slice(1) ?? [];
  const ago = MILLIS_OF_PARTS.reduce((sum, millis, i) => sum + millis * Number(parts[i] ?? 0), 0);
  // A trial's clock may begin in 1970, and negative timestamps mean something else.
  return Math.max(0, wallMillis - Math.round(ago));
}
