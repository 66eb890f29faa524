/** How far the workloads' readers have got. Their rounds are reported only once the trial waits for them. */
import type { KafkaClientError, TopicPartition } from "../model/clients/api.ts";
import type { OffsetsCommitted } from "../model/clients/observations.ts";
import type { Micros } from "../sim/index.ts";
import { getOrCreate } from "../util/maps.ts";
import type { WorkloadConsumer } from "./client-factory.ts";

export type PolledConsumer = Pick<WorkloadConsumer, "assignment" | "position" | "drainedTo">;

/** One pass through a reader's loop: a poll, and the processing of what it returned. */
export interface Round {
  /** The consumer's name, or its group's name if it has one. */
  readonly reader: string;
  readonly consumer: PolledConsumer;
  /** The number of records that the poll returned. */
  readonly records: number;
  /** What the poll or the commit threw, if anything. */
  readonly error: KafkaClientError | null;
}

/** How a group's offset commits have been going. */
export interface Commits {
  hasSucceeded: boolean;
  /** True if the result of a commit that nothing waits for has yet to show whether commits work. */
  isDue: boolean;
  /** The number of failures since the last success. */
  failures: number;
  /** The latest of those failures. */
  failure: {
    readonly consumer: string;
    readonly code: string;
    readonly at: Micros;
    readonly place: TopicPartition;
  } | null;
  /** True if the member with that failure has lost its partitions since, so that it cannot try again. */
  isAbandoned: boolean;
}

export class ReaderProgress {
  /** Set while the trial waits for the readers to catch up. */
  onRound: ((round: Round) => void) | null = null;
  /** Ends the consumers that have no group. */
  stopped = false;
  /** The partitions of each consumer that has no group. */
  readonly assignments = new Map<string, readonly TopicPartition[]>();
  /** The latest consumer of each of the scenario's clients that has polled, by the client's name. */
  readonly consumers = new Map<
    string,
    Pick<Round, "reader" | "consumer"> & { isInGroup: boolean }
  >();
  /** The group members that are processing records. */
  readonly working = new Set<string>();
  readonly #commits = new Map<string, Commits>();

  commitsOf(group: string): Commits {
    return getOrCreate(this.#commits, group, () => ({
      hasSucceeded: false,
      isDue: false,
      failures: 0,
      failure: null,
      isAbandoned: false,
    }));
  }

  /** With nothing new to commit, only another attempt shows whether commits work again. */
  shouldCommitAgain(group: string, member: string): boolean {
    if (this.onRound === null) return false;
    const { failure, isAbandoned } = this.commitsOf(group);
    return isAbandoned || failure?.consumer === member;
  }

  /** The member has no partitions, cannot poll them, or has discarded its uncommitted work. */
  droppedOut(group: string, member: string): void {
    const commits = this.commitsOf(group);
    commits.isAbandoned ||= commits.failure?.consumer === member;
  }

  committed(
    { consumer, group, error: code, offsets: [first] }: OffsetsCommitted,
    at: Micros,
  ): void {
    if (first === undefined) return;
    const commits = this.commitsOf(group);
    commits.isDue = false;
    commits.isAbandoned = false;
    commits.hasSucceeded ||= code === null;
    commits.failures = code === null ? 0 : commits.failures + 1;
    commits.failure =
      code === null
        ? null
        : { consumer, code, at, place: { topic: first.topic, partition: first.partition } };
  }
}

/** The offset below which the consumer has nothing more to return, or null if it has no position. */
export function reachedOffset(consumer: PolledConsumer, place: TopicPartition): number | null {
  return consumer.drainedTo?.(place) ?? consumer.position(place);
}
