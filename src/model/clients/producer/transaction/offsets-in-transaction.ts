/**
 * `sendOffsetsToTransaction`: adds a group's offsets to the transaction [TXN-60]. They go through
 * the group coordinator, which fences stale members [TXN-62].
 */
import { ErrorCode, errorName } from "../../../../protocol/errors.ts";
import type { OfTransaction } from "../../../../protocol/messages/transactions.ts";
import { raisesEpochs } from "../../../../protocol/transaction-version.ts";
import type { GroupMetadata, OffsetAndMetadata } from "../../api.ts";
import { ClientErrorCode } from "../../errors.ts";
import { type CoordinatorRequests, Kind, type Next } from "./coordinator-requests.ts";

export interface OffsetsOwner {
  identity(): OfTransaction & { readonly transactionVersion: number };
  /** Called once the coordinator knows about the transaction. */
  started(): void;
  handleError(errorCode: number): Next;
  abortable(code: string): void;
  done(): void;
}

export class OffsetsInTransaction {
  readonly #requests: CoordinatorRequests;
  readonly #owner: OffsetsOwner;

  constructor(requests: CoordinatorRequests, owner: OffsetsOwner) {
    this.#requests = requests;
    this.#owner = owner;
  }

  add(offsets: readonly OffsetAndMetadata[], group: GroupMetadata): void {
    const { groupId } = group;
    if (raisesEpochs(this.#owner.identity().transactionVersion)) {
      // The group coordinator adds the offsets partition itself [TV2-22].
      this.#owner.started();
      this.#commit(offsets, group);
      return;
    }
    this.#requests.enqueue(
      Kind.Add,
      "AddOffsetsToTxn",
      () => ({ ...this.#owner.identity(), groupId }),
      ({ errorCode }) => {
        const next = this.#owner.handleError(errorCode);
        if (errorCode === ErrorCode.NONE) {
          this.#owner.started();
          this.#commit(offsets, group);
        }
        return next;
      },
    );
  }

  /** Retries only the partitions that failed. */
  #commit(offsets: readonly OffsetAndMetadata[], group: GroupMetadata): void {
    let left = offsets;
    const { groupId, generation: generationId, memberId, groupInstanceId } = group;
    this.#requests.enqueue(
      Kind.Add,
      "TxnOffsetCommit",
      () => ({
        ...this.#owner.identity(),
        groupId,
        generationId,
        memberId,
        groupInstanceId,
        topics: left.map(({ topic: name, partition, offset, leaderEpoch, metadata }) => ({
          name,
          partitions: [
            {
              partitionIndex: partition,
              committedOffset: offset,
              committedLeaderEpoch: leaderEpoch,
              committedMetadata: metadata,
            },
          ],
        })),
      }),
      ({ topics }) => {
        const codes = topics.map(({ partitions }) => partitions[0]?.errorCode ?? ErrorCode.NONE);
        let next: Next = "done";
        for (const code of codes) {
          const then = this.#handleError(code);
          if (then !== "done") next = then;
        }
        left = left.filter((_, i) => codes[i] !== ErrorCode.NONE);
        if (left.length === 0) this.#owner.done();
        return next;
      },
      groupId,
    );
  }

  #handleError(errorCode: number): Next {
    switch (errorCode) {
      case ErrorCode.REQUEST_TIMED_OUT:
        return "find coordinator";
      case ErrorCode.ILLEGAL_GENERATION:
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.#owner.abortable(ClientErrorCode.COMMIT_FAILED);
        return "done";
      case ErrorCode.FENCED_INSTANCE_ID:
        this.#owner.abortable(errorName(errorCode));
        return "done";
      default:
        return this.#owner.handleError(errorCode);
    }
  }
}
