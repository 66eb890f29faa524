/** Answers a question about a quorum. It deepens one fault at a time, and confirms each counterexample. */
import { causeName } from "../../../checks/waivers/outside.ts";
import {
  describeQuorumStep,
  FEWEST_SERVERS,
  formatQuorumStep,
  isQuorumFault,
  type Quorum,
  type QuorumStep,
  serverName,
} from "../../../scenario/steps/quorum-steps.ts";
import { RandomStreams } from "../../../sim/index.ts";
import { plural } from "../../../util/numbers.ts";
import { type Answer, isKnownBug } from "../answer.ts";
import type { Host } from "../confirm.ts";
import type { ExplorerProgress, Limits } from "../explorer.ts";
import { MemoryLimit } from "../memory-limit.ts";
import { QUORUM_HARMS, type QuorumHarm, WRITES } from "./ledger.ts";
import type { QuorumAnswer, QuorumCounterexample } from "./quorum-answer.ts";
import { type Comparison, QuorumConformance } from "./quorum-conformance.ts";
import type { QuorumQuestion } from "./quorum-question.ts";
import { quorumBugsBeyond, quorumLeftOut } from "./quorum-reach.ts";
import { QuorumSearch } from "./quorum-search.ts";
import type { QuorumPicture, SmallQuorum } from "./small-quorum.ts";

/** For three, four and five servers. Each takes less than a minute. */
const DEFAULT_FAULTS: { readonly [Name in Quorum]: readonly number[] } = {
  zookeeper: [3, 2, 1],
  kraft: [4, 2, 2],
};

/** The paths that the full model tries for one kind of event. */
const ATTEMPTS = 12;

const COMPARISON = { paths: 4, steps: 30 };

export function defaultFaultsOf({ quorum, size }: QuorumQuestion): number {
  return DEFAULT_FAULTS[quorum][size - FEWEST_SERVERS] as number;
}

export class QuorumExplorer {
  readonly #question: QuorumQuestion;
  readonly #limits: Limits;
  readonly #host: Host;
  readonly #conformance: QuorumConformance;
  /** The shortest one for each harm, among those with the fewest faults. */
  readonly #own = new Map<QuorumHarm, QuorumCounterexample>();
  /** The known bugs, and the conflicts that Kafka has on the same path as a variant. */
  readonly #ofKafka = new Map<string, QuorumCounterexample>();
  /** The first conflict that the full model has not shown. */
  #unconfirmed: readonly QuorumStep[] | null = null;
  #exhausted = -1;
  #states = 0;
  #isOutOfMemory = false;

  /** Throws VariantError. */
  constructor(question: QuorumQuestion, limits: Limits, host: Host) {
    this.#question = question;
    this.#limits = limits;
    this.#host = host;
    this.#conformance = new QuorumConformance(question, host);
  }

