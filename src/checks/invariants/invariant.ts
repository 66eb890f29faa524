/**
 * The interface of an invariant. It gets the shadow state and a `Check` per name, through which it
 * counts evaluations and reports findings. Messages are built only on failure.
 */

import type { EffectsOf } from "../../observe/declared-effects.ts";
import type { Ensemble } from "../../observe/state/ensemble.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import type { Guarantee } from "../catalogue-entry.ts";
import type { Excuse } from "../excuse.ts";
import type { Finding, Names } from "../finding.ts";
import { failure, type Problem } from "../problem.ts";
import type { StreamsSeen } from "../stream-account.ts";
import type { TransfersSeen } from "../transfer-account.ts";
import type { ClusterFacts } from "./facts.ts";
import type { KafkaShadow } from "./shadow/kafka-shadow.ts";
import type { PartitionShadow } from "./shadow/partition-shadow.ts";

/** One invariant, or several that share their listeners. `index.ts` lists them. */
export interface Invariants {
  /** By name. Each variant lists the invariants that catch it. */
  readonly guarantees: { readonly [name: string]: Guarantee };
  /**
   * True if these only check the model's own fetches and batches, one partition at a time, and no cause
   * explains their findings. A large trial then shows them only a sample of the partitions.
   */
  readonly maySample?: true;
  /** Attaches the invariants to a trial. Each gets its `Check` from `context.check(name)`. */
  watch(context: CheckContext): void;
}

/** The subject of a finding. */
export interface Subject {
  readonly partition?: PartitionShadow;
  readonly offset?: number | undefined;
  readonly writtenIn?: number | undefined;
  readonly brokers?: readonly number[];
  readonly controller?: number | undefined;
  readonly record?: string | null;
  readonly others?: readonly string[];
  readonly excusedAs?: Excuse;
}

/** Further findings of a check are only counted. */
const REPORTED_AT_MOST = 200;

export class Check {
  readonly name: Names["check"];
  readonly #description: string;
  /** How often the condition was evaluated. A check that was never evaluated proves nothing. */
  evaluated = 0;
  found = 0;
  /** The parts that it stopped evaluating in this trial. */
  readonly suspended = new Set<string>();
  readonly #report: (finding: Finding) => void;

  constructor(name: Names["check"], description: string, report: (finding: Finding) => void) {
    this.name = name;
    this.#description = description;
    this.#report = report;
  }

  /** Counts an evaluation, and returns its result. */
  holds(condition: boolean): boolean {
    this.evaluated++;
    return condition;
  }

  /** Tells the coverage that a part is no longer evaluated. `part` reads well after "except". */
  suspend(part: string): void {
    this.suspended.add(part);
  }

  /** A plain text is for the main, or only, way in which the check fails. */
  fail(at: Micros, problem: Problem | string, subject: Subject = {}): void {
    this.found++;
    if (this.found > REPORTED_AT_MOST) return;
    const { partition, offset, writtenIn, brokers, controller, record, others, excusedAs } =
      subject;
    const { detail, text: observed } = typeof problem === "string" ? failure("", problem) : problem;
    this.#report({
      check: this.name,
      at,
      description: this.#description,
      observed,
      detail,
      ...(partition === undefined
        ? {}
        : { topic: partition.topic, partition: partition.partition }),
      ...(offset === undefined ? {} : { offset }),
      ...(writtenIn === undefined ? {} : { writtenIn }),
      ...(brokers === undefined ? {} : { brokers }),
      ...(controller === undefined ? {} : { controller }),
      ...(record === undefined || record === null ? {} : { record }),
      ...(others === undefined ? {} : { others }),
      ...(excusedAs === undefined ? {} : { excusedAs }),
    });
  }
}

export interface CheckContext {
  readonly observers: Observers;
  readonly facts: ClusterFacts;
  readonly kafka: KafkaShadow;
  readonly zooKeeper: Ensemble;
  readonly effectsOf: EffectsOf;
  check(name: Names["invariant"]): Check;
  /** Called once at the end of the trial. */
  onFinish(finish: (at: Micros) => void): void;
  /** What the invariants learned about the effects of transactions, for reports. */
  readonly effects: Effects;
}

export interface Effects {
  /** The results of the stream application; null if there is none or the trial has not ended. */
  streams: StreamsSeen | null;
  /** The outcome of the account transfers; null if there are none or the trial has not ended. */
  transfers: TransfersSeen | null;
}
