/** Runs twins with given inputs, and finds what a trial's state has that theirs does not explain. */
import { type Micros, SECOND } from "../../../src/sim/index.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import type { Input } from "../../../src/workloads/input-script.ts";
import { type Difference, differencesOf, isRepeat } from "../host/comparison/differences.ts";
import {
  type EndState,
  type Entry,
  endStateOf,
  entriesOf,
  latestEntries,
  wholeEntries,
} from "../host/comparison/end-state.ts";
import { Noise } from "../host/comparison/noise.ts";
import { addressesIn, RandomPlaces } from "../host/comparison/random-places.ts";
import type { ComparedStates } from "./bookkeeping.ts";
import { InputOrder, type Schedule } from "./input-order.ts";
import { itemsIn, keyOfOrder, sentIn } from "./run-inputs.ts";
import type { RunTwin, ServiceRun, TwinChanges } from "./service-run.ts";
import { controlsOf, redelivery } from "./twin-loads.ts";

/** The time that each input gets if they overtake each other at the scenario's own pace. */
const PAUSE = 4 * SECOND;
const SHORT_PAUSE = SECOND / 4;
const LONGEST_LOAD = 600 * SECOND;

/** Its message is the reason. */
export class NotComparable extends Error {}

/** The differences that the scenario or Kafka's delivery allows. */
export interface Allowances {
  isIgnored(name: string): boolean;
  /** Returns the differences that are not allowed. */
  notAllowed(differences: readonly Difference[]): Difference[];
  /** True if a difference that is not allowed is only a limit of the pass. */
  isBookkeeping(difference: Difference, compared: ComparedStates): boolean;
}

/** One twin, compared with the trial. It is a witness if nothing is unexplained. */
export interface Attempt {
  readonly twin: ServiceRun;
  readonly inputs: readonly Input[];
  readonly expected: EndState;
  readonly differences: readonly Difference[];
  readonly noise: readonly Difference[];
  readonly bookkeeping: readonly Difference[];
  readonly unexplained: readonly Difference[];
  /** Finds the right values in the wrong place. `unexplained` has them only if nothing else differs. */
  misplaced(): Difference[];
  /** False if the twin or a control processed its inputs in another order than it got them. */
  readonly isInOrder: boolean;
  /** Runs all of the twin's controls. Throws NotComparable. */
  controls(): readonly ServiceRun[];
  /** Runs the twin again with these changes. Throws NotComparable. */
  vary(changes: Partial<TwinChanges>): ServiceRun;
}

export function whyUnsettled({
  applications: { effects, activities },
  result,
}: ServiceRun): string | null {
  if (effects === null) return result.why ?? "a run ended early";
  if (!effects.wasQuiet) return "the applications never became idle";
  if (result.outcome.lost > 0) return "Kafka lost records";
  const late = activities.find(({ kafka }) =>
    [...kafka.positions.values()].some(({ first }) => first > 0),
  );
  return late === undefined ? null : `${late.name} started to read after the first records`;
}

/** Finds the right values in the wrong place: in another row, or after the value that should be the last. */
function misplaced(
  actual: readonly Entry[],
  expected: readonly Entry[],
  isCompared: (name: string) => boolean,
): Difference[] {
  const whole = differencesOf(wholeEntries(actual, isCompared), wholeEntries(expected, isCompared));
  const latest = differencesOf(latestEntries(actual), latestEntries(expected));
  return [
    ...whole.filter((field) => !isRepeat(field)),
    // A call to a further URL is no repeat.
    ...latest.filter((field) => field.kind === "call" || !isRepeat(field)),
  ].filter(({ place, name }) => isCompared(place) && isCompared(name));
}

/** Apparent bookkeeping may still turn out to be noise, or to hide a second effect. */
function isSettled({ unexplained, bookkeeping }: Attempt): boolean {
  return unexplained.length + bookkeeping.length === 0;
}

