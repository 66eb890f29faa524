/** A partition, as the subject of a search. */

import { formatStep, type Step } from "../../scenario/steps/steps.ts";
import type { RandomStream } from "../../sim/index.ts";
import type { DecisionCount } from "../../trial/variant/report.ts";
import type { Damage } from "../engine/answer.ts";
import type { Doubt } from "../engine/doubts.ts";
import type { Harmful, Progress } from "../engine/search.ts";
import type {
  BoundSearch,
  Confirmed,
  Ending,
  Explanation,
  Host,
  Subject,
} from "../engine/subject.ts";
import { ownReplicasOf, stepsOn } from "./broker-names.ts";
import { confirm } from "./confirm.ts";
import { Conformance } from "./conformance.ts";
import type { HarmRule } from "./harms/harm-rule.ts";
import { OUTAGES } from "./harms/outage-harms.ts";
import { KnownBugs } from "./known-bugs.ts";
import type { Question } from "./question.ts";
import { needsCoordinators, variantNotes } from "./reach.ts";
import { rejectedWrites } from "./rejected-writes.ts";
import { KafkaReasons, searchOf } from "./row-search.ts";
import { SmallPartition } from "./small-partition.ts";
import type { OtherSettings } from "./step-trial.ts";
import { untimedSettings, withDefaultTimers } from "./untimed-settings.ts";

type Path = Harmful<Step, string>;

const RANDOM_PATH = { steps: 16, faults: 4 };

/** About a second's worth of states. Each takes longer in a search for outages, which has to heal it. */
const LARGE_BOUND = { outages: 21_000, others: 150_000 };

export class PartitionSubject implements Subject<Step> {
  readonly harms: readonly string[];
  readonly isSearchable: boolean;
  readonly largeBound: number | undefined;
  readonly #question: Question;
  readonly #host: Host;
  readonly #partition: SmallPartition;
  /** Null without a variant, and for a property, which is false whether or not it is for Kafka. */
  readonly #kafka: KafkaReasons | null;
  readonly #bugs: KnownBugs;
  #conformance: Conformance | null = null;
  #rejections: Doubt[] | null = null;

  /** Throws VariantError. */
  constructor(question: Question, harms: readonly HarmRule[], host: Host) {
    const { claim } = question;
    const hasProperty = harms.some((harm) => "isInStep" in harm);
    this.#question = question;
    this.#host = host;
    this.#partition = new SmallPartition(claim, harms);
    this.#kafka = claim.variant === null || hasProperty ? null : new KafkaReasons(claim, harms);
    this.#bugs = new KnownBugs(this.#partition);
    this.harms = harms.map(({ name }) => name);
    const kind = harms.some((harm) => "isInState" in harm) ? "outages" : "others";
    // Scouting would save a variant nothing, because Kafka's search has to exhaust the same bound.
    this.largeBound = this.#kafka === null ? LARGE_BOUND[kind] : undefined;
    // Without an acknowledgment, there is nothing to lose, but there is an outage.
    this.isSearchable =
      this.#partition.acknowledges || this.#partition.harmOf(this.#partition.initial) !== null;
  }

  search(damage: Damage, faults: number, mostStates?: number): BoundSearch<Step> {
    return searchOf(this.#partition, damage, faults, mostStates);
  }

  *explain(harmful: Path, damage: Damage): Generator<Progress, Explanation> {
    const steps = stepsOf(harmful);
    const isKafkas =
      this.#kafka !== null && (yield* this.#kafka.includes(this.#partition, steps, damage));
    return { key: isKafkas ? "" : this.#bugs.explain(steps), isKafkas };
  }

  confirm(harmful: Path): Confirmed | null {
    return confirm(this.#question, this.#partition, stepsOf(harmful), this.#host);
  }

  confirmUntimed(harmful: Path): Confirmed | null {
    const question = this.#question;
    const confirmWith = (settings: OtherSettings): Confirmed | null =>
      confirm(question, this.#partition, stepsOf(harmful), this.#host, settings);
    // No choice of timers suits every path in which they fire.
    return (
      confirmWith(untimedSettings(question)) ??
      (question.claim.hasTimeouts ? confirmWith(withDefaultTimers(question)) : null)
    );
  }

  format(harmful: Path): string[] {
    return stepsOn(ownReplicasOf(this.#question), stepsOf(harmful)).map(formatStep);
  }

  /** Any harm refutes a variant. Settings may accept duplicates, so their search goes on until the worst. */
  endingAfter(harm: string): Ending {
    if (this.#kafka !== null) return "at-once";
    if (harm !== this.harms[0]) return "never";
    // The search with timeouts is small enough to finish its bound for the other guarantees.
    return this.#question.claim.hasTimeouts && this.harms.length > 1 ? "after-bound" : "at-once";
  }

  compareRandomPath(random: RandomStream): Doubt | null {
    this.#conformance ??= new Conformance(
      this.#question,
      this.#partition.harms.some((harm) => "isInStep" in harm),
    );
    const path = this.#conformance.randomPath(random, RANDOM_PATH.steps, RANDOM_PATH.faults);
    const found = this.#conformance.compare(path);
    return found && { kind: "disagreement", ...found, steps: found.steps.map(formatStep) };
  }

  repeatEarlyCalls(): void {
    for (const decision of this.#partition.parts.tables.replaced) decision.repeatEarlyCalls();
  }

  decisions(): DecisionCount[] {
    const { replaced } = this.#partition.parts.tables;
    return replaced.map(({ decision, calls, differed }) => ({ decision, calls, differed }));
  }

  doubts(): Doubt[] {
    if (!this.isSearchable) return [{ kind: "nothing-acknowledged" }];
    this.#rejections ??= rejectedWrites(this.#question, this.#host);
    if (this.#rejections.length > 0) return this.#rejections;
    return this.#partition.acknowledgesAll ? [] : [{ kind: "later-writes-unacknowledged" }];
  }

  provisos(): string[] {
    const readsPartition = this.#partition.parts.tables.inputsRead.has("partition");
    const hasSeveral = this.#question.scenario.topics.some(({ partitions }) => partitions > 1);
    const isOfOutages = this.harms.includes(OUTAGES.writes.name);
    return [
      readsPartition && hasSeveral && "every partition is treated like partition 0",
      isOfOutages &&
        needsCoordinators(this.#question) &&
        "no group or transaction loses its coordinator",
    ].filter((proviso) => proviso !== false);
  }

  notes(): string[] {
    return variantNotes(this.#question.claim, this.#partition.parts.tables);
  }
}

function stepsOf({ path }: Path): Step[] {
  return path.map(({ step }) => step);
}
