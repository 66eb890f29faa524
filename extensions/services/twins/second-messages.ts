/** Finds a repeated record or call that announces something else, in a field that varies anyway. */
import {
  allValuesIn,
  type Difference,
  isMessage,
  quoted,
  valuesIn,
} from "../host/comparison/differences.ts";
import { type EndState, endStateOf, SHARED } from "../host/comparison/end-state.ts";
import { differBeyondTimes, differInQuantity } from "../host/comparison/quantities.ts";
import { followsClock, followsWork, isDuration } from "./measurements.ts";
import { isStrict, type ServiceRun } from "./service-run.ts";
import {
  addedMessagesOf,
  type Evidence,
  entriesOf,
  type NoisyField,
  type Suspicion,
} from "./suspicion.ts";
import { NotComparable } from "./witnesses.ts";

/** No experiment tells a random ID of digits from a random amount, so its name has to. */
const NAME_OF_ID = /^key$|(^|[._-])(id|ID|uuid)$|[a-z]I[dD]$/;
/** Random IDs with few digits recur in other runs by chance, but no more than this share of them. */
const RECURRING_IDS = 0.1;

const NO_AMOUNT = "the value is a random ID or a measurement of time";

/** A database may spell a number differently. */
const isSame = (a: string, b: string): boolean => a === b || (a !== "" && Number(a) === Number(b));

/** True if each input's values in one field are among its values in another. */
function agrees(state: EndState, name: string, other: string): boolean {
  const stored = state.get(other)?.values;
  return [...(state.get(name)?.values ?? [])].every(([owner, values]) =>
    values.every((value) => stored?.get(owner)?.some((text) => isSame(text, value))),
  );
}

/** True if the trial has more distinct values than the twin has messages. */
function hasNew({ actual, expected }: Difference, differ: typeof differInQuantity): boolean {
  const distinct = actual.filter((value, i) =>
    actual.slice(0, i).every((other) => differ(value, other)),
  );
  return distinct.length > expected.length;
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
      const hasQuantity = storedIn(source).some((stored) => differInQuantity(stored, value));
      const fails = isStrict(this.#evidence.trial) || this.#mayAnnounce(field, hasQuantity);
      const text =
        `${label(name)} is ${quoted(value, mask)} for input ${field.owner}, but ${label(source)} ` +
        `is ${quoted(storedIn(source)[0], mask)}. Without faults, the two are equal`;
      if (fails) return { basis: "shown", field, text };
      return { basis: "harmless", field, text: `${text}, but ${NO_AMOUNT}` };
    }
    return null;
  }

  /** Finds a repeat that has another value than the first message, which it does not replace. */
  #secondMessage(all: readonly Difference[]): Suspicion | null {
    const repeats = all
      .filter(({ actual, expected }) => expected.length > 0 && actual.length > expected.length)
      .filter((field) => addedMessagesOf(field, this.#evidence).length > 0)
      .map((field) =>
        field.owner === SHARED && !hasNew(field, differBeyondTimes)
          ? this.#ofOneInput(field)
          : field,
      );
    const withQuantity = repeats.find((field) => hasNew(field, differInQuantity));
    const field = withQuantity ?? repeats.find((one) => hasNew(one, differBeyondTimes));
    if (field === undefined) return null;
    const { label, mask } = this.#evidence.wording;
    const { name, owner, actual } = field;
    const values = [...new Set(actual)].slice(0, 2).map((value) => quoted(value, mask));
    const example = owner === SHARED ? "" : ` (${values.join(" and ")} for input ${owner})`;
    const fact = `a repeat has another ${label(name)}${example}`;
    if (!this.#mayAnnounce(field, withQuantity !== undefined))
      return { basis: "harmless", field, text: `${fact}, but ${NO_AMOUNT}` };
    const text = `${fact}. That value varies anyway, so it does not show whether the repeat announces a second effect`;
    return { basis: "undecided", field, text };
  }

  /**
   * Among records that name no input, a new value may equal that of another input, and so look like a copy.
   * Returns the values in two twins that get only one input, of which one crashes after the send.
   */
  #ofOneInput(field: Difference): Difference {
    const { witness, witnesses } = this.#evidence;
    const inputs = witness.inputs.slice(0, 1);
    const valuesOf = (run: ServiceRun): string[] =>
      valuesIn(endStateOf(witnesses.entriesIn(run)), field);
    try {
      const once = witnesses.twin(inputs);
      const expected = valuesOf(once);
      const send = once.applications.steps.taken.findLast(
        ({ kind, place }) => kind === "send" && `topic ${place}` === field.place,
      );
      // A timer sends as many records with one input as with all.
      if (send?.tookEffect == null || expected.length >= field.expected.length) return field;
      const twice = witnesses.twinWithCrash(inputs, send.instance, send.tookEffect);
      return { ...field, expected, actual: valuesOf(twice) };
    } catch (error) {
      if (error instanceof NotComparable) return field;
      throw error;
    }
  }

  /** True for an amount or a decision, and false for a random ID or a measurement of time. */
  #mayAnnounce(field: Difference, hasQuantity: boolean): boolean {
    const isAmount = hasQuantity && !NAME_OF_ID.test(field.path);
    if (!isAmount && !this.#isChoice(field)) return false;
    return ![followsWork, isDuration, followsClock].some((isSo) => isSo(field, this.#evidence));
  }

  /** True if runs with other seeds share values, as they do for a decision and do not for a random ID. */
  #isChoice(field: Difference): boolean {
    const { witness, witnesses } = this.#evidence;
    const valuesOf = (run: ServiceRun): string[] =>
      allValuesIn(endStateOf(witnesses.entriesIn(run)), field);
    const usual = new Set(valuesOf(witness.twin));
    const others = witness
      .controls()
      .filter(({ result }) => result.seed !== witness.twin.result.seed)
      .flatMap(valuesOf);
    return others.filter((value) => usual.has(value)).length > others.length * RECURRING_IDS;
  }
}
