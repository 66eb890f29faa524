/** Searches one subject. It deepens one fault at a time, and confirms each counterexample. */

import { RandomStreams } from "../../sim/index.ts";
import type { Doubt } from "./doubts.ts";
import type { Job, JobEvent, JobProgress, Limits } from "./inquiry.ts";
import { emptyReport, type Found, type Report, type RowPlan, unsavedFailure } from "./report.ts";
import { Row } from "./row.ts";
import { Scout } from "./scout.ts";
import type { Harmful } from "./search.ts";
import type { Confirmed, Ending, Subject } from "./subject.ts";

export interface SearchPlan extends Pick<Job, "cheapFaults"> {
  /** A later row adds a fault to those of the first. */
  readonly rows: readonly RowPlan[];
  readonly limits: Limits;
  /** The first bound, if another job searches the lower ones. */
  readonly firstFaults?: number;
  readonly trials: Trials;
  /** True if harm that Kafka has too does not count. */
  readonly hasVariant: boolean;
  /** True if a counterexample in a row that decides ends the other searches for the same answer. */
  readonly endsOthers: boolean;
  /** True if one that it finds by scouting ends those that are large too. */
  readonly endsLargeOthers?: boolean;
  /** Keeps the failure files of several searches apart. */
  readonly suffix: string;
}

/** The trials that a search runs on the full model. */
export interface Trials {
  /** The paths that it tries to confirm for one explanation, row and number of faults. */
  readonly attempts: number;
  readonly comparedPaths: number;
}

export const USUAL_TRIALS: Trials = { attempts: 12, comparedPaths: 4 };

/** Each further fault makes a search about this many times as long. */
const GROWTH = 15;

/** The subject is created on the thread that runs the job, because that already calls the variant. */
export function searchJob<Step>(plan: SearchPlan, createSubject: () => Subject<Step>): Job {
  const { rows, limits, cheapFaults, firstFaults = 0 } = plan;
  return {
    initial: {
      ...emptyReport(rows, firstFaults - 1),
      isSufficient: firstFaults > limits.requiredFaults,
    },
    cheapFaults,
    *run() {
      yield* new Explorer(createSubject(), plan).run();
    },
  };
}

class Explorer<Step> {
  readonly #subject: Subject<Step>;
  readonly #plan: SearchPlan;
  readonly #first: Row;
  readonly #rows: readonly Row[];
  readonly #scout: Scout<Step>;
  #faults: number;
  /** The share of the current bound that has been searched. */
  #done = 0;
  #states = 0;
  #refutedAt: number | null = null;
  #isSufficient: boolean;
  #comparedPaths = 0;
  #disagreement: Doubt | null = null;