export class Witnesses {
  readonly #trial: ServiceRun;
  readonly #runTwin: RunTwin;
  /** By pause and order. */
  readonly #twins = new Map<string, ServiceRun>();
  /** By their changes. */
  readonly #controls = new Map<string, ServiceRun>();
  /** The fields that have varied in the first attempt, or null before it. */
  #varying: ReadonlySet<string> | null = null;
  #places = new RandomPlaces([]);

  /** `known` is a twin that has run already. */
  constructor(trial: ServiceRun, runTwin: RunTwin, known: ServiceRun | null) {
    this.#trial = trial;
    this.#runTwin = runTwin;
    if (known !== null && whyUnsettled(known) === null)
      this.#twins.set(`0 ${keyOfOrder(sentIn(known))}`, known);
  }

  /** This and the other methods throw NotComparable. */
  twin(inputs: readonly Input[], pause: Micros = 0): ServiceRun {
    return getOrCreate(this.#twins, `${pause} ${keyOfOrder(inputs)}`, () =>
      this.#run(redelivery(this.#trial.result, inputs, pause)),
    );
  }

  /** Like `twin`, but an instance is killed for a second. */
  twinWithCrash(inputs: readonly Input[], instance: string, at: Micros): ServiceRun {
    const faults = [{ kind: "kill", target: instance, at, duration: SECOND } as const];
    return this.#control({ ...redelivery(this.#trial.result, inputs, 0), plan: { faults } });
  }

