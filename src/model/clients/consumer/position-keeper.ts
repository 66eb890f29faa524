/**
 * Resets positions with ListOffsets [CON-1] and validates them with OffsetsForLeaderEpoch after a
 * leader change [CON-5].
 *
 * Lookups for the same leader share a request. Truncation is detected only if records were consumed
 * in an epoch and the metadata shows a newer one (known weakness).
 */

import { ErrorCode, isRetriable, refreshesMetadata } from "../../../protocol/errors.ts";
import type { LeaderIdAndEpoch } from "../../../protocol/messages/data.ts";
import { MILLISECOND, type Micros, type ProcessContext } from "../../../sim/index.ts";
import type { ResponseListener } from "../../protocol/broker-connection.ts";
import type { KafkaClientError } from "../api.ts";
import type { ConsumerConfig } from "../config.ts";
import { brokerError, LogTruncationError } from "../errors.ts";
import { backOff } from "../network/backoff.ts";
import type { MetadataUpdater } from "../network/metadata-updater.ts";
import type { NetworkClient } from "../network/network-client.ts";
import { observe } from "../observe.ts";
import type { PositionValidated, ResetFoundNoRecord } from "../steps.ts";
import { assertLeaderChanged, assertMayLookUp, assertValidated } from "./assertions.ts";
import type { ConsumerDecisions } from "./decisions.ts";
import { type ResetStrategy, resetPolicy, timestampOf } from "./reset-strategy.ts";
import { type AssignedPartition, Phase } from "./subscription.ts";

/**
 * Replaces the offset that a reset has found. A trial uses it to start a consumer where it would be if it had
 * run before the trial.
 */
export type StartOffset = (
  assigned: Pick<AssignedPartition, "topic" | "partition" | "position" | "resetStrategy">,
  listed: number,
) => number;

interface Question {
  readonly assigned: AssignedPartition;
  readonly generation: number;
  readonly strategy: ResetStrategy;
}

/** The lookups of one request, grouped by topic in request order. */
interface Questions {
  readonly leaderId: number;
  readonly validating: boolean;
  readonly topics: { readonly topic: string; readonly questions: Question[] }[];
}

/** True if the partition can be fetched from the leader that its position was last used with. */
function isFetchable({ phase, leaderId, retryAt }: AssignedPartition, now: Micros): boolean {
  return phase === Phase.Fetching && leaderId >= 0 && now >= retryAt;
}

