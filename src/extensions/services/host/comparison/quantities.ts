/** Distinguishes quantities from the values that only stamp an entry, such as times and random IDs. */
import type { Micros } from "../../../../sim/index.ts";
import { type Difference, without } from "./differences.ts";

const RANDOM_ID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?=\d*[a-f])[0-9a-f]{16,}/gi;
const DATE = /\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::?\d\d)?)?)?/g;
const DATE_IN_WORDS =
  /\d{1,2}[/.]\d{1,2}[/.]\d{4}|(\d{1,2} [a-z]{3,9}|[a-z]{3,9} \d{1,2},?) 20\d\d/gi;
const TIME_OF_DAY = /\d{1,2}:\d\d(:\d\d(\.\d+)?)?/g;
/** The seconds, milliseconds, microseconds or nanoseconds since 1970, from 2014 to 2065. */
const EPOCH = /(?<![\d.])(1[4-9]|2\d)\d{8}(\d{3}){0,3}(\.\d+)?(?!\d)/g;
const NUMBER = /-?\d+(\.\d+)?(e[+-]\d+)?/g;
const DAY_OF_1970 = 719_484;
const DAY_MS = 86_400_000;

const withoutTimes = (text: string): string =>
  [DATE, DATE_IN_WORDS, TIME_OF_DAY, EPOCH].reduce((rest, time) => rest.replace(time, "@"), text);

const withoutStamps = (text: string): string => withoutTimes(text.replace(RANDOM_ID, "#"));

/** True if two values differ in more than their times. */
export const differBeyondTimes = (a: string, b: string): boolean =>
  withoutTimes(a) !== withoutTimes(b);

/** True if two values have the same form but other numbers, or if one continues the other. */
export function differInQuantity(a: string, b: string): boolean {
  const own = withoutStamps(a);
  const other = withoutStamps(b);
  const ownForm = own.replace(NUMBER, "0");
  const otherForm = other.replace(NUMBER, "0");
  return own !== other && (ownForm.startsWith(otherForm) || otherForm.startsWith(ownForm));
}

/** The days since 1970, up to the year 2099. Counting from March puts the leap day last. */
function dayOf(date: string): number {
  const [year = 0, month = 0, day = 0] = date.slice(0, 10).split("-").map(Number);
  const daysOfYears = Math.floor(365.25 * (month < 3 ? year - 1 : year));
  const daysOfMonths = Math.round(30.6 * ((month + 9) % 12));
  return daysOfYears + daysOfMonths + day - DAY_OF_1970;
}

/** In milliseconds. A date counts without its time of day. */
function timesIn(text: string): number[] {
  const dates = (text.match(DATE) ?? []).map((date) => dayOf(date) * DAY_MS);
  const epochs = (text.match(EPOCH) ?? []).map((digits) => Number(digits.slice(0, 10)) * 1000);
  return [...dates, ...epochs];
}

/** True if a field differs only as a stamp could in a trial that took this long. */
export function isOnlyStamped({ actual, expected }: Difference, elapsed: Micros): boolean {
  const own = without(actual, expected);
  const usual = without(expected, actual);
  if (own.some((value) => usual.some((other) => differInQuantity(value, other)))) return false;
  // A date that each input extends, such as the end of a subscription, moves further than the clock.
  const latest = (values: readonly string[]): number => Math.max(0, ...values.flatMap(timesIn));
  return Math.abs(latest(own) - latest(usual)) <= elapsed / 1000 + DAY_MS;
}
