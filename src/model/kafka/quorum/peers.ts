/**
 * Tracks a node's requests to the voters: one in flight per voter, with a backoff after a failure.
 * A role change resets everything, and late responses are ignored [KRA-13].
 */
import type { ProcessContext, SyncingThread } from "../../../sim/index.ts";
import type {
  ControllerRequestBody,
  ControllerResponseBody,
  QuorumApi,
} from "../../protocol/controller-service.ts";
import { ControllerLink } from "./controller-link.ts";

export interface Voter {
  readonly id: number;
  readonly node: number;
}

/**
 * Kafka retries immediately after a response with no new information. This backoff saves events
 * without changing the outcome.
 */
const REPETITION_PAUSE = 50;

/** The outcome of handling a response. */
export type ResponseOutcome = "served" | "nothing new" | "failed";

type Link = Pick<ControllerLink, "ask">;

/** How requests get to the voters. */
export interface Transport {
  readonly repetitionPauseMs: number;
  linkTo(node: number): Link;
}

export function overNetwork(context: ProcessContext): Transport {
  return {
    repetitionPauseMs: REPETITION_PAUSE,
    linkTo: (node) => new ControllerLink(context, node),
  };
}

interface PeerOptions {
  readonly transport: Transport;
  readonly context: ProcessContext;
  readonly voters: readonly Voter[];
  readonly requestTimeoutMs: number;
  readonly retryBackoffMs: number;
  /** Runs a response handler on the node's thread. */
  readonly enter: (work: () => void) => void;
  readonly thread: SyncingThread;
}

export class Peers {
  readonly #options: PeerOptions;
  readonly #links = new Map<number, Link>();
  readonly #requests = new Set<number>();
  /** Each voter's backoff deadline on the wall clock, and whether a failure caused it. */
  readonly #pauses = new Map<number, { readonly until: number; readonly failed: boolean }>();
  /** Incremented on each reset. */
  #generation = 0;

  constructor(options: PeerOptions) {
    this.#options = options;
  }

  forget(): void {
    this.#generation++;
    this.#requests.clear();
    this.#pauses.clear();
  }

  /**
   * Drops the backoffs that have ended, as Kafka's RequestManager does, so a clock that is set back cannot
   * revive them. Kafka has no pause before a repetition, so no clock prolongs that.
   */
  endBackoffs(now: number): void {
    if (this.#pauses.size === 0) return;
    for (const [voter, { until, failed }] of this.#pauses) {
      const isProlonged = !failed && until - now > this.#options.transport.repetitionPauseMs;
      if (until <= now || isProlonged) this.#pauses.delete(voter);
    }
  }

  /** True if any request is in flight. */
  get waits(): boolean {
    return this.#requests.size > 0;
  }

  /** The milliseconds until a voter can be sent a request. Infinite while one is in flight. */
  freeIn(voter: number, now: number): number {
    if (this.#requests.has(voter)) return Number.POSITIVE_INFINITY;
    return Math.max(0, (this.#pauses.get(voter)?.until ?? now) - now);
  }

  /** True if the voter is in backoff after a failure. */
  hasFailed(voter: number, now: number): boolean {
    const pause = this.#pauses.get(voter);
    return pause?.failed === true && pause.until > now;
  }

  ask<A extends QuorumApi>(
    voter: number,
    api: A,
    body: ControllerRequestBody[A],
    onResponse: (body: ControllerResponseBody[A]) => ResponseOutcome,
  ): void {
    const { context, enter, requestTimeoutMs, retryBackoffMs, transport } = this.#options;
    const generation = this.#generation;
    context.assert(!this.#requests.has(voter), "a node has one request to each voter in flight");
    this.#requests.add(voter);
    const receive = (response: ControllerResponseBody[A] | null): void =>
      enter(() => {
        if (generation !== this.#generation) return;
        this.#requests.delete(voter);
        const outcome = response === null ? "failed" : onResponse(response);
        if (outcome === "served" || generation !== this.#generation) return;
        const failed = outcome === "failed";
        const until =
          context.wallMillis() + (failed ? retryBackoffMs : transport.repetitionPauseMs);
        this.#pauses.set(voter, { until, failed });
      });
    this.#options.thread.run(() => this.#linkTo(voter).ask(api, body, requestTimeoutMs, receive));
  }

  #linkTo(voter: number): Link {
    let link = this.#links.get(voter);
    if (link === undefined) {
      const found = this.#options.voters.find(({ id }) => id === voter);
      if (found === undefined) throw new RangeError(`no voter ${voter}`);
      link = this.#options.transport.linkTo(found.node);
      this.#links.set(voter, link);
    }
    return link;
  }
}
