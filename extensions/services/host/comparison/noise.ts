/** What differs between a twin and its controls, which got the same inputs in the same order. */
import { getOrCreate } from "../../../../src/util/maps.ts";
import { SEQUENCE_GAP } from "../neighbors/service-host.ts";
import { type Difference, differencesOf, mayRepeat, without } from "./differences.ts";
import { COUNT, type EndState, SHARED } from "./end-state.ts";
import { isTime } from "./quantities.ts";

/** What varies for one input may vary for any other, but says nothing about the shared entries. */
const scopeOf = ({ name, owner }: Difference): string => `${name} ${owner === SHARED}`;

function isAbsence({ path, actual, expected }: Difference): boolean {
  return path !== COUNT && (actual.length === 0 || expected.length === 0);
}

function isRenumbered({ actual, expected }: Difference): boolean {
  const hasGap = (value: string): boolean =>
    value.match(/\d+/g)?.some((digits) => Number(digits) >= SEQUENCE_GAP) === true;
  return actual.length === expected.length && without(actual, expected).every(hasGap);
}

/** True if a number is about as large as one that has varied. It may have been in every run by chance. */
function isLikeAny(value: string, varied: ReadonlySet<string>): boolean {
  const ratios = [...varied].map((other) => Number(value) / Number(other));
  return ratios.some((ratio) => ratio >= 1 / 2 && ratio <= 2 && !isTime(value));
}

export class Noise {
  /** The names of the fields that have varied. */
  readonly fields = new Set<string>();
  readonly #twin: EndState;
  /** By scope: the values that only one of two runs had. One column may hold both a time and a total. */
  readonly #values = new Map<string, Set<string>>();
  /** The scopes in which the number of values has varied. */
  readonly #counts = new Set<string>();

  constructor(twin: EndState) {
    this.#twin = twin;
  }

  /** A gap in a sequence may break inputs that name a row, so such a control counts only for its numbers. */
  add(control: EndState, hasAdvancedSequences: boolean): void {
    const differences = differencesOf(control, this.#twin);
    this.#addAll(hasAdvancedSequences ? differences.filter(isRenumbered) : differences, control);
  }

  #addAll(differences: readonly Difference[], control: EndState): void {
    for (const difference of differences) {
      const { name, place, path, owner, actual, expected } = difference;
      // A key that has expired in one run says nothing about its value.
      const isInBoth = [control, this.#twin].every((state) => state.get(place)?.values.has(owner));
      if (path !== COUNT && !isInBoth) continue;
      this.fields.add(name);
      if (actual.length !== expected.length) this.#counts.add(scopeOf(difference));
      const values = getOrCreate(this.#values, scopeOf(difference), () => new Set<string>());
      // A field that is named after the date is absent in the control, whatever its value.
      if (isAbsence(difference)) continue;
      for (const value of [...without(expected, actual), ...without(actual, expected)])
        values.add(value);
    }
  }

  /**
   * Takes a control whose services see each input late. It shows the numbers that depend on a delay, even if
   * they are rounded. It does not count if the delay has changed what the services did.
   */
  addDelayed(control: EndState): void {
    const differences = differencesOf(control, this.#twin);
    const isOtherNumber = ({ actual, expected }: Difference): boolean =>
      actual.length === expected.length && !Number.isNaN(Number(without(actual, expected)[0]));
    if (differences.every(({ path }) => path !== COUNT))
      this.#addAll(differences.filter(isOtherNumber), control);
  }

  /** Returns the differences that are noise. An entry that may be absent takes its fields with it. */
  among(differences: readonly Difference[]): Difference[] {
    const optional = differences.filter((count) => count.path === COUNT && this.#explains(count));
    return differences.filter(
      (field) =>
        this.#explains(field) ||
        optional.some(({ place, owner }) => place === field.place && owner === field.owner),
    );
  }

  #explains(difference: Difference): boolean {
    const { actual, expected } = difference;
    const values = this.#values.get(scopeOf(difference));
    if (values === undefined) return false;
    if (isAbsence(difference)) return this.#counts.has(scopeOf(difference));
    const surplus = actual.length - expected.length;
    const hasUsualCount =
      surplus === 0 || (surplus > 0 && expected.length > 0 && mayRepeat(difference));
    return (
      (hasUsualCount || this.#counts.has(scopeOf(difference))) &&
      without(expected, actual).every((value) => values.has(value) || isLikeAny(value, values))
    );
  }
}
