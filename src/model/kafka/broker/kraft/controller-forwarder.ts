/**
 * Sends a broker's requests to the active controller, one at a time [QCT-20]. A request that was
 * lost or reached a non-controller is resent, so it may be executed twice (known weakness).
 */
import {
  MILLISECOND,
  type Micros,
  type ProcessContext,
  type Timer,
} from "../../../../sim/index.ts";
import type {
  ControllerRequestBody,
  ControllerResponseBody,
  ForwardedApi,
} from "../../../protocol/controller-service.ts";
import { ControllerLink } from "../../quorum/controller-link.ts";
import type { Voter } from "../../quorum/peers.ts";
import type { RaftNode } from "../../quorum/raft-node.ts";

/** The delay before looking for the controller again. */
const LOOKUP_PERIOD = 100 * MILLISECOND;
/** How long a request is retried. */
export const FORWARDING_LIMIT_MS = 60_000;
export const FOR_EVER = Number.POSITIVE_INFINITY;

interface Waiting {
  readonly api: ForwardedApi;
  readonly body: ControllerRequestBody[ForwardedApi];
  readonly deadline: Micros;
  readonly onResponse: (response: ControllerResponseBody[ForwardedApi] | null) => void;
}

export class ControllerForwarder {
  readonly #context: ProcessContext;
  readonly #raft: RaftNode;
  readonly #voters: readonly Voter[];
  readonly #timeoutMs: number;
  readonly #links = new Map<number, ControllerLink>();
  readonly #retry: Timer;
  readonly #queue: Waiting[] = [];
  #busy = false;

  /** `timeoutMs` applies to each attempt. */
  constructor(
    context: ProcessContext,
    raft: RaftNode,
    voters: readonly Voter[],
    timeoutMs: number,
  ) {
    this.#context = context;
    this.#raft = raft;
    this.#voters = voters;
    this.#timeoutMs = timeoutMs;
    this.#retry = context.timer(() => this.#next());
  }

  /** `onResponse` gets null if no attempt succeeded within `limitMs`. */
  send<A extends ForwardedApi>(
    api: A,
    body: ControllerRequestBody[A],
    limitMs: number,
    onResponse: (response: ControllerResponseBody[A] | null) => void,
  ): void {
    const deadline = this.#context.now() + limitMs * MILLISECOND;
    this.#queue.push({ api, body, deadline, onResponse: onResponse as Waiting["onResponse"] });
    if (!this.#busy && !this.#retry.armed) this.#next();
  }

  #next(): void {
    const now = this.#context.now();
    let waiting = this.#queue[0];
    while (waiting !== undefined && waiting.deadline <= now) {
      this.#queue.shift();
      waiting.onResponse(null);
      waiting = this.#queue[0];
    }
    if (waiting === undefined || this.#busy) return;
    const link = this.#toController();
    if (link === null) {
      this.#retry.set(LOOKUP_PERIOD);
      return;
    }
    this.#busy = true;
    this.#queue.shift();
    const requested = waiting;
    const left = Math.ceil((requested.deadline - now) / MILLISECOND);
    link.ask(requested.api, requested.body, Math.min(this.#timeoutMs, left), (response) => {
      this.#busy = false;
      if (response !== null) {
        requested.onResponse(response);
        if (!this.#busy) this.#next();
      } else {
        this.#queue.unshift(requested);
        // Kafka retries without this delay.
        this.#retry.set(LOOKUP_PERIOD);
      }
    });
  }

  /**
   * Uses the known leader even if it is unreachable, since no other controller accepts requests
   * [KRA-31].
   */
  #toController(): ControllerLink | null {
    const { leaderId } = this.#raft;
    let link = this.#links.get(leaderId);
    if (link === undefined) {
      const voter = this.#voters.find(({ id }) => id === leaderId);
      if (voter === undefined) return null;
      link = new ControllerLink(this.#context, voter.node);
      this.#links.set(leaderId, link);
    }
    return link;
  }
}
