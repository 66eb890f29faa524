/**
 * Noise explains a value, but not a second effect. A field that varies without faults cannot be compared, so
 * this compares what does not vary: how often the field was written, and which other fields it agrees with.
 */
import { groupBy } from "../../../util/group-by.ts";
import { plural } from "../../../util/numbers.ts";
import type { Change } from "../host/comparison/assignments.ts";
import { type Difference, isHeader, quoted } from "../host/comparison/differences.ts";
import {
  COUNT,
  type EndState,
  type Entry,
  endStateOf,
  SHARED,
} from "../host/comparison/end-state.ts";
import {
  differBeyondTimes,
  differInQuantity,
  isOnlyStamped,
} from "../host/comparison/quantities.ts";
import type { ServiceRun } from "./service-run.ts";
import type { Attempt, Witnesses } from "./witnesses.ts";

export interface Suspicion {
  /** A doubt makes the trial inconclusive. */
  readonly weight: "violation" | "doubt" | "warning";
  readonly field: Difference;
  readonly text: string;
}

/** The name that users see, and the function that hides their private values. */
export interface Wording {
  label(name: string): string;
  mask(text: string): string;
}

const isMessage = ({ kind }: Pick<Entry, "kind">): boolean => kind === "record" || kind === "call";

/** A database may spell a number differently. */
const isSame = (a: string, b: string): boolean => a === b || (a !== "" && Number(a) === Number(b));

function countIn({ applications }: ServiceRun, field: Difference, change: Change): number {
  return applications.stores?.changesOf(field).filter((other) => other === change).length ?? 0;
}

function writesFor({ applications }: ServiceRun, owner: string): number {
  return applications.steps.taken.filter(
    ({ kind, inputs = [] }) => kind === "write" && inputs.some(({ ids }) => ids[0] === owner),
  ).length;
}

/** True if each input's values in one field are among its values in another. */
function agrees(state: EndState, name: string, other: string): boolean {
  const stored = state.get(other)?.values;
  return [...(state.get(name)?.values ?? [])].every(([owner, values]) =>
    values.every((value) => stored?.get(owner)?.some((text) => isSame(text, value))),
  );
}

export class SecondEffects {
  readonly #trial: ServiceRun;
  readonly #actual: readonly Entry[];
  readonly #witness: Attempt;
  readonly #witnesses: Witnesses;
  readonly #wording: Wording;

  constructor(trial: ServiceRun, witness: Attempt, witnesses: Witnesses, wording: Wording) {
    this.#trial = trial;
    this.#actual = witnesses.entriesIn(trial);
    this.#witness = witness;
    this.#witnesses = witnesses;
    this.#wording = wording;
  }

  /** Returns at most one suspicion for each noisy field. Throws NotComparable. */
  find(): Suspicion[] {
    const noise = this.#witness.noise.filter((field) => field.path !== COUNT && !isHeader(field));
    return [...groupBy(noise, ({ name }) => name).values()].flatMap((all) => {
      if (isMessage(all[0])) return this.#contradiction(all) ?? this.#secondMessage(all) ?? [];
      return this.#secondSum(all[0]) ?? this.#secondWrite(all) ?? [];
    });
  }

  /** Null if the trial made as many such changes as its twin. */
  #counts(field: Difference, change: Change): { own: number; usual: number } | null {
    const own = countIn(this.#trial, field, change);
    const usual = countIn(this.#witness.twin, field, change);
    return own === usual ? null : { own, usual };
  }

  /** The count proves nothing if it also varies without faults, as it does if a timer makes the writes. */
  #ofCounts(field: Difference, change: Change, weight: Suspicion["weight"]): Suspicion | null {
    const counts = this.#counts(field, change);
    if (counts === null) return null;
    const { own, usual } = counts;
    const isSteady = this.#witness.controls().every((run) => countIn(run, field, change) === usual);
    const verb = change === "adds" ? "added to" : "written";
    const fact = `${this.#wording.label(field.name)} was ${verb} ${plural(own, "time")}, and ${usual} without faults`;
    if (!isSteady) return { weight: "warning", field, text: `${fact}, but that count varies too` };
    if (weight === "violation") return { weight, field, text: fact };
    const question = own > usual ? "a repeat replaced it or added to it" : "an update was lost";
    const text = `${fact}. Its value varies anyway, so it does not show whether ${question}`;
    return { weight, field, text };
  }