  /** The caller may stop at any progress report, and still get an answer. Throws VariantError. */
  *run(): Generator<ExplorerProgress, void, void> {
    const { small } = this.#conformance;
    if (small === null) return;
    const memory = new MemoryLimit();
    for (let faults = 0; faults <= this.#limits.faults; faults++) {
      const search = new QuorumSearch(small, faults);
      const attempts = { loss: 0, divergence: 0, "known-bug": 0 };
      const before = this.#states;
      for (const event of search.run()) {
        this.#states = before + search.states;
        if (event.kind === "progress") {
          this.#isOutOfMemory = memory.isReached;
          if (this.#isOutOfMemory) return;
          yield { faults, damage: "none", states: search.states, done: event.done };
        } else if (event.kind === "conflict") {
          if (!this.#own.has(event.harm)) this.#examineConflict(event.harm, event.path(), attempts);
          if (this.#own.has("loss")) return;
        } else if (!this.#ofKafka.has(event.name) && attempts["known-bug"]++ < ATTEMPTS) {
          this.#examineKnownBug(event.name, event.path());
        }
      }
      this.#states = before + search.states;
      if (this.#own.size > 0 || this.#unconfirmed !== null) return;
      this.#exhausted = faults;
    }
  }

  /** `interruption` says why the caller has stopped early, if it has. Throws VariantError. */
  answer(interruption: string, caveats: Pick<Answer, "doubts" | "warnings">): QuorumAnswer {
    const { quorum, size, kafka, variant, warnings } = this.#question;
    const { replaced } = this.#conformance.tables;
    for (const decision of replaced) decision.repeatEarlyCalls();
    const own = QUORUM_HARMS.flatMap((harm) => this.#own.get(harm) ?? []);
    const ofKafka = [...this.#ofKafka.values()];
    const counterexamples = variant === null ? [...own, ...ofKafka] : own;
    const isViolated = counterexamples.length > 0;
    const doubts = [...caveats.doubts, ...(own.length === 0 ? this.#doubts(interruption) : [])];
    const isCompared = own.length === 0 && doubts.length === 0;
    if (isCompared) doubts.push(...this.#disagreements());
    const unrefuted = doubts.length === 0 ? "held" : "unknown";
    const row = {
      damage: "none",
      decides: true,
      exhausted: this.#exhausted,
      isComplete: false,
    } as const;
    return {
      subject: "quorum",
      verdict: isViolated ? "violated" : unrefuted,
      doubts,
      warnings: [
        ...caveats.warnings,
        ...warnings,
        ...this.#idleWarnings(),
        ...this.#powerWarnings(),
      ],
      kafka,
      mode: quorum,
      servers: size,
      writes: WRITES,
      variant: variant && {
        name: variant.variant.name,
        decisions: this.#conformance.calls,
      },
      rows: [{ ...row, counterexamples, ofKafka: variant === null ? [] : ofKafka }],
      states: this.#states,
      comparedPaths: isCompared && doubts.length === 0 ? COMPARISON.paths : 0,
      leftOut: quorumLeftOut(quorum, size),
      knownBugs: ofKafka.some(isKnownBug) ? [] : quorumBugsBeyond(quorum, this.#exhausted),
    };
  }

  #examineConflict(
    harm: QuorumHarm,
    steps: readonly QuorumStep[],
    attempts: Record<QuorumHarm, number>,
  ): void {
    const isKafkas = this.#question.variant !== null && this.#conformance.hasConflictOnKafka(steps);
    if (isKafkas && this.#ofKafka.has(harm)) return;
    if (attempts[harm]++ >= ATTEMPTS) {
      this.#unconfirmed ??= steps;
      return;
    }
    const comparison = this.#conformance.compare(steps);
    const { disagreement, result, end } = comparison;
    const [waived] = result.outside;
    const { conflict } = end.ledger;
    if (disagreement !== null || conflict === null || (result.verdict !== "violated" && !waived)) {
      this.#unconfirmed ??= steps;
      return;
    }
    const server = serverName(this.#question.quorum, conflict.server);
    const found = this.#counterexample(steps, comparison, isKafkas, {
      harm,
      description:
        harm === "loss"
          ? `write ${conflict.undone} was acknowledged, and ${server} commits a log without it`
          : `${server} commits a log without ${entryPhrase(conflict.undone)}, which was committed before`,
      cause: result.verdict === "violated" || waived === undefined ? null : causeName(waived),
    });
    if (isKafkas) this.#ofKafka.set(harm, found);
    else this.#own.set(harm, found);
  }

  #examineKnownBug(name: string, steps: readonly QuorumStep[]): void {
    const comparison = this.#conformance.compare(steps);
    const { disagreement, end } = comparison;
    const bug = (this.#conformance.small as SmallQuorum).knownBugIn(end);
    if (disagreement !== null || bug === null) {
      this.#unconfirmed ??= steps;
      return;
    }
    const server = serverName(this.#question.quorum, bug.server);
    const description = `${server} serves a write that its leader has told it to truncate`;
    const found = { harm: "divergence", description, cause: name } as const;
    this.#ofKafka.set(
      name,
      this.#counterexample(steps, comparison, this.#question.variant !== null, found),
    );
  }

  /** Harm that a variant shares with Kafka gets no failure file. */
  #counterexample(
    steps: readonly QuorumStep[],
    { result, pictures }: Comparison,
    isShared: boolean,
    found: Pick<QuorumCounterexample, "harm" | "description" | "cause">,
  ): QuorumCounterexample {
    const label = found.cause ?? `${this.#question.quorum}-${found.harm}`;
    const failsOn = found.cause === null ? null : "known-bug";
    return {
      ...found,
      faults: steps.filter(isQuorumFault).length,
      steps: steps.map((step, index) => ({
        step: formatQuorumStep(step),
        description: describeQuorumStep(step),
        isFault: isQuorumFault(step),
        after: pictures[index + 1] as QuorumPicture,
      })),
      file: isShared ? null : this.#host.save(result, failsOn, label),
    };
  }

  #doubts(interruption: string): string[] {
    const { small, tables } = this.#conformance;
    if (small === null) return ["no write reaches every server even without a fault"];
    if (this.#unconfirmed !== null) {
      const steps = this.#unconfirmed.map(formatQuorumStep).join(", ");
      return [`the search has harm that the full model does not show, after: ${steps}`];
    }
    const { requiredFaults, also } = this.#limits;
    const stop = this.#isOutOfMemory ? "the search reached its limit on memory" : interruption;
    const isIdle =
      this.#question.variant !== null && tables.replaced.every(({ differed }) => differed === 0);
    return [
      this.#exhausted < requiredFaults &&
        `${stop} before it had exhausted ${plural(requiredFaults, "fault")}`,
      also.includes("wipe-disk") && "the search of a quorum loses no disk",
      ...this.#question.doubts,
      isIdle && `your variant ${this.#neverDiffered}`,
    ].filter((doubt) => doubt !== false);
  }

  #powerWarnings(): string[] {
    const isIgnored = this.#question.quorum === "kraft" && this.#limits.also.includes("power-off");
    return isIgnored
      ? ["a controller syncs before it responds, so a restart stands for a power loss"]
      : [];
  }

  #idleWarnings(): string[] {
    const { replaced } = this.#conformance.tables;
    const idle = replaced.filter(({ differed }) => differed === 0).map(({ decision }) => decision);
    const isPartlyIdle = this.#own.size === 0 && idle.length > 0 && idle.length < replaced.length;
    return isPartlyIdle ? [`your ${idle.join(", ")} ${this.#neverDiffered}`] : [];
  }

  get #neverDiffered(): string {
    const { size, quorum } = this.#question;
    return `never decided differently from ${quorum === "kraft" ? "Kafka" : "ZooKeeper"} with ${size} servers`;
  }

  /** A variant may take the two where no test has. */
  #disagreements(): string[] {
    const random = new RandomStreams("1").stream("paths");
    for (let path = 0; path < COMPARISON.paths; path++) {
      const { disagreement } = this.#conformance.compare(
        this.#conformance.randomPath(random, COMPARISON.steps),
      );
      if (disagreement === null) continue;
      const steps = disagreement.steps.map(formatQuorumStep).join(", ") || "the first write";
      return [
        `the search and the full model disagree after: ${steps}. The search has ${disagreement.small}, and the full model ${disagreement.full}`,
      ];
    }
    return [];
  }
}

function entryPhrase(name: string): string {
  const epoch = Number.parseInt(name, 10);
  return Number.isNaN(epoch) ? `write ${name}` : `the first record of epoch ${name}`;
}
