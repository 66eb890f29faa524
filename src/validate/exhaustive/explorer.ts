/** Answers one question. It deepens one fault at a time, and confirms each counterexample. */
import { faultsIn, formatStep, type Step } from "../../scenario/steps/steps.ts";
import { RandomStreams } from "../../sim/index.ts";
import { plural } from "../../util/numbers.ts";
import {
  type Answer,
  type AnswerRow,
  type Counterexample,
  DAMAGES,
  type Damage,
  isKnownBug,
} from "./answer.ts";
import { confirm, type Host } from "./confirm.ts";
import { Conformance } from "./conformance.ts";
import { KnownBugs } from "./known-bugs.ts";
import { MemoryLimit } from "./memory-limit.ts";
import { HARMS, type Harm, RECORDS } from "./partition/client-rules.ts";
import { reasonsOf } from "./partition/reasons.ts";
import { SmallPartition } from "./partition/small-partition.ts";
import { type Question, releaseOf, searchedSettings } from "./question.ts";
import {
  knownBugsBeyond,
  LEFT_OUT,
  NEVER_DIFFERED,
  scenarioWarnings,
  variantWarnings,
} from "./reach.ts";
import { KafkaReasons, searchOf } from "./row-search.ts";
import type { Progress } from "./search.ts";

export const DEFAULT_FAULTS = 3;

export interface Limits {
  /** The search stops after this many faults. */
  readonly faults: number;
  /** An answer holds only if it has exhausted this many. */
  readonly requiredFaults: number;
  /** The rows that decide the verdict besides the first. With a variant, all do. */
  readonly also: readonly Damage[];
}

export interface ExplorerProgress extends Omit<Progress, "kind"> {
  readonly faults: number;
  readonly damage: Damage;
}

interface HarmfulPath {
  readonly harm: Harm;
  readonly steps: readonly Step[];
}

interface Row {
  readonly damage: Damage;
  exhausted: number;
  isComplete: boolean;
  readonly own: Map<Harm, Counterexample>;
  readonly ofKafka: Map<Harm, Counterexample>;
  /** Without a variant, the known bugs of Kafka, by the explanation of their paths. They are not in `own`. */
  readonly bugs: Map<string, Counterexample>;
  /** For each explanation, the first path whose harm the full model has not shown. */
  readonly unconfirmed: Map<string, HarmfulPath>;
}

/** The paths that the full model tries for one explanation, row and number of faults. */
const ATTEMPTS = 12;

const COMPARISON = { paths: 4, steps: 16, faults: 4 };

export class Explorer {
  readonly #question: Question;
  readonly #limits: Limits;
  readonly #host: Host;
  readonly #partition: SmallPartition;
  /** Null without a variant. */
  readonly #kafka: KafkaReasons | null;
  readonly #bugs: KnownBugs;
  readonly #rows: readonly Row[];
  #states = 0;
  #isOutOfMemory = false;
  #isFinished = false;

