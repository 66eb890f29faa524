/** Compares the end state of a trial with that of a run without faults, field by field. */
import { plural } from "../../../../src/util/numbers.ts";
import { COUNT, type EndState, type Field, isReplacingCall, SHARED } from "./end-state.ts";

export interface Difference extends Omit<Field, "values"> {
  /** The field's name in an end state. */
  readonly name: string;
  readonly owner: string;
  readonly actual: readonly string[];
  readonly expected: readonly string[];
}

const LONGEST_VALUE = 40;

/** Returns the values of `list` that are left once each of `others` has cancelled one. */
export function without(list: readonly string[], others: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const value of others) counts.set(value, (counts.get(value) ?? 0) + 1);
  return list.filter((value) => {
    const count = counts.get(value) ?? 0;
    counts.set(value, count - 1);
    return count <= 0;
  });
}

/** Returns an entry for each field and owner whose values differ in any way. */
export function differencesOf(trial: EndState, twin: EndState): Difference[] {
  return [...new Map([...twin, ...trial])].flatMap(([name, { values: _, ...field }]) => {
    const [own, other] = [trial.get(name)?.values, twin.get(name)?.values];
    return [...new Set([...(other?.keys() ?? []), ...(own?.keys() ?? [])])].flatMap((owner) => {
      const [actual, expected] = [own?.get(owner) ?? [], other?.get(owner) ?? []];
      const isSame =
        actual.length === expected.length && actual.every((value, i) => value === expected[i]);
      return isSame ? [] : { ...field, name, owner, actual, expected };
    });
  });
}

/** At-least-once delivery may repeat a record, and HTTP allows a repeated PUT or DELETE. */
export function mayRepeat({ kind, place }: Difference): boolean {
  return kind === "record" || isReplacingCall(place);
}

export function isMessage({ kind }: Pick<Field, "kind">): boolean {
  return kind === "record" || kind === "call";
}

export function isHeader(field: Pick<Field, "kind" | "path">): boolean {
  return isMessage(field) && field.path.startsWith("headers.");
}

/** True if the trial only has more copies of the expected values, in a place that may get repeats. */
export function isRepeat(difference: Difference): boolean {
  const { actual, expected } = difference;
  const known = new Set(expected);
  return (
    mayRepeat(difference) &&
    actual.every((value) => known.has(value)) &&
    without(expected, actual).length === 0
  );
}

/** The sorted values of a field, whichever input has which. */
export function allValuesIn(state: EndState, { name }: Difference): string[] {
  return [...(state.get(name)?.values.values() ?? [])].flat().sort();
}

/** True if all twins agree on a field's values, whichever input has which, and the trial has others. */
export function differsFromAll(
  difference: Difference,
  trial: EndState,
  twins: readonly EndState[],
): boolean {
  const allValues = (state: EndState): string[] => allValuesIn(state, difference);
  const [usual = [], ...others] = twins.map(allValues);
  if (others.some((values) => JSON.stringify(values) !== JSON.stringify(usual))) return false;
  const own = allValues(trial);
  const extra = without(own, usual).filter(
    (value) => !mayRepeat(difference) || !usual.includes(value),
  );
  return without(usual, own).length + extra.length > 0;
}

/** It is rounded, so that the order of the additions does not change it. */
export function sumOf(values: readonly string[]): number {
  return Number(values.reduce((sum, value) => sum + Number(value), 0).toPrecision(12));
}

/** True if the trial may have spread the same inputs over other shared entries. */
export function mayBeRegrouped({ owner, actual, expected }: Difference): boolean {
  return (
    owner === SHARED && (actual.length !== expected.length || sumOf(actual) === sumOf(expected))
  );
}

export function valuesIn(state: EndState, { name, owner }: Difference): string[] {
  return state.get(name)?.values.get(owner) ?? [];
}

export function isSameIn(states: readonly EndState[], field: Difference): boolean {
  return new Set(states.map((state) => JSON.stringify(valuesIn(state, field)))).size === 1;
}

/** True if twins whose inputs came at different times agree on a field, or on a sum that the trial lacks. */
export function differsAtAnyPace(
  field: Difference,
  trial: EndState,
  twins: readonly EndState[],
): boolean {
  if (isSameIn(twins, field)) return true;
  const sums = new Set(twins.map((twin) => sumOf(valuesIn(twin, field))));
  return sums.size === 1 && !sums.has(sumOf(valuesIn(trial, field)));
}

/** The name that users see, and write in `compare.ignore`. */
export function labelOf({ name }: Pick<Difference, "name">): string {
  return name.replace(/^table /, "");
}

/** A value as a result shows it. It is masked before it is shortened. */
export function quoted(value: string | undefined, mask: (text: string) => string): string {
  const text = mask(value ?? "missing").replace(/\s+/g, " ");
  return text.length > LONGEST_VALUE ? `${text.slice(0, LONGEST_VALUE)}...` : text;
}

/** `cause` is what the twin lacks, such as `the crash`. */
export function formatDifference(
  difference: Difference,
  cause: string,
  mask: (text: string) => string,
): string {
  const { kind, place, path, owner, actual, expected } = difference;
  const scope = owner === SHARED ? "" : ` for input ${owner}`;
  if (path === COUNT)
    return `${place} has ${plural(actual.length, kind)}${scope}, and ${expected.length} without ${cause}`;
  const [[own], [other = expected[0]]] = [without(actual, expected), without(expected, actual)];
  return `${mask(labelOf(difference))} is ${quoted(own, mask)}${scope}, and ${quoted(other, mask)} without ${cause}`;
}
