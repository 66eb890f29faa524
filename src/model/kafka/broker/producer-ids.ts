/**
 * Allocates producer ids from a block of 1,000, and fetches the next block from the controller when
 * 90% are used [PID-20].
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import { MILLISECOND, type ProcessContext } from "../../../sim/index.ts";
import type { ProducerIdsReceived } from "../controller/steps.ts";
import type { ControllerRequests } from "./control-plane.ts";

const RETRY_DELAY = 50 * MILLISECOND;

interface Block {
  next: number;
  /** First id that is not in the block. */
  readonly end: number;
  /** The id at which the next block is requested. */
  readonly prefetchAt: number;
}

export class ProducerIds {
  readonly #brokerId: number;
  readonly #brokerEpoch: () => number;
  readonly #controller: ControllerRequests;
  readonly #context: ProcessContext;
  #block: Block | null = null;
  #following: Block | null = null;
  #requested = false;
  /** The end of the backoff after a failure. */
  #notBefore = 0;

  constructor(
    context: ProcessContext,
    brokerId: number,
    brokerEpoch: () => number,
    controller: ControllerRequests,
  ) {
    this.#context = context;
    this.#brokerId = brokerId;
    this.#brokerEpoch = brokerEpoch;
    this.#controller = controller;
  }

  /** A new id, or null if no block is available. */
  next(): number | null {
    let block = this.#block;
    if (block === null || block.next >= block.end) {
      block = this.#following;
      this.#block = block;
      this.#following = null;
    }
    if (block === null) {
      this.#request();
      return null;
    }
    const id = block.next++;
    if (id >= block.prefetchAt && this.#following === null) this.#request();
    return id;
  }

  /**
   * Requests the next block unless a request is in flight. A failure is retried when the next id is
   * needed.
   */
  #request(): void {
    if (this.#requested || this.#context.now() < this.#notBefore) return;
    this.#requested = true;
    const request = { brokerId: this.#brokerId, brokerEpoch: this.#brokerEpoch() };
    this.#controller.send("AllocateProducerIds", request, (response) => {
      this.#requested = false;
      if (response === null || response.errorCode !== ErrorCode.NONE) {
        this.#notBefore = this.#context.now() + RETRY_DELAY;
        return;
      }
      const { producerIdStart: start, producerIdLen: length } = response;
      this.#context.observeStep<ProducerIdsReceived>({
        kind: "ProducerIdsReceived",
        broker: this.#brokerId,
        start,
        length,
      });
      const prefetchAt = start + Math.floor((length * 9) / 10);
      this.#following = { next: start, end: start + length, prefetchAt };
    });
  }
}
