/** Finds a second effect in a stored field that varies anyway. */
import { plural } from "../../../src/util/numbers.ts";
import type { Change } from "../host/comparison/assignments.ts";
import { allValuesIn, type Difference, quoted, sumOf } from "../host/comparison/differences.ts";
import { endStateOf, SHARED } from "../host/comparison/end-state.ts";
import { isOnlyStamped, isPartOfTime } from "../host/comparison/quantities.ts";
import { mayMeasureTime } from "./busy-time.ts";
import { isDuration } from "./measurements.ts";
import { writesFor } from "./run-inputs.ts";
import { isStrict, type ServiceRun } from "./service-run.ts";
import { SingleAttempts } from "./single-attempts.ts";
import {
  type Evidence,
  entriesOf,
  isHarmless,
  type NoisyField,
  type Suspicion,
} from "./suspicion.ts";

function countIn({ applications }: ServiceRun, field: Difference, change: Change): number {
  return applications.stores?.changesOf(field).filter((other) => other === change).length ?? 0;
}

export class SecondWrites {
  readonly #evidence: Evidence;

  constructor(evidence: Evidence) {
    this.#evidence = evidence;
  }

  find(all: NoisyField): Suspicion | null {
    return this.#secondSum(all) ?? this.#secondWrite(all);
  }

  /** Null if the trial made as many such changes as its twin. */
  #counts(field: Difference, change: Change): { own: number; usual: number } | null {
    const own = countIn(this.#evidence.trial, field, change);
    const usual = countIn(this.#evidence.witness.twin, field, change);
    return own === usual ? null : { own, usual };
  }

  #fact(field: Difference, change: Change): string {
    const { own = 0, usual = 0 } = this.#counts(field, change) ?? {};
    const verb = change === "adds" ? "added to" : "written";
    return `${this.#evidence.wording.label(field.name)} was ${verb} ${plural(own, "time")}, and ${usual} without faults`;
  }

