/** Distinguishes quantities from the values that only stamp an entry, such as times and random IDs. */
import type { Micros } from "../../../../src/sim/index.ts";
import { type Difference, without } from "./differences.ts";
import type { Entry } from "./end-state.ts";

const RANDOM_ID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?=\d*[a-f])[0-9a-f]{16,}/gi;
const DATE = /\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::?\d\d)?)?)?/g;
const COMPACT_DATE = /(?<![\d.])20\d\d[01]\d[0-3]\dT?[0-2]\d[0-5]\d[0-5]\d(\.?\d{3})?(?!\d)/g;
const DATE_IN_WORDS =
  /\d{1,2}[/.]\d{1,2}[/.]\d{4}|(\d{1,2} [a-z]{3,9}|[a-z]{3,9} \d{1,2},?) 20\d\d/gi;
const TIME_OF_DAY = /\d{1,2}:\d\d(:\d\d(\.\d+)?)?/g;
/** The seconds, milliseconds, microseconds or nanoseconds since 1970, from 2014 to 2065. */
const EPOCH = /(?<![\d.])(1[4-9]|2\d)\d{8}(\d{3}){0,3}(\.\d+)?(?!\d)/g;
/** An ID that is made of a time and a random part, once the time has been replaced. */
const TIME_WITH_SUFFIX = /@[-_]\w+/g;
/** The second half of a time in Protobuf, Java, Firestore or C. */
const FRACTION = /(^|[._])(nanos?|nanoseconds|nsec|micros|usec)$/i;
/** The year, month, day, hour and minute, with which Jackson's array for a time starts. */
const TIME_ARRAY = /^20\d\d(,\d\d?){4}/;
const DIGITS_OF_DATES = [0, 6, 8];
const DIGITS_OF_TIME = /^([0-2]\d)([0-5]\d)([0-5]\d)(\d{3}){0,3}$/;
const WHOLE_NUMBER = /^\d+$/;
const NUMBER = /-?\d+(\.\d+)?(e[+-]\d+)?/g;
/** The milliseconds in each unit of time, from nanoseconds to seconds. */
export const UNITS = [1e-6, 1e-3, 1, 1000];
const DAY_OF_1970 = 719_484;
const DAY_MS = 86_400_000;
/** Rounding and the latencies of another run change a time by less than this. */
const TOLERANCE_MS = 1000;

const withoutTimes = (text: string): string =>
  [DATE, COMPACT_DATE, DATE_IN_WORDS, TIME_OF_DAY, EPOCH].reduce(
    (rest, time) => rest.replace(time, "@"),
    text,
  );

const withoutStamps = (text: string): string =>
  withoutTimes(text.replace(RANDOM_ID, "#")).replace(TIME_WITH_SUFFIX, "#");

export const isTime = (text: string): boolean => withoutTimes(text) === "@";

/** A large amount may look like a time, but two times of one trial are close. */
function areDistantNumbers(a: string, b: string): boolean {
  if (![a, b].every((text) => WHOLE_NUMBER.test(text))) return false;
  const [own, other] = [a, b].map((text) => timesIn(text)[0]);
  if (own === undefined && other === undefined) return false;
  return own === undefined || other === undefined || Math.abs(own - other) > DAY_MS;
}

/** True if two values differ in more than their times. */
export const differBeyondTimes = (a: string, b: string): boolean =>
  areDistantNumbers(a, b) || withoutTimes(a) !== withoutTimes(b);

/** True if two values have the same form but other numbers, or if one continues the other. */
export function differInQuantity(a: string, b: string): boolean {
  if (areDistantNumbers(a, b)) return true;
  const own = withoutStamps(a);
  const other = withoutStamps(b);
  const ownForm = own.replace(NUMBER, "0");
  const otherForm = other.replace(NUMBER, "0");
  return own !== other && (ownForm.startsWith(otherForm) || otherForm.startsWith(ownForm));
}