  /** Fewer additions may be those of a batch. */
  #secondSum(field: Difference): Suspicion | null {
    const { own = 0, usual = 0 } = this.#counts(field, "adds") ?? {};
    return this.#ofCounts(field, "adds", own > usual && usual > 0 ? "violation" : "doubt");
  }

  /** A value that the service has not read cannot be a part of the one that replaces it. */
  #secondWrite(all: readonly Difference[]): Suspicion | null {
    const trial = this.#trial;
    const { twin } = this.#witness;
    const wasWrittenAsUsual = ({ owner }: Difference): boolean =>
      owner !== SHARED &&
      writesFor(twin, owner) > 0 &&
      writesFor(trial, owner) === writesFor(twin, owner);
    const field = all.find(
      (other) => !isOnlyStamped(other, trial.result.virtualMicros) && !wasWrittenAsUsual(other),
    );
    if (field === undefined) return null;
    const wasRead = trial.applications.stores?.wasRead(field) === true;
    return (
      this.#ofCounts(field, "unknown", "doubt") ??
      (wasRead ? this.#ofCounts(field, "sets", "doubt") : null)
    );
  }

  #messagesOf({ place, owner }: Difference): Entry[] {
    return this.#actual.filter((entry) => entry.place === place && entry.owner === owner);
  }

  /** Finds a message that differs from a stored value, although the two always agree without faults. */
  #contradiction(all: readonly [Difference, ...Difference[]]): Suspicion | null {
    const [{ name, path }] = all;
    const { expected } = this.#witness;
    const sources = [...expected]
      .filter(([other, field]) => !isMessage(field) && agrees(expected, name, other))
      .map(([other]) => other);
    const state = endStateOf(this.#actual);
    for (const field of all.filter(({ owner }) => owner !== SHARED)) {
      const last = this.#messagesOf(field).at(-1)?.fields ?? [];
      const storedIn = (source: string): string[] =>
        state.get(source)?.values.get(field.owner) ?? [];
      const isStored = (value: string): boolean =>
        sources
          .flatMap(storedIn)
          .some((text) => isSame(text, value) || !differBeyondTimes(text, value));
      const [, value] = last.find(([other, text]) => other === path && !isStored(text)) ?? [];
      if (value === undefined || sources.flatMap(storedIn).length === 0) continue;
      const controls = this.#witness
        .controls()
        .map((run) => endStateOf(this.#witnesses.entriesIn(run)));
      const source = sources.find((other) => controls.every((run) => agrees(run, name, other)));
      if (source === undefined) return null;
      const { label, mask } = this.#wording;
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
      .filter((field) => this.#messagesOf(field).some(({ address }) => address === undefined));
    const hasNew =
      (differ: typeof differInQuantity) =>
      ({ actual, expected }: Difference): boolean =>
        actual.filter((value, i) => actual.slice(0, i).every((other) => differ(value, other)))
          .length > expected.length;
    const withQuantity = repeats.find(hasNew(differInQuantity));
    const field = withQuantity ?? repeats.find(hasNew(differBeyondTimes));
    if (field === undefined) return null;
    const { label, mask } = this.#wording;
    const { name, owner, actual } = field;
    const values = [...new Set(actual)].slice(0, 2).map((value) => quoted(value, mask));
    const example = owner === SHARED ? "" : ` (${values.join(" and ")} for input ${owner})`;
    const text = `a repeat has another ${label(name)}${example}. That value varies anyway, so it does not show whether the repeat announces a second effect`;
    return { weight: withQuantity === undefined ? "warning" : "doubt", field, text };
  }
}
