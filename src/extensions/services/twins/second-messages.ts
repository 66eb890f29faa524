/** Finds a repeated record or call that announces something else, in a field that varies anyway. */
import { allValuesIn, type Difference, quoted } from "../host/comparison/differences.ts";
import { type EndState, endStateOf, SHARED } from "../host/comparison/end-state.ts";
import {
  differBeyondTimes,
  differInQuantity,
  isPartOfTime,
} from "../host/comparison/quantities.ts";
import { followsClock, followsWork, isDuration } from "./measurements.ts";
import type { ServiceRun } from "./service-run.ts";
import {
  type Evidence,
  entriesOf,
  isMessage,
  type NoisyField,
  type Suspicion,
} from "./suspicion.ts";

/** A database may spell a number differently. */
const isSame = (a: string, b: string): boolean => a === b || (a !== "" && Number(a) === Number(b));

/** True if each input's values in one field are among its values in another. */
function agrees(state: EndState, name: string, other: string): boolean {
  const stored = state.get(other)?.values;
  return [...(state.get(name)?.values ?? [])].every(([owner, values]) =>
    values.every((value) => stored?.get(owner)?.some((text) => isSame(text, value))),
  );
}

export class SecondMessages {
  readonly #evidence: Evidence;

  constructor(evidence: Evidence) {
    this.#evidence = evidence;
  }

  find(all: NoisyField): Suspicion | null {
    return this.#contradiction(all) ?? this.#secondMessage(all);
  }

  /** Finds a message that differs from a stored value, although the two always agree without faults. */
  #contradiction(all: NoisyField): Suspicion | null {
    const [{ name, path }] = all;
    const { expected } = this.#evidence.witness;
    const sources = [...expected]
      .filter(([other, field]) => !isMessage(field) && agrees(expected, name, other))
      .map(([other]) => other);
    const state = endStateOf(this.#evidence.actual);
    for (const field of all.filter(({ owner }) => owner !== SHARED)) {
      const last = entriesOf(field, this.#evidence).at(-1)?.fields ?? [];
      const storedIn = (source: string): string[] =>
        state.get(source)?.values.get(field.owner) ?? [];
      const isStored = (value: string): boolean =>
        sources
          .flatMap(storedIn)
          .some((text) => isSame(text, value) || !differBeyondTimes(text, value));
      const [, value] = last.find(([other, text]) => other === path && !isStored(text)) ?? [];
      if (value === undefined || sources.flatMap(storedIn).length === 0) continue;
      const controls = this.#evidence.witness
        .controls()
        .map((run) => endStateOf(this.#evidence.witnesses.entriesIn(run)));
      const source = sources.find((other) => controls.every((run) => agrees(run, name, other)));
      if (source === undefined) return null;
      const { label, mask } = this.#evidence.wording;
      const text =
        `${label(name)} is ${quoted(value, mask)} for input ${field.owner}, but ${label(source)} ` +
        `is ${quoted(storedIn(source)[0], mask)}. Without faults, the two are equal`;
      return { weight: "violation", field, text };
    }
    return null;
  }

  /** Finds a repeat that has another value than the first message, which it does not replace. */
  #secondMessage(all: readonly Difference[]): Suspicion | null {
    const repeats = all
      .filter(({ actual, expected }) => expected.length > 0 && actual.length > expected.length)
      .filter((field) =>
        entriesOf(field, this.#evidence).some(
          (message) => message.address === undefined && !isPartOfTime(field.path, message),
        ),
      );
    const hasNew =
      (differ: typeof differInQuantity) =>
      ({ actual, expected }: Difference): boolean =>
        actual.filter((value, i) => actual.slice(0, i).every((other) => differ(value, other)))
          .length > expected.length;
    const withQuantity = repeats.find(hasNew(differInQuantity));
    const field = withQuantity ?? repeats.find(hasNew(differBeyondTimes));
    if (field === undefined) return null;
    const { label, mask } = this.#evidence.wording;
    const { name, owner, actual } = field;
    const values = [...new Set(actual)].slice(0, 2).map((value) => quoted(value, mask));
    const example = owner === SHARED ? "" : ` (${values.join(" and ")} for input ${owner})`;
    const text = `a repeat has another ${label(name)}${example}. That value varies anyway, so it does not show whether the repeat announces a second effect`;
    const mayAnnounce = withQuantity !== undefined || this.#isChoice(field);
    const isHarmless =
      !mayAnnounce ||
      [followsWork, isDuration, followsClock].some((isSo) => isSo(field, this.#evidence));
    return { weight: isHarmless ? "warning" : "doubt", field, text };
  }

  /** True if runs with other seeds share a value, as they do for a decision and do not for a random ID. */
  #isChoice(field: Difference): boolean {
    const { witness, witnesses } = this.#evidence;
    const valuesIn = (run: ServiceRun): string[] =>
      allValuesIn(endStateOf(witnesses.entriesIn(run)), field);
    const usual = new Set(valuesIn(witness.twin));
    const others = witness
      .controls()
      .filter(({ result }) => result.seed !== witness.twin.result.seed);
    return others.flatMap(valuesIn).some((value) => usual.has(value));
  }
}