  /** A timer goes on writing in a twin that gets only one input. */
  #comesFromTimer(field: Difference, change: Change, usual: number): boolean {
    const { witness, witnesses } = this.#evidence;
    if (witness.inputs.length <= 2) return false;
    return countIn(witnesses.twin(witness.inputs.slice(0, 1)), field, change) > usual / 2;
  }

  /** A count that also varies without faults cannot show a second effect. */
  #ofCounts(field: Difference, change: Change, basis: "shown" | "undecided"): Suspicion | null {
    const counts = this.#counts(field, change);
    if (counts === null) return null;
    const { own, usual } = counts;
    const isSteady = this.#evidence.witness
      .controls()
      .every((run) => countIn(run, field, change) === usual);
    const fact = this.#fact(field, change);
    if (!isSteady && this.#comesFromTimer(field, change, usual))
      return {
        basis: "harmless",
        field,
        text: `${fact}, but it is written regardless of the inputs`,
      };
    if (isSteady && basis === "shown") return { basis, field, text: fact };
    const question = own > usual ? "a repeat replaced it or added to it" : "an update was lost";
    const noise = isSteady ? "Its value" : "That count";
    const text = `${fact}. ${noise} varies anyway, so it does not show whether ${question}`;
    return { basis: "undecided", field, text };
  }

  /** Fewer additions may be those of a batch. A further one may add nothing, or only a correction. */
  #secondSum(all: NoisyField): Suspicion | null {
    const [field] = all;
    const { own = 0, usual = 0 } = this.#counts(field, "adds") ?? {};
    const hasFurther = own > usual && usual > 0;
    const suspicion = this.#ofCounts(field, "adds", hasFurther ? "shown" : "undecided");
    if (suspicion === null || isHarmless(suspicion) || !hasFurther) return suspicion;
    const excuse = this.#excuseFor(all, usual);
    if (excuse === null) return suspicion;
    return { basis: "harmless", field, text: `${this.#fact(field, "adds")}, but ${excuse}` };
  }

  /** Returns why a further addition may be harmless, or null. `usual` is their number without faults. */
  #excuseFor(all: NoisyField, usual: number): string | null {
    if (this.#addsOnce(all))
      return "a twin that repeats an addition ends with the total of one attempt";
    return !isStrict(this.#evidence.trial) && mayMeasureTime(all[0], usual, this.#evidence)
      ? "it follows the time that the attempts took, as a metric does. To fail on that, set compare: { strict: true }"
      : null;
  }

  /** A repeat may add to another entry, such as the next hour's total, so this compares sums. */
  #addsOnce(all: NoisyField): boolean {
    const suspects = this.#suspects(all);
    // If the repeat has added nothing, its input may have no difference. The last input then stands for it.
    const fields = suspects.length > 0 ? suspects : [{ ...all[0], owner: SHARED }];
    if (fields.some(({ actual }) => Number.isNaN(sumOf(actual)))) return false;
    const attempts = new SingleAttempts(this.#evidence, (values) => [String(sumOf(values))]);
    return attempts.outcomeOf(fields) === "once";
  }

  /** The writes that name an input, less those without faults. */
  #extraWrites(owner: string): number {
    const { trial, witness } = this.#evidence;
    return writesFor(trial, owner).length - writesFor(witness.twin, owner).length;
  }

  /** A write may also name an earlier input that was read in between, so its own is the last. */
  #lacksWrite(owner: string): boolean {
    const { trial, witness } = this.#evidence;
    const ownIn = (run: ServiceRun): number =>
      writesFor(run, owner).filter(({ inputs }) => inputs?.at(-1)?.ids[0] === owner).length;
    return this.#extraWrites(owner) < 0 && ownIn(trial) < ownIn(witness.twin);
  }

  /** A command to Redis shows by itself which value it writes, so the input's other writes do not count. */
  #isWrittenAsUsual(field: Difference): boolean {
    const { trial, witness } = this.#evidence;
    const { owner, kind } = field;
    if (owner === SHARED) return false;
    const [own = 0, usual = 0] = [trial, witness.twin].map(({ applications }) =>
      kind === "value" ? applications.stores?.commandsNaming(owner, field) : 0,
    );
    if (usual > 0 && own === usual) return true;
    return writesFor(witness.twin, owner).length > 0 && this.#extraWrites(owner) === 0;
  }

  /** The values that were written more or less often. If those writes name no input, any may have been. */
  #suspects(all: NoisyField): Difference[] {
    const { inputs } = this.#evidence.witness;
    const fields = all.filter((field) => !this.#isStamp(field));
    const isAttributed = inputs.some(
      ({ ids: [id] }) => id !== undefined && this.#extraWrites(id) !== 0,
    );
    return isAttributed
      ? fields.filter((field) => !this.#isWrittenAsUsual(field))
      : fields.map((field) => ({ ...field, owner: SHARED }));
  }

  #isStamp(field: Difference): boolean {
    const { trial, witness } = this.#evidence;
    const { twin } = witness;
    const loadFrom = trial.result.phases[0]?.to ?? 0;
    const lastWrite = Math.max(
      0,
      ...[trial, twin].map((run) => writesFor(run, SHARED).at(-1)?.began ?? 0),
    );
    return (
      isOnlyStamped(field, lastWrite - loadFrom) ||
      entriesOf(field, this.#evidence).every((entry) => isPartOfTime(field.path, entry))
    );
  }

  /**
   * The entries of a field are totals if other clocks regroup them, but leave their sum as it is.
   * That sum then shows whether a repeat was harmless. Returns null for any other field.
   */
  #ofSum(suspicion: Suspicion): Suspicion | null {
    const { actual, witness, witnesses } = this.#evidence;
    const { field } = suspicion;
    const states = witness.controls().map((run) => endStateOf(witnesses.entriesIn(run)));
    const lists = [witness.expected, ...states].map((state) => allValuesIn(state, field));
    const [usual = Number.NaN, ...others] = lists.map(sumOf);
    const isRegrouped = new Set(lists.map(String)).size > 1;
    const own = sumOf(allValuesIn(endStateOf(actual), field));
    if (!isRegrouped || others.some((sum) => sum !== usual)) return null;
    if (own === usual) {
      const text = `${this.#fact(field, "writes")}, but the sum of its values is the same`;
      return { basis: "harmless", field, text };
    }
    const text = `${this.#fact(field, "writes")}. Its values vary anyway, but their sum is ${own}, and ${usual} in each run without faults`;
    return { ...suspicion, text };
  }

  /** A repeat may keep the value of the first attempt, or replace it with its own. */
  #secondWrite(all: NoisyField): Suspicion | null {
    if (this.#counts(all[0], "writes") === null) return null;
    const fields = this.#suspects(all);
    const suspicion = fields[0] && this.#ofCounts(fields[0], "writes", "undecided");
    if (suspicion?.basis !== "undecided") return suspicion ?? null;
    if (fields.some(({ owner }) => this.#lacksWrite(owner))) return suspicion;
    const attempts = new SingleAttempts(this.#evidence);
    const outcome = attempts.outcomeOf(fields);
    if (outcome === "once") return null;
    const ofSum = outcome === "elsewhere" ? this.#ofSum(suspicion) : null;
    if (ofSum !== null) return ofSum;
    const { field } = suspicion;
    // A duration changes with the path that an attempt takes, so no twin may have the same one.
    if (isDuration(field, this.#evidence))
      return {
        basis: "harmless",
        field,
        text: `${this.#fact(field, "writes")}, but it is a duration`,
      };
    if (outcome === "unknown" || outcome === "elsewhere") return suspicion;
    const [both, first, last] = [outcome.both, outcome.first, outcome.last].map((value) =>
      quoted(value, this.#evidence.wording.mask),
    );
    const text =
      `${this.#fact(suspicion.field, "writes")}, and a repeat may have added to it. Its value varies anyway, ` +
      `but a twin that repeats the write ends with ${both}, while its attempts alone leave ${first} and ${last}`;
    return { ...suspicion, text };
  }
}