/** True if a field is a part of a time that is written as several numbers. */
export function isPartOfTime(path: string, { fields }: Pick<Entry, "fields">): boolean {
  const parentOf = (child: string): string => child.replace(/[^.]*$/, "");
  const parts = fields.filter(([other]) => parentOf(other) === parentOf(path));
  const values = parts.map(([, text]) => text);
  if (FRACTION.test(path)) return values.some(isTime);
  return path.endsWith("*") && TIME_ARRAY.test(values.join());
}

/** True if each number in a value is greater than in another by one of these times, in any unit. */
export function isLaterBy(value: string, other: string, millis: readonly number[]): boolean {
  // An amount may look like a time, so a plain number has to move like one too.
  const compared = (text: string): string => (WHOLE_NUMBER.test(text) ? text : withoutStamps(text));
  const numbersIn = (text: string): number[] => (compared(text).match(NUMBER) ?? []).map(Number);
  const formOf = (text: string): string => compared(text).replace(NUMBER, "0");
  const others = numbersIn(other);
  const isShift = (by: number): boolean =>
    by === 0 ||
    UNITS.some((unit) => millis.some((time) => Math.abs(by * unit - time) <= TOLERANCE_MS));
  return (
    formOf(value) === formOf(other) &&
    numbersIn(value).every((number, i) => isShift(number - (others[i] as number)))
  );
}

/** Reads the digits of a value as hours, minutes and seconds, perhaps between a date and a fraction. */
function timesOfDayIn(text: string): number[] {
  const digits = text.replace(/\D/g, "");
  return DIGITS_OF_DATES.map((length) => {
    const [, hour, minute, second] = DIGITS_OF_TIME.exec(digits.slice(length)) ?? [];
    return ((Number(hour) * 60 + Number(minute)) * 60 + Number(second)) * 1000;
  });
}

/** True if a value is a later time of day than another by one of these times, whatever its separators are. */
export function isLaterInDayBy(value: string, other: string, millis: readonly number[]): boolean {
  const others = timesOfDayIn(other);
  return timesOfDayIn(value).some((time, i) => {
    const by = (time - (others[i] as number) + DAY_MS) % DAY_MS;
    return millis.some((shift) => Math.abs(by - (shift % DAY_MS)) <= TOLERANCE_MS);
  });
}

/** The milliseconds since 1970, up to the year 2099. Counting from March puts the leap day last. */
function millisOf(date: string): number {
  const parts = date.slice(0, 19).split(/\D/).map(Number);
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = parts;
  const daysOfYears = Math.floor(365.25 * (month < 3 ? year - 1 : year));
  const daysOfMonths = Math.round(30.6 * ((month + 9) % 12));
  const days = daysOfYears + daysOfMonths + day - DAY_OF_1970;
  return days * DAY_MS + ((hour * 60 + minute) * 60 + second) * 1000;
}

function timesIn(text: string): number[] {
  const dates = (text.match(DATE) ?? []).map(millisOf);
  const epochs = (text.match(EPOCH) ?? []).map((digits) => Number(digits.slice(0, 10)) * 1000);
  return [...dates, ...epochs];
}

/** True if a field differs only as a stamp could, given that a fault has delayed its write by up to `delay`. */
export function isOnlyStamped({ actual, expected }: Difference, delay: Micros): boolean {
  const own = without(actual, expected);
  const usual = without(expected, actual);
  const unreadable = (text: string): string =>
    text.replace(RANDOM_ID, "#").replace(DATE, "@").replace(EPOCH, "@");
  if (without(own.map(unreadable), usual.map(unreadable)).length > 0) return false;
  // A date that each input extends, such as the end of a subscription, moves further than the clock.
  const latest = (values: readonly string[]): number => Math.max(0, ...values.flatMap(timesIn));
  return Math.abs(latest(own) - latest(usual)) <= delay / 1000 + TOLERANCE_MS;
}