  /** Finds the URLs and keys that have random IDs. Call it before the entries of any run are compared. */
  learnPlaces(inputs: readonly Input[]): void {
    const entries = this.entriesIn(this.twin(inputs));
    if (addressesIn(entries) === addressesIn(this.entriesIn(this.#trial))) return;
    const { result } = this.#trial;
    const controls = controlsOf(result, redelivery(result, inputs, 0));
    try {
      const others = controls.map((changes) => this.entriesIn(this.#control(changes)));
      this.#places = new RandomPlaces([entries, ...others]);
    } catch (error) {
      // Any difference needs the controls again, and is inconclusive then.
      if (!(error instanceof NotComparable)) throw error;
    }
  }

  entriesIn(run: ServiceRun): Entry[] {
    const { applications } = run;
    const keys = typeof this.#trial.applications.keys === "string" ? [] : applications.keys;
    if (typeof keys === "string") throw new NotComparable(`in that run, ${keys}`);
    const items = [...itemsIn(run), ...keys.filter(({ fields }) => fields !== undefined)];
    const instances = applications.nodes.map(({ name }) => name);
    const compacted = run.result.scenario.topics
      .filter(({ config }) => String(config["cleanup.policy"]).includes("compact"))
      .map(({ name }) => name);
    const entries = entriesOf(items, sentIn(this.#trial), instances, compacted);
    return entries.map((entry) => this.#places.generalized(entry));
  }

  /** Compares a state with that of a twin that gets these inputs in this order. */
  attempt(actual: readonly Entry[], inputs: readonly Input[], allowances: Allowances): Attempt {
    const first = this.#attempt(actual, inputs, allowances, 0);
    if (first.isInOrder || first.unexplained.length === 0) return first;
    return this.#attempt(
      actual,
      inputs,
      allowances,
      Math.min(PAUSE, Math.ceil(LONGEST_LOAD / inputs.length)),
    );
  }

  /** The end states of twins that keep this order, with pauses in which more or fewer keys expire. */
  statesAtOtherPaces(inputs: readonly Input[]): EndState[] {
    const longest = Math.ceil(LONGEST_LOAD / inputs.length);
    const pauses = new Set([SHORT_PAUSE, PAUSE, longest].map((pause) => Math.min(pause, longest)));
    return [...pauses]
      .map((pause) => this.twin(inputs, pause))
      .filter((twin) => new InputOrder(twin).isAsSent)
      .map((twin) => endStateOf(this.entriesIn(twin)));
  }

  /** True if the controls have changed any field of this place. */
  hasNoise(place: string): boolean {
    return [...(this.#varying ?? [])].some((name) => `${name}.`.startsWith(`${place}.`));
  }

  attemptOnSchedule(
    actual: readonly Entry[],
    { inputs, times }: Schedule,
    allowances: Allowances,
  ): Attempt {
    return this.#attempt(actual, inputs, allowances, 0, times);
  }

  #attempt(
    actual: readonly Entry[],
    inputs: readonly Input[],
    allowances: Allowances,
    pause: Micros,
    times?: readonly Micros[],
  ): Attempt {
    const { result } = this.#trial;
    const load = redelivery(result, inputs, pause, times);
    const twin = times ? this.#run(load) : this.twin(inputs, pause);
    const canSlowDown = pause === 0 && times === undefined;
    const entries = this.entriesIn(twin);
    const expected = endStateOf(entries);
    const differences = differencesOf(endStateOf(actual), expected);
    const suspects = allowances.notAllowed(differences);
    const noise = new Noise(expected);
    const differing = new Set(
      differences.filter((field) => !isRepeat(field)).map(({ name }) => name),
    );
    const isCompared = (name: string): boolean =>
      !differing.has(name) && !noise.fields.has(name) && !allowances.isIgnored(name);
    const isBookkeeping = (field: Difference, varying: ReadonlySet<string>): boolean =>
      allowances.isBookkeeping(field, { differences, expected, varying });
    const controls = (): ServiceRun[] => controlsOf(result, load).map((run) => this.#control(run));
    let isInOrder = new InputOrder(twin).isAsSent;
    const outcome = (): Attempt => {
      const explained = noise.among(suspects);
      const left = suspects.filter((field) => !explained.includes(field));
      const bookkeeping = left.filter((field) => isBookkeeping(field, noise.fields));
      let unexplained = left.filter((field) => !bookkeeping.includes(field));
      if (unexplained.length === 0) unexplained = misplaced(actual, entries, isCompared);
      return {
        twin,
        inputs,
        expected,
        differences,
        noise: explained,
        bookkeeping,
        unexplained,
        misplaced: () => misplaced(actual, entries, isCompared),
        isInOrder,
        controls,
        vary: (changes) => this.#control({ ...load, ...changes }),
      };
    };
    // The controls of a later attempt are worth their cost only if they could explain everything.
    const varying = this.#varying;
    const stable = suspects.filter(
      (field) =>
        varying !== null &&
        !varying.has(field.name) &&
        !varying.has(field.place) &&
        !isBookkeeping(field, varying),
    );
    if (stable.length > 0) return { ...outcome(), unexplained: stable };
    for (const changes of controlsOf(result, load)) {
      if (isSettled(outcome()) || (!isInOrder && canSlowDown)) return outcome();
      const control = this.#control(changes);
      isInOrder &&= new InputOrder(control).isAsSent;
      // Whatever depends on the order would look like noise.
      if (!isInOrder && canSlowDown) return outcome();
      noise.add(endStateOf(this.entriesIn(control)), changes.advancesSequences === true);
    }
    if (outcome().unexplained.length > 0) {
      const delayed = this.#control({ ...load, hasOtherNoise: true });
      if (new InputOrder(delayed).isAsSent) noise.addDelayed(endStateOf(this.entriesIn(delayed)));
    }
    this.#varying ??= noise.fields;
    return outcome();
  }

  #control(changes: TwinChanges): ServiceRun {
    return getOrCreate(this.#controls, JSON.stringify(changes), () => this.#run(changes));
  }

  #run(changes: TwinChanges): ServiceRun {
    const twin = this.#runTwin(changes);
    const obstacle = whyUnsettled(twin);
    if (obstacle !== null) throw new NotComparable(`in that run, ${obstacle}`);
    if (sentIn(twin).length === changes.load?.inputs.length) return twin;
    throw new NotComparable("that run could not deliver the same inputs");
  }
}
