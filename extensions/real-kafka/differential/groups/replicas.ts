/**
 * A stub broker for the model's coordinator, with one partition whose followers are driven by the
 * steps.
 */
import { ErrorCode } from "../../../../src/protocol/errors.ts";
import type { ProduceRequest } from "../../../../src/protocol/messages/data.ts";
import { lastOffset, type RecordBatch, stampBatch } from "../../../../src/protocol/records.ts";
import { MILLISECOND, type ProcessContext } from "../../../../src/sim/index.ts";
import type { Followers } from "./requests.ts";

type Done = (errorCode: number) => void;

export class OnePartition {
  readonly #context: ProcessContext;
  readonly #batches: RecordBatch[] = [];
  readonly #waiting = new Set<Done>();
  readonly #log = {
    /** The coordinator reports its steps through the log. No invariants are attached here. */
    identity: { context: { observeStep: (): void => {} } },
    logStartOffset: 0,
    logEndOffset: 0,
    highWatermark: 0,
    read: (from: number, to: number) =>
      this.#batches.filter(({ baseOffset }) => baseOffset >= from && baseOffset < to),
  };
  #followers: Followers = "following";

  constructor(context: ProcessContext) {
    this.#context = context;
  }

  set followers(are: Followers) {
    this.#followers = are;
    if (are !== "following") return;
    this.#log.highWatermark = this.#log.logEndOffset;
    this.respondToAll(ErrorCode.NONE);
  }

  respondToAll(errorCode: number): void {
    for (const done of this.#waiting) done(errorCode);
  }

  partition() {
    return { log: this.#log };
  }

  produce(
    { acks, timeoutMs, topicData }: ProduceRequest,
    respond: (response: object) => void,
  ): void {
    const done: Done = (errorCode) =>
      respond({ responses: [{ partitionResponses: [{ errorCode }] }] });
    if (acks < 0 && this.#followers === "few") {
      done(ErrorCode.NOT_ENOUGH_REPLICAS);
      return;
    }
    const log = this.#log;
    const batch = stampBatch(
      topicData[0]?.partitionData[0]?.records as RecordBatch,
      log.logEndOffset,
      0,
    );
    this.#batches.push(batch);
    log.logEndOffset = lastOffset(batch) + 1;
    if (this.#followers === "following") log.highWatermark = log.logEndOffset;
    if (acks < 0) this.whenReplicated("", 0, timeoutMs, done);
    else done(ErrorCode.NONE);
  }

  whenReplicated(_topic: string, _index: number, timeoutMs: number, done: Done): void {
    if (this.#log.highWatermark === this.#log.logEndOffset) {
      done(ErrorCode.NONE);
      return;
    }
    const end: Done = (errorCode) => {
      timer.cancel();
      this.#waiting.delete(end);
      done(errorCode);
    };
    const timer = this.#context.after(timeoutMs * MILLISECOND, () =>
      end(ErrorCode.REQUEST_TIMED_OUT),
    );
    this.#waiting.add(end);
  }
}
