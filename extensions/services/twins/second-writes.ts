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
  asWarning,
  type Evidence,
  entriesOf,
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

  /** The count proves nothing if it also varies without faults, as it does if a timer makes the writes. */
  #ofCounts(field: Difference, change: Change, basis: Suspicion["basis"]): Suspicion | null {
    const counts = this.#counts(field, change);
    if (counts === null) return null;
    const { own, usual } = counts;
    const isSteady = this.#evidence.witness
      .controls()
      .every((run) => countIn(run, field, change) === usual);
    const fact = this.#fact(field, change);
    if (!isSteady) return asWarning({ field, text: `${fact}, but that count varies too` });
    if (basis === "shown") return { basis, field, text: fact };
    const question = own > usual ? "a repeat replaced it or added to it" : "an update was lost";
    const text = `${fact}. Its value varies anyway, so it does not show whether ${question}`;
    return { basis, doubt: "other-count", field, text };
  }

  /** Fewer additions may be those of a batch. A further one may add nothing, or only a correction. */
  #secondSum(all: NoisyField): Suspicion | null {
    const [field] = all;
    const { own = 0, usual = 0 } = this.#counts(field, "adds") ?? {};
    const suspicion = this.#ofCounts(
      field,
      "adds",
      own > usual && usual > 0 ? "shown" : "suspected",
    );
    if (suspicion?.basis !== "shown") return suspicion;
    const excuse = this.#excuseFor(all, usual);
    if (excuse === null) return suspicion;
    return asWarning({ field, text: `${suspicion.text}, but ${excuse}` });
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

  /** The entries of a field are totals if other clocks regroup them, but leave their sum as it is. */
  #otherSum(suspicion: Suspicion): Suspicion | null {
    const { actual, witness, witnesses } = this.#evidence;
    const { field } = suspicion;
    const states = witness.controls().map((run) => endStateOf(witnesses.entriesIn(run)));
    const lists = [witness.expected, ...states].map((state) => allValuesIn(state, field));
    const [usual = Number.NaN, ...others] = lists.map(sumOf);
    const isRegrouped = new Set(lists.map(String)).size > 1;
    const own = sumOf(allValuesIn(endStateOf(actual), field));
    if (!isRegrouped || others.some((sum) => sum !== usual) || own === usual) return null;
    const text = `${this.#fact(field, "writes")}. Its values vary anyway, but their sum is ${own}, and ${usual} in each run without faults`;
    return { ...suspicion, text };
  }

  /** A repeat may keep the value of the first attempt, or replace it with its own. */
  #secondWrite(all: NoisyField): Suspicion | null {
    if (this.#counts(all[0], "writes") === null) return null;
    const fields = this.#suspects(all);
    const suspicion = fields[0] && this.#ofCounts(fields[0], "writes", "suspected");
    if (suspicion?.doubt === undefined) return suspicion ?? null;
    if (fields.some(({ owner }) => this.#lacksWrite(owner))) return suspicion;
    const attempts = new SingleAttempts(this.#evidence);
    const outcome = attempts.outcomeOf(fields);
    if (outcome === "once") return null;
    if (outcome === "elsewhere") return this.#otherSum(suspicion) ?? asWarning(suspicion);
    // A duration changes with the path that an attempt takes, so no twin may have the same one.
    if (isDuration(suspicion.field, this.#evidence)) return asWarning(suspicion);
    if (outcome === "unknown") return suspicion;
    const [both, first, last] = [outcome.both, outcome.first, outcome.last].map((value) =>
      quoted(value, this.#evidence.wording.mask),
    );
    const text =
      `${this.#fact(suspicion.field, "writes")}, and a repeat may have added to it. Its value varies anyway, ` +
      `but a twin that repeats the write ends with ${both}, while its attempts alone leave ${first} and ${last}`;
    return { ...suspicion, text };
  }
}