export class PositionKeeper {
  readonly policy: ResetStrategy | null;
  readonly #context: ProcessContext;
  readonly #network: NetworkClient;
  readonly #updater: MetadataUpdater;
  readonly #clientId: string;
  readonly #isolationLevel: number;
  readonly #retryBackoff: Micros;
  readonly #requestTimeout: Micros;
  readonly #decisions: ConsumerDecisions;
  readonly #resets: ResponseListener<"ListOffsets"> = {
    completed: (response, token) =>
      this.#onResponse(token as Questions, response, (question, t, p) => {
        const result = response?.topics[t]?.partitions[p];
        if (result === undefined) throw new Error("incomplete ListOffsets response");
        if (result.errorCode === ErrorCode.NONE) this.#found(question, result.offset);
        else this.#failed(question.assigned, result.errorCode);
      }),
  };
  readonly #validations: ResponseListener<"OffsetForLeaderEpoch"> = {
    completed: (response, token) =>
      this.#onResponse(token as Questions, response, ({ assigned }, t, p) => {
        const result = response?.topics[t]?.partitions[p];
        if (result === undefined) throw new Error("incomplete OffsetForLeaderEpoch response");
        if (result.errorCode === ErrorCode.NONE) {
          const { position } = assigned;
          this.#validated(assigned, result.leaderEpoch, result.endOffset);
          assertValidated(this.#context, assigned, position, result.endOffset);
          this.#reportValidation(assigned, result.endOffset);
        } else this.#failed(assigned, result.errorCode);
      }),
  };
  /** What `flush` will send. */
  #unsent: Questions[] = [];
  /** Errors that the next poll throws. */
  readonly errors: KafkaClientError[] = [];
  /** While this is set, no position is looked up, and none moves to a leader in new metadata. */
  isSuspended = false;
  startOffset: StartOffset | undefined;

  constructor(
    network: NetworkClient,
    updater: MetadataUpdater,
    config: ConsumerConfig,
    decisions: ConsumerDecisions,
  ) {
    this.#context = network.context;
    this.#network = network;
    this.#updater = updater;
    this.#clientId = network.clientId;
    this.policy = resetPolicy(config["auto.offset.reset"]);
    this.#isolationLevel = config["isolation.level"] === "read_committed" ? 1 : 0;
    this.#retryBackoff = config["retry.backoff.ms"] * MILLISECOND;
    this.#requestTimeout = config["request.timeout.ms"] * MILLISECOND;
    this.#decisions = decisions;
  }

  /**
   * Advances one partition's state and queues any lookup for `flush`. Returns true if it can be
   * fetched from `assigned.leaderId`.
   */
  maintain(assigned: AssignedPartition, now: Micros): boolean {
    if (this.isSuspended) return isFetchable(assigned, now);
    let { metadata } = assigned;
    if (metadata === null) {
      metadata = this.#updater.metadata.partition(assigned.topic, assigned.partition);
      assigned.metadata = metadata;
    }
    if (metadata === null || metadata.leaderId < 0) {
      this.#updater.requestUpdate();
      // Keep fetching from the last known leader [CON-2].
      return isFetchable(assigned, now);
    }
    if (metadata.leaderEpoch !== assigned.leaderEpoch || metadata.leaderId !== assigned.leaderId) {
      this.#leaderChanged(assigned, metadata.leaderId, metadata.leaderEpoch);
      assertLeaderChanged(this.#context, assigned);
    }
    this.#context.assert(
      assigned.leaderEpoch === metadata.leaderEpoch,
      "a consumer uses the leader epoch in its metadata",
    );
    if (assigned.phase === Phase.Fetching) return now >= assigned.retryAt;
    if (!assigned.pending && now >= assigned.retryAt) this.#request(assigned);
    return false;
  }

  /** A Fetch response that names a newer leader moves even a suspended position (KIP-951). */
  takeLeaderHint(assigned: AssignedPartition, hint: LeaderIdAndEpoch | null): void {
    const { metadata } = assigned;
    if (metadata === null || !this.#updater.metadata.updateLeader(metadata, hint)) return;
    if (this.isSuspended) this.#leaderChanged(assigned, metadata.leaderId, metadata.leaderEpoch);
  }

  #leaderChanged(assigned: AssignedPartition, leaderId: number, leaderEpoch: number): void {
    const isNewEpoch = leaderEpoch !== assigned.leaderEpoch;
    const first = assigned.leaderEpoch < 0;
    assigned.leaderId = leaderId;
    assigned.leaderEpoch = leaderEpoch;
    assigned.preferredReplica = null;
    assigned.retryAt = 0;
    const { phase } = assigned;
    if (phase !== Phase.Fetching && phase !== Phase.Validating) return;
    if (isNewEpoch && !first && assigned.offsetEpoch >= 0) {
      const position = this.#decisions.positionForLeader(assigned.position);
      if (position !== assigned.position) assigned.buffered = null;
      assigned.position = position;
    }
    // Validation needs an epoch for both the position and the leader.
    if (assigned.offsetEpoch < 0 || leaderEpoch < 0) return;
    assigned.generation++;
    if (this.#decisions.checksAgain()) assigned.pending = false;
    assigned.phase = Phase.Validating;
  }

  #request(assigned: AssignedPartition): void {
    const { phase, topic, leaderId, generation } = assigned;
    if (phase === Phase.Unset || !this.#network.ready(leaderId)) return;
    assertMayLookUp(this.#context, assigned);
    assigned.pending = true;
    const question: Question = { assigned, generation, strategy: assigned.resetStrategy };
    const validating = phase === Phase.Validating;
    let to = this.#unsent.find((q) => q.leaderId === leaderId && q.validating === validating);
    if (to === undefined) {
      to = { leaderId, validating, topics: [] };
      this.#unsent.push(to);
    }
    this.#context.assert(to.leaderId === leaderId, "a position is looked up at its own leader");
    const group = to.topics.find((other) => other.topic === topic);
    if (group === undefined) to.topics.push({ topic, questions: [question] });
    else group.questions.push(question);
  }

  /** Sends the lookups that `maintain` queued. */
  flush(): void {
    if (this.#unsent.length === 0) return;
    const unsent = this.#unsent;
    this.#unsent = [];
    for (const questions of unsent) {
      if (questions.validating) this.#sendValidation(questions);
      else this.#sendReset(questions);
    }
  }

  #sendValidation(all: Questions): void {
    const topics = all.topics.map(({ topic, questions }) => ({
      topic,
      partitions: questions.map(({ assigned }) => ({
        partition: assigned.partition,
        currentLeaderEpoch: assigned.leaderEpoch,
        leaderEpoch: assigned.offsetEpoch,
      })),
    }));
    const body = { replicaId: -1, topics };
    this.#network.send(all.leaderId, "OffsetForLeaderEpoch", body, this.#validations, all);
  }

  #sendReset(all: Questions): void {
    const topics = all.topics.map(({ topic, questions }) => ({
      name: topic,
      partitions: questions.map(({ assigned, strategy }) => ({
        partitionIndex: assigned.partition,
        currentLeaderEpoch: assigned.leaderEpoch,
        timestamp: timestampOf(strategy, this.#context.wallMillis()),
      })),
    }));
    const body = { replicaId: -1, isolationLevel: this.#isolationLevel, topics };
    this.#network.send(all.leaderId, "ListOffsets", body, this.#resets, all);
  }

  /** Resets by `auto.offset.reset`. Returns false if the policy is none. */
  resetByPolicy(assigned: AssignedPartition): boolean {
    if (this.policy === null) return false;
    assigned.reset(this.policy);
    return true;
  }

  /** Calls `take` for each lookup that is still current, with its indexes in the response. */
  #onResponse(
    { topics }: Questions,
    response: object | null,
    take: (question: Question, topic: number, partition: number) => void,
  ): void {
    for (const [t, { questions }] of topics.entries()) {
      for (const [p, question] of questions.entries()) {
        const { assigned } = question;
        if (!assigned.assigned || assigned.generation !== question.generation) continue;
        assigned.pending = false;
        assigned.attend();
        if (response === null) this.retryLater(assigned);
        else take(question, t, p);
      }
    }
  }

  /** Waits for the backoff or a new leader. */
  retryLater(assigned: AssignedPartition): void {
    const { topic, partition } = assigned;
    assigned.retryAt = backOff(this.#context, `${topic}-${partition}`, this.#retryBackoff);
    assigned.attend();
  }

  #failed(assigned: AssignedPartition, errorCode: number): void {
    this.retryLater(assigned);
    const looksForLeader = refreshesMetadata(errorCode) && this.#decisions.refreshesLeaderOnReset();
    if (looksForLeader) this.#updater.requestUpdate();
    if (isRetriable(errorCode)) return;
    this.errors.push(brokerError(errorCode, `${assigned.topic}-${assigned.partition}`, true));
  }

  #found(question: Question, listed: number): void {
    const { assigned, strategy } = question;
    this.#context.assert(
      assigned.phase === Phase.Resetting,
      "only a pending reset sets a position",
    );
    if (listed < 0) {
      // No record is that recent. Like Java, retry after the request timeout instead of seeking to
      // the end [CL4-5].
      assigned.retryAt = this.#context.now() + this.#requestTimeout;
      const { topic, partition, retryAt } = assigned;
      this.#context.observeStep<ResetFoundNoRecord>({
        kind: "ResetFoundNoRecord",
        topic,
        partition,
        retryAt,
      });
      return;
    }
    const offset = this.startOffset?.(assigned, listed) ?? listed;
    observe(this.#context, {
      kind: "ConsumerReset",
      consumer: this.#clientId,
      topic: assigned.topic,
      partition: assigned.partition,
      strategy,
      from: assigned.position,
      to: offset,
    });
    assigned.seek(this.#decisions.positionAfterReset(offset, assigned.position));
  }

  #reportValidation(assigned: AssignedPartition, endOffset: number): void {
    const { topic, partition, phase, position } = assigned;
    this.#context.observeStep<PositionValidated>({
      kind: "PositionValidated",
      consumer: this.#clientId,
      topic,
      partition,
      endOffset,
      resumesAt: phase === Phase.Fetching ? position : null,
    });
  }

  /** If the log has diverged from the consumed records, rewinds to the divergence point [CON-5]. */
  #validated(assigned: AssignedPartition, epoch: number, endOffset: number): void {
    this.#context.assert(assigned.phase === Phase.Validating, "only a pending validation ends");
    const undefinedEpoch = epoch < 0 || endOffset < 0;
    if (!undefinedEpoch && this.#decisions.isWithinEpoch(assigned.position, endOffset)) {
      assigned.phase = Phase.Fetching;
      return;
    }
    const { topic, partition, position, offsetEpoch } = assigned;
    const divergentOffset = undefinedEpoch ? -1 : endOffset;
    observe(this.#context, {
      kind: "TruncationDetected",
      consumer: this.#clientId,
      topic,
      partition,
      position,
      offsetEpoch,
      divergentOffset,
    });
    if (this.policy === null) {
      this.retryLater(assigned);
      const text = `${topic}-${partition}: read up to ${position}, the log differs from`;
      this.errors.push(
        new LogTruncationError(`${text} ${divergentOffset}`, divergentOffset, { topic, partition }),
      );
    } else if (undefinedEpoch) assigned.reset(this.policy);
    else {
      assigned.seek(endOffset);
      assigned.offsetEpoch = epoch;
    }
  }
}
