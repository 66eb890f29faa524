/**
 * What an invariant is, and what it gets: the ghosts to look at, and a `Check` per name to count with and
 * to complain through. Sentences are built only when something is wrong.
 */

import type { Ensemble } from "../../observe/state/ensemble.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import type { Guarantee } from "../catalogue-entry.ts";
import type { Finding } from "../finding.ts";
import type { StreamsSeen } from "../stream-account.ts";
import type { TransfersSeen } from "../transfer-account.ts";
import type { ClusterFacts } from "./facts.ts";
import type { KafkaGhost } from "./kafka-ghost.ts";
import type { PartitionGhost } from "./partition-ghost.ts";

/** One invariant, or several that are judged in one go; `index.ts` lists them. */
export interface Invariants {
  /** By name. Which variants break one is known to the variants. */
  readonly judges: { readonly [name: string]: Guarantee };
  /** Attaches them to a trial. Whatever is to be judged is got by `context.check(name)`. */
  watch(context: CheckContext): void;
}

/** What a finding is about, beside the sentence. */
export interface Subject {
  readonly partition?: PartitionGhost;
  readonly offset?: number;
  readonly writtenIn?: number | undefined;
  readonly brokers?: readonly number[];
  readonly record?: string | null;
  readonly others?: readonly string[];
  readonly excusedAs?: string;
}

/** Findings of one check that are handed on; further ones are only counted. */
const REPORTED_AT_MOST = 200;

export class Check {
  readonly name: string;
  readonly #description: string;
  /** How often its condition was put to the test; a check that was never evaluated proves nothing. */
  evaluated = 0;
  found = 0;
  readonly #report: (finding: Finding) => void;

  constructor(name: string, description: string, report: (finding: Finding) => void) {
    this.name = name;
    this.#description = description;
    this.#report = report;
  }

  fail(at: Micros, observed: string, subject: Subject = {}): void {
    this.found++;
    if (this.found > REPORTED_AT_MOST) return;
    const { partition, offset, writtenIn, brokers, record, others, excusedAs } = subject;
    this.#report({
      check: this.name,
      at,
      description: this.#description,
      observed,
      ...(partition === undefined
        ? {}
        : { topic: partition.topic, partition: partition.partition }),
      ...(offset === undefined ? {} : { offset }),
      ...(writtenIn === undefined ? {} : { writtenIn }),
      ...(brokers === undefined ? {} : { brokers }),
      ...(record === undefined || record === null ? {} : { record }),
      ...(others === undefined ? {} : { others }),
      ...(excusedAs === undefined ? {} : { excusedAs }),
    });
  }
}

export interface CheckContext {
  readonly observers: Observers;
  readonly facts: ClusterFacts;
  readonly kafka: KafkaGhost;
  readonly zooKeeper: Ensemble;
  /** Throws RangeError if no invariant has the name. */
  check(name: string): Check;
  /** Called once at the end of the trial. */
  onFinish(judge: (at: Micros) => void): void;
  /** What invariants have found out about the effects of transactions; others may tell it. */
  readonly effects: Effects;
}

export interface Effects {
  /** What a stream application made of its input; null without one, and before the end. */
  streams: StreamsSeen | null;
  /** What became of transfers between accounts; null without any, and before the end. */
  transfers: TransfersSeen | null;
}
