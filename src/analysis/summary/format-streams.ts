/** Formats the results of a stream application for screens and reports. */
import type { RecordEffect, StreamAccount, WrongWindow } from "../../checks/stream-account.ts";
import { formatDuration, MILLISECOND } from "../../sim/index.ts";
import { grouped, plural } from "../../util/numbers.ts";

/** Returns headline phrases such as `27 records counted twice`. */
export function streamFlaws(account: StreamAccount | undefined): string[] {
  if (account === undefined) return [];
  const { twice, missed, late, window } = account;
  const plain = window === null;
  return [
    twice === 0 ? "" : `${plural(twice, "record")} ${plain ? "processed" : "counted"} twice`,
    missed === 0 ? "" : `${plural(missed, "record")} not ${plain ? "processed" : "counted"}`,
    late === 0 ? "" : `${plural(late, "record")} too late to be counted`,
  ].filter((words) => words !== "");
}

/** Summarizes the application's output in one line. */
export function formatStreamAccount(account: StreamAccount): string {
  const { from, results, records, wrongCount, window, formerResults, deletedResults } = account;
  const to = deletedResults
    ? `${account.to} (${grouped(deletedResults)} since deleted)`
    : account.to;
  const how = formatGuarantee(account);
  const input = `${plural(records, "record")} of ${from}`;
  const former = formerResults ? `, and ${grouped(formerResults)} for the deleted ${from}` : "";
  if (window === null) return `${plural(results, "result")} in ${to} for ${input}${former}; ${how}`;
  const span = formatDuration(window * MILLISECOND);
  const correct = records === 0 || account.unchecked ? "" : ", all correct";
  const right =
    wrongCount === 0
      ? `${plural(results, "count")} in ${to}${correct}`
      : `${grouped(wrongCount)} of ${plural(results, "count")} in ${to} wrong`;
  return `${right} (one per key per ${span}, from ${input}); ${how}`;
}

function formatGuarantee(account: StreamAccount): string {
  const { exactlyOnce, records, missed, twice, again, unchecked } = account;
  const guarantee = exactlyOnce ? "exactly once" : "at least once";
  const configured = `configured for ${guarantee}, which`;
  if (missed > 0 || (twice > 0 && exactlyOnce)) return `${configured} did not hold`;
  if (unchecked)
    return `${configured} was not checked for ${plural(unchecked, "record")} without a result`;
  if (records === 0) return `${configured} was not checked`;
  if (again === 0 || !exactlyOnce) return guarantee;
  return `${guarantee}, with ${plural(again, "record")} retried after an abort`;
}

/** `k4, 5s to 10s: 56 instead of 42`. */
export function formatWrongWindow({ shows, right, ...window }: WrongWindow): string {
  return `${formatWindow(window)}: ${shows === null ? "nothing" : grouped(shows)} instead of ${grouped(right)}`;
}

export function formatWindow({ key, from, to }: NonNullable<RecordEffect["window"]>): string {
  const time = (at: number) => formatDuration(at * MILLISECOND);
  return `${key}, ${from === 0 ? "0s" : time(from)} to ${time(to)}`;
}
