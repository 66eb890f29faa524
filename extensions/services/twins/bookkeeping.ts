/**
 * The traces that a fault may leave in a correct service: a gap in a cache, a header, a count of attempts,
 * or a field or place that only faults fill. No experiment proves them harmless, so they are limits, or
 * fail with `compare.strict`.
 */
import {
  allValuesIn,
  type Difference,
  isHeader,
  isMessage,
  without,
} from "../host/comparison/differences.ts";
import { COUNT, type EndState, SHARED } from "../host/comparison/end-state.ts";
import { endpointOf, leaves } from "../host/effects/items.ts";
import { hadOnlyCrashes } from "./run-inputs.ts";
import type { ServiceRun } from "./service-run.ts";

/** A smaller whole number may be a count of attempts. */
const SMALLEST_AMOUNT = 10;
/** A larger number may be a time. */
const LARGEST_AMOUNT = 1e9;

/** The outcome of comparing a trial with one twin and its controls. */
export interface ComparedStates {
  readonly differences: readonly Difference[];
  readonly expected: EndState;
  /** The names of the fields that vary without faults. */
  readonly varying: ReadonlySet<string>;
}

/** True if a value that only faults have written repeats an amount of its input, as a refund would. */
function hasAmount({ owner, actual }: Difference, expected: EndState): boolean {
  const isAmount = (number: number): boolean =>
    number < LARGEST_AMOUNT && (number >= SMALLEST_AMOUNT || !Number.isInteger(number));
  const magnitude = (text: string): number => Math.abs(Number(text));
  const known = [...expected.values()].flatMap(({ values }) => values.get(owner) ?? []);
  const amounts = new Set(known.map(magnitude).filter(isAmount));
  return owner !== SHARED && actual.some((value) => amounts.has(magnitude(value)));
}

const isSubset = (some: readonly string[], all: readonly string[]): boolean =>
  without(some, all).length === 0;

export class Bookkeeping {
  readonly #trial: ServiceRun;
  readonly #twin: ServiceRun;
  /** The values that the trial's failed lookups return without faults. */
  readonly #missedValues: ReadonlySet<string>;

  constructor(trial: ServiceRun, twin: ServiceRun) {
    this.#trial = trial;
    this.#twin = twin;
    const lookupsIn = ({ applications }: ServiceRun) =>
      (applications.http?.calls ?? []).filter(({ method }) => method === "GET");
    const endpoint = (url: string): string => endpointOf(url.replace(/\?.*/, ""));
    const failed = lookupsIn(trial).filter(({ status, lost }) => lost || status >= 400);
    const endpoints = new Set(failed.map(({ url }) => endpoint(url)));
    this.#missedValues = new Set(
      lookupsIn(twin)
        .filter(({ url }) => endpoints.has(endpoint(url)))
        .flatMap(({ answer }) => [...leaves(answer, "")].map(([, text]) => text)),
    );
  }

  /** True if the difference may be bookkeeping. */
  includes(difference: Difference, compared: ComparedStates): boolean {
    const { name, kind, place } = difference;
    const { expected } = compared;
    if (!expected.has(place)) return this.#isHarmlessPlace(difference, compared);
    if (isHeader(difference)) return !this.#comesFromFailedLookup(name, expected);
    if (!expected.has(name)) return !hasAmount(difference, expected) && !this.#isSum(difference);
    if (this.#countsAttempts(difference, expected)) return true;
    return kind === "value" && this.#isGapInCache(difference, compared);
  }

  /** True if errors have raised a whole number that is otherwise always 0 or 1, with no further write. */
  #countsAttempts(field: Difference, expected: EndState): boolean {
    const { name, path, owner, actual } = field;
    if (path === COUNT || owner === SHARED || hadOnlyCrashes(this.#trial)) return false;
    const [usual, ...others] = new Set(allValuesIn(expected, field));
    if (others.length > 0 || (usual !== "0" && usual !== "1")) return false;
    const isRaised =
      actual.every((value) => /^\d+$/.test(value) && Number(value) >= Number(usual)) &&
      actual.some((value) => value !== usual);
    if (!isRaised || hasAmount(field, expected) || this.#comesFromFailedLookup(name, expected))
      return false;
    if (isMessage(field)) return true;
    const [own, ofTwin] = [this.#trial, this.#twin].map(
      ({ applications }) => applications.stores?.changesOf(field).length,
    );
    return own !== undefined && own === ofTwin;
  }

  /** True if the database has added more to a field than a count of attempts would get. */
  #isSum(field: Difference): boolean {
    if (field.path === COUNT || (field.kind !== "row" && field.kind !== "value")) return false;
    const changes = this.#trial.applications.stores?.changesOf(field) ?? [];
    const isLarge = (value: string): boolean =>
      Math.abs(Number(value)) > Math.max(changes.length, SMALLEST_AMOUNT - 1);
    return changes.includes("adds") && field.actual.some(isLarge);
  }

  /** One value may be that of a lookup by chance, as a count of attempts could be. */
  #comesFromFailedLookup(name: string, expected: EndState): boolean {
    const values = [...(expected.get(name)?.values.values() ?? [])].flat();
    return values.length > 0 && values.every((value) => this.#missedValues.has(value));
  }

  /** An error may be reported anywhere. A crash only repeats an input, which must announce nothing new. */
  #isHarmlessPlace({ kind, place, owner }: Difference, compared: ComparedStates): boolean {
    const movesAmount = compared.differences.some(
      (field) =>
        field.place === place && (hasAmount(field, compared.expected) || this.#isSum(field)),
    );
    if (!hadOnlyCrashes(this.#trial)) return kind !== "call" || !movesAmount;
    return kind === "record" || kind === "call" ? owner === SHARED : !movesAmount;
  }

  /** Without another database to fill it from, Redis is no cache, and a missing key is lost data. */
  #isGapInCache(field: Difference, { differences, varying }: ComparedStates): boolean {
    const { place, owner } = field;
    const own = differences.filter((other) => other.place === place && other.owner === owner);
    const count = own.find(({ path }) => path === COUNT);
    if (count === undefined) return false;
    const isMissing = count.actual.length < count.expected.length;
    const { services } = this.#trial.result.scenario;
    if (isMissing && services.every(({ redis }) => redis !== undefined)) return false;
    if (count.actual.length === 0 || count.expected.length === 0) return true;
    // A further key that is named after the time or a random number may hold a second effect.
    if (varying.has(`${place}.key`)) return false;
    const { name, actual, expected } = field;
    return (
      varying.has(name) || (isMissing ? isSubset(actual, expected) : isSubset(expected, actual))
    );
  }
}