  constructor(subject: Subject<Step>, plan: SearchPlan) {
    const first = new Row(plan.rows[0] as RowPlan);
    this.#subject = subject;
    this.#plan = plan;
    this.#scout = new Scout(subject, plan.limits, plan.trials.attempts);
    this.#first = first;
    this.#rows = [first, ...plan.rows.slice(1).map((row) => new Row(row, first))];
    this.#faults = plan.firstFaults ?? 0;
    this.#isSufficient = this.#faults > plan.limits.requiredFaults;
    for (const row of this.#rows) row.exhausted = this.#faults - 1;
  }

  *run(): Generator<JobEvent, void, void> {
    const { limits } = this.#plan;
    for (; this.#subject.isSearchable && this.#faults <= limits.faults; this.#faults++) {
      this.#done = 0;
      yield this.#progress();
      for (const row of this.#rows) {
        if (!this.#goesOn(row)) continue;
        yield* this.#search(row);
        yield this.#report();
      }
      if (this.#faults !== limits.requiredFaults) continue;
      if (!this.#isRefuted) yield* this.#compare();
      yield this.#sufficientReport();
    }
    yield this.#sufficientReport();
  }

  #goesOn(row: Row): boolean {
    if (row.isComplete || this.#ends(row, "at-once") || this.#ends(row, "after-bound"))
      return false;
    return this.#faults <= this.#plan.limits.usualFaults || !this.#isRefuted;
  }

  #ends({ own }: Row, ending: Ending): boolean {
    return own.values().some(({ harm }) => this.#subject.endingAfter(harm) === ending);
  }

  get #isRefuted(): boolean {
    return this.#rows.some(({ decides, own }) => decides && own.values().length > 0);
  }

  get #turn(): number {
    return this.#faults + Number(this.#faults > (this.#plan.cheapFaults ?? Infinity));
  }

  *#search(row: Row): Generator<JobEvent, void, void> {
    const search = this.#subject.search(row.damage, this.#faults);
    const open = this.#rows.filter((other) => this.#goesOn(other));
    const attempts = new Map<string, number>();
    const before = this.#states;
    for (const event of search.run()) {
      this.#states = before + search.states;
      if (event.kind === "progress") {
        this.#done = (open.indexOf(row) + event.done) / open.length;
        yield this.#progress();
        const isDue = row.decides && this.#scout.isDue(this.#faults, search.states);
        if (isDue && (yield* this.#scoutAhead(row))) return;
      } else if (yield* this.#examine(row, event, attempts)) {
        yield this.#report();
        if (this.#ends(row, "at-once")) return;
      }
    }
    if (this.#ends(row, "after-bound")) return;
    // A row with damage leaves the paths without it to the first row.
    row.isComplete = search.isComplete && (row === this.#first || this.#first.isComplete);
    row.exhausted = row.isComplete ? this.#plan.limits.faults : this.#faults;
  }

  /** Returns true if it has found a counterexample that ends the row. */
  *#scoutAhead(row: Row): Generator<JobEvent, boolean, void> {
    const index = this.#scout.rounds;
    const scouting = this.#scout.round(row.damage, this.#faults);
    let next = scouting.next();
    for (; !next.done; next = scouting.next()) yield this.#progress();
    const refutes = next.value !== null;
    if (next.value !== null) this.#add(row, next.value.harm, next.value);
    yield this.#report(this.#plan.endsLargeOthers ? { round: { index, refutes } } : {});
    return refutes;
  }

  /** Returns true if it has tried the path on the full model. */
  *#examine(
    row: Row,
    harmful: Harmful<Step, string>,
    attempts: Map<string, number>,
  ): Generator<JobEvent, boolean, void> {
    const { harm } = harmful;
    if (row.own.get(harm)) return false;
    const explaining = this.#subject.explain(harmful, row.damage);
    let next = explaining.next();
    for (; !next.done; next = explaining.next()) yield this.#progress();
    const { isKafkas } = next.value;
    const key = isKafkas ? harm : `${harm} ${next.value.key}`;
    const tried = attempts.get(key) ?? 0;
    if ((isKafkas ? row.ofKafka : row.bugs).get(key) || tried === this.#plan.trials.attempts)
      return false;
    attempts.set(key, tried + 1);
    const confirmed = this.#subject.confirm(harmful);
    if (isKafkas) {
      if (confirmed !== null) row.ofKafka.add(harm, this.#found(row, confirmed, false));
    } else if (confirmed !== null) this.#add(row, key, confirmed);
    else if (!row.unconfirmed.get(key)) this.#addUnconfirmed(row, key, harmful);
    return true;
  }

  #addUnconfirmed(row: Row, key: string, harmful: Harmful<Step, string>): void {
    const untimed = this.#subject.confirmUntimed?.(harmful) ?? null;
    row.unconfirmed.add(key, {
      harm: harmful.harm,
      faults: this.#faults,
      steps: this.#subject.format(harmful),
      untimed: untimed && this.#found(row, untimed, true),
    });
  }

  #add(row: Row, key: string, confirmed: Confirmed): void {
    const { hasVariant, endsOthers } = this.#plan;
    if (confirmed.isBug) {
      const earlier = row.bugs
        .values()
        .find(({ cause, harm }) => cause === confirmed.cause && harm === confirmed.harm);
      row.bugs.add(key, earlier ?? this.#found(row, confirmed, !hasVariant));
      return;
    }
    row.own.add(confirmed.harm, this.#found(row, confirmed, true));
    if (endsOthers && row.decides) this.#refutedAt ??= this.#turn;
  }

  #found({ damage }: Row, confirmed: Confirmed, getsFile: boolean): Found {
    const { result, failOn, label, isBug: _, ...counterexample } = confirmed;
    const name = `${label}${damage === "none" ? "" : `-${damage}`}${this.#plan.suffix}`;
    return { ...counterexample, failure: getsFile ? unsavedFailure(result, failOn, name) : null };
  }

  /** A variant or a setting may take the search and the full model where no test has. */
  *#compare(): Generator<JobEvent, void, void> {
    const random = new RandomStreams("1").stream("paths");
    for (; this.#comparedPaths < this.#plan.trials.comparedPaths; this.#comparedPaths++) {
      this.#disagreement = this.#subject.compareRandomPath(random);
      if (this.#disagreement !== null) return;
      yield this.#progress();
    }
  }

  #progress(): JobProgress {
    const faults = this.#faults;
    const done =
      (1 + this.#done * (GROWTH - 1)) / GROWTH ** (this.#plan.limits.faults - faults + 1);
    const states = this.#states + this.#scout.states;
    return { kind: "progress", faults, turn: this.#turn, states, done };
  }

  #sufficientReport(): JobEvent {
    this.#subject.repeatEarlyCalls();
    this.#isSufficient = true;
    return this.#report();
  }

  #report(more: Pick<Report, "round"> = {}): JobEvent {
    const subject = this.#subject;
    const report = {
      rows: this.#rows.map((row) => row.report(subject.harms, this.#plan.hasVariant)),
      refutedAt: this.#refutedAt,
      isSufficient: this.#isSufficient,
      states: this.#states + this.#scout.states,
      comparedPaths: this.#comparedPaths,
      decisions: subject.decisions(),
      doubts: subject.doubts().concat(this.#disagreement ?? []),
      notes: subject.notes(),
      provisos: subject.provisos?.() ?? [],
      ...more,
    };
    return { kind: "report", report };
  }
}