  /** Throws VariantError. */
  constructor(question: Question, limits: Limits, host: Host) {
    const { claim } = question;
    this.#question = question;
    this.#limits = limits;
    this.#host = host;
    this.#partition = new SmallPartition(claim);
    this.#kafka = claim.variant && new KafkaReasons(claim);
    this.#bugs = new KnownBugs(this.#partition);
    this.#rows = DAMAGES.map((damage) => ({
      damage,
      exhausted: -1,
      isComplete: false,
      own: new Map(),
      bugs: new Map(),
      ofKafka: new Map(),
      unconfirmed: new Map(),
    }));
  }

  /** The caller may stop at any progress report, and still get an answer. Throws VariantError. */
  *run(): Generator<ExplorerProgress, void, void> {
    if (!this.#partition.acknowledges) return;
    const memory = new MemoryLimit();
    for (let faults = 0; faults <= this.#limits.faults; faults++) {
      for (const row of this.#rows) {
        if (!this.#goesOn(row, faults)) continue;
        for (const { states, done } of this.#search(row, faults)) {
          this.#isOutOfMemory = memory.isReached;
          if (this.#isOutOfMemory) return;
          yield { faults, damage: row.damage, states, done };
        }
      }
    }
    this.#isFinished = true;
  }

  /** `interruption` says why the caller has stopped early, if it has. Throws VariantError. */
  answer(interruption: string, caveats: Pick<Answer, "doubts" | "warnings">): Answer {
    const question = this.#question;
    const { claim } = question;
    const { tables } = this.#partition.parts;
    for (const decision of tables.replaced) decision.repeatEarlyCalls();
    const rows = this.#rows.map((row) => this.#answerRow(row));
    const isViolated = this.isViolated;
    const doubts = [...caveats.doubts, ...this.#doubts(interruption, isViolated)];
    const isCompared = !isViolated && doubts.length === 0;
    if (isCompared) doubts.push(...this.#disagreements());
    const unrefuted = doubts.length === 0 ? "held" : "unknown";
    const causes = rows
      .flatMap((row) => [...row.counterexamples, ...row.ofKafka])
      .map(({ cause }) => cause);
    return {
      subject: "partition",
      verdict: isViolated ? "violated" : unrefuted,
      doubts,
      warnings: [
        ...caveats.warnings,
        ...scenarioWarnings(question),
        ...variantWarnings(claim, tables),
      ],
      kafka: releaseOf(question),
      mode: claim.isKRaft ? "kraft" : "zookeeper",
      topic: claim.topic,
      replicas: claim.replicas.length,
      records: RECORDS,
      settings: searchedSettings(claim),
      variant: claim.variant && {
        name: claim.variant.variant.name,
        decisions: tables.replaced.map(({ decision, calls, differed }) => ({
          decision,
          calls,
          differed,
        })),
      },
      rows,
      states: this.#states,
      comparedPaths: isCompared && doubts.length === 0 ? COMPARISON.paths : 0,
      leftOut: LEFT_OUT,
      knownBugs: knownBugsBeyond(question, causes),
    };
  }

  /** Past three faults, a violation leaves only the search for what a known bug might hide. */
  #goesOn(row: Row, faults: number): boolean {
    if (row.isComplete || this.#isAnswered(row)) return false;
    if (faults <= DEFAULT_FAULTS || !this.isViolated) return true;
    const deciding = this.#rows.filter((other) => this.#decides(other));
    return deciding.includes(row) && deciding.every(({ own }) => own.size === 0);
  }

  *#search(row: Row, faults: number): Generator<Progress, void, void> {
    const search = searchOf(this.#partition, row.damage, faults);
    const attempts = new Map<string, number>();
    const before = this.#states;
    for (const event of search.run()) {
      this.#states = before + search.states;
      if (event.kind === "progress") yield event;
      else {
        const steps = event.path.map(({ step }) => step);
        yield* this.#examine(row, event.harm, steps, attempts);
        if (this.#isAnswered(row)) return;
      }
    }
    // A row with damage leaves the paths without it to the first row.
    row.isComplete = search.isComplete && (row.damage === "none" || this.#first.isComplete);
    row.exhausted = row.isComplete ? this.#limits.faults : faults;
  }

  *#examine(
    row: Row,
    harm: Harm,
    steps: readonly Step[],
    attempts: Map<string, number>,
  ): Generator<Progress> {
    if (this.#counterexamplesOf(row).has(harm)) return;
    const explanation = this.#kafka === null ? `${harm} ${this.#bugs.explain(steps)}` : harm;
    if (this.#bugsOf(row).has(explanation)) return;
    const faults = faultsIn(steps);
    const isKafkas =
      this.#kafka !== null &&
      (yield* this.#kafka.includes(reasonsOf(this.#partition, steps), steps, row.damage, faults));
    const found = isKafkas ? row.ofKafka : row.own;
    const key = `${explanation} ${isKafkas}`;
    const tried = attempts.get(key) ?? 0;
    const isKnown = isKafkas && (found.has(harm) || this.#first.ofKafka.has(harm));
    if (isKnown || tried === ATTEMPTS) return;
    attempts.set(key, tried + 1);
    const confirmed = confirm(this.#question, this.#partition, steps, this.#host);
    if (confirmed === null) {
      if (!isKafkas && !row.unconfirmed.has(explanation))
        row.unconfirmed.set(explanation, { harm, steps });
      return;
    }
    const { result, ...counterexample } = confirmed;
    const isBug = this.#kafka === null && isKnownBug(counterexample);
    const name = isBug ? (counterexample.cause as string) : harm;
    const label = row.damage === "none" ? name : `${name}-${row.damage}`;
    const saved = (): Counterexample => ({
      ...counterexample,
      file: isKafkas ? null : this.#host.save(result, harm, label),
    });
    if (!isBug) found.set(harm, saved());
    else {
      const earlier = [...this.#bugsOf(row).values()].find(({ cause }) => cause === name);
      row.bugs.set(explanation, earlier ?? saved());
    }
  }

  /** Any harm refutes a variant. Settings may accept duplicates, so their search goes on until a loss. */
  #isAnswered(row: Row): boolean {
    const found = this.#counterexamplesOf(row);
    return this.#kafka === null ? found.has("loss") : found.size > 0;
  }

  /** What happens without a row's damage also happens if that is allowed. */
  #counterexamplesOf(row: Row, side: "own" | "ofKafka" = "own"): Map<Harm, Counterexample> {
    return new Map([...this.#first[side], ...row[side]]);
  }

  #bugsOf(row: Row): Map<string, Counterexample> {
    return new Map([...this.#first.bugs, ...row.bugs]);
  }

  get #first(): Row {
    return this.#rows[0] as Row;
  }

  get isViolated(): boolean {
    return this.#rows.some((row) => this.#decides(row) && row.own.size + row.bugs.size > 0);
  }

  #decides({ damage }: Row): boolean {
    return damage === "none" || this.#kafka !== null || this.#limits.also.includes(damage);
  }

  #answerRow(row: Row): AnswerRow {
    const { damage } = row;
    // A bound that has unconfirmed harm is not known to be free of it.
    const doubted = [this.#first, row].flatMap((one) => this.#unconfirmedIn(one));
    const exhausted = Math.min(row.exhausted, ...doubted.map(({ steps }) => faultsIn(steps) - 1));
    const worstFirst = (found: readonly Counterexample[]): Counterexample[] =>
      HARMS.flatMap((harm) => found.filter((other) => other.harm === harm));
    const bugs = new Set(this.#bugsOf(row).values());
    return {
      damage,
      decides: this.#decides(row),
      exhausted,
      isComplete: row.isComplete && doubted.length === 0,
      counterexamples: worstFirst([...this.#counterexamplesOf(row).values(), ...bugs]),
      ofKafka: worstFirst([...this.#counterexamplesOf(row, "ofKafka").values()]),
    };
  }

  #doubts(interruption: string, isViolated: boolean): string[] {
    if (!this.#partition.acknowledges) return ["no write is acknowledged even without a fault"];
    const doubts = this.#unconfirmedDoubts();
    if (!isViolated && !this.#partition.acknowledgesAll) {
      doubts.push("the later writes are not acknowledged even without a fault");
    }
    const { requiredFaults } = this.#limits;
    const isOpen = (row: Row): boolean =>
      this.#decides(row) && row.exhausted < requiredFaults && !this.#isAnswered(row);
    const stop = this.#isOutOfMemory ? "the search reached its limit on memory" : interruption;
    if (this.#rows.some(isOpen) && !this.#isFinished)
      doubts.unshift(`${stop} before it had exhausted ${plural(requiredFaults, "fault")}`);
    const { replaced } = this.#partition.parts.tables;
    if (!isViolated && replaced.length > 0 && replaced.every(({ differed }) => differed === 0)) {
      doubts.push(`your variant ${NEVER_DIFFERED}`);
    }
    return doubts;
  }

  #unconfirmedDoubts(): string[] {
    return this.#rows
      .flatMap((row) => this.#unconfirmedIn(row))
      .map(
        ({ harm, steps }) =>
          `the search has a ${harm} that the full model does not show with your timeouts, after: ${steps.map(formatStep).join(", ")}`,
      );
  }

  /** The paths with fewer faults than the row's counterexample to the same harm, if it has one. */
  #unconfirmedIn(row: Row): HarmfulPath[] {
    return [...row.unconfirmed].flatMap(([explanation, path]) => {
      const confirmed =
        this.#bugsOf(row).get(explanation) ?? this.#counterexamplesOf(row).get(path.harm);
      return confirmed === undefined || confirmed.faults > faultsIn(path.steps) ? path : [];
    });
  }

  /** A variant or a setting may take the two where no test has. */
  #disagreements(): string[] {
    const conformance = new Conformance(this.#question);
    const random = new RandomStreams("1").stream("paths");
    for (let path = 0; path < COMPARISON.paths; path++) {
      const found = conformance.compare(
        conformance.randomPath(random, COMPARISON.steps, COMPARISON.faults),
      );
      if (found === null) continue;
      const steps = found.steps.map(formatStep).join(", ") || "the first record";
      return [
        `the search and the full model disagree after: ${steps}. The search has "${found.small}", and the full model "${found.full}"`,
      ];
    }
    return [];
  }
}
