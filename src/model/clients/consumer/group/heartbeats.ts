/**
 * The heartbeat thread: sends heartbeats and enforces the session and poll timeouts on the client
 * [GRP-82].
 */

import { ErrorCode } from "../../../../protocol/errors.ts";
import {
  MILLISECOND,
  type Micros,
  type ProcessContext,
  type Timer,
} from "../../../../sim/index.ts";
import type { ConsumerConfig } from "../../config.ts";
import { observe } from "../../observe.ts";
import type { ConsumerDecisions } from "../decisions.ts";
import type { CoordinatorLink } from "./coordinator-link.ts";
import { reportAccepted, reportTried } from "./heartbeat-steps.ts";
import type { MemberState } from "./member-state.ts";

interface HeartbeatParts {
  readonly config: ConsumerConfig;
  readonly clientId: string;
  readonly decisions: ConsumerDecisions;
}

export class Heartbeats {
  readonly #context: ProcessContext;
  readonly #link: CoordinatorLink;
  readonly #state: MemberState;
  readonly #config: ConsumerConfig;
  readonly #clientId: string;
  readonly #decisions: ConsumerDecisions;
  readonly #timer: Timer;
  #inFlight = false;
  #sendAt: Micros = 0;
  /** The time of the coordinator's last successful response. */
  #lastSignAt: Micros = 0;
  #lastPollAt: Micros = 0;
  /** FENCED_INSTANCE_ID: the next poll throws it. */
  fatalError: number = ErrorCode.NONE;
  #hasStarted = false;

  constructor(
    context: ProcessContext,
    link: CoordinatorLink,
    state: MemberState,
    { config, clientId, decisions }: HeartbeatParts,
  ) {
    this.#context = context;
    this.#link = link;
    this.#state = state;
    this.#config = config;
    this.#clientId = clientId;
    this.#decisions = decisions;
    this.#timer = context.timer(() => this.#run());
  }

  get #running(): boolean {
    return this.#state.phase === "completing" || this.#state.phase === "stable";
  }

  get #instanceId(): string | null {
    return this.#config["group.instance.id"] || null;
  }

  polled(): void {
    this.#lastPollAt = this.#context.now();
  }

  /** Starts heartbeats after the JoinGroup response. They run until the next JoinGroup. */
  start(): void {
    const now = this.#context.now();
    this.#lastSignAt = now;
    this.#sendAt =
      now + (this.#hasStarted ? this.#interval : this.#context.firstDelay(this.#interval));
    this.#hasStarted = true;
    reportTried(this.#context, this.#clientId);
    this.#run();
  }

  /** Does the work that is due and sleeps until the next deadline. Also called on network events. */
  #run(): void {
    this.#timer.cancel();
    const now = this.#context.now();
    const pollDeadline = this.#lastPollAt + this.#config["max.poll.interval.ms"] * MILLISECOND;
    if (!this.#running || now >= pollDeadline) reportTried(this.#context, this.#clientId);
    if (!this.#running) return;
    if (now >= pollDeadline) {
      // Java's thread finds a coordinator before it checks the poll timeout, so LeaveGroup can be
      // sent.
      if (!this.#link.ready()) {
        this.#timer.set(Math.max(this.#retryBackoff, MILLISECOND));
        return;
      }
      observe(this.#context, {
        kind: "PollIntervalExceeded",
        consumer: this.#clientId,
        group: this.#config["group.id"],
        maxPollIntervalMs: this.#config["max.poll.interval.ms"],
      });
      this.leave(() => {});
      return;
    }
    const session = this.#config["session.timeout.ms"] * MILLISECOND;
    if (now >= this.#lastSignAt + session) {
      // Mark the coordinator as dead but keep the assignment.
      this.#link.lose();
      this.#lastSignAt = now;
    }
    const sessionDeadline = this.#lastSignAt + session;
    if (now >= this.#sendAt && !this.#inFlight) {
      reportTried(this.#context, this.#clientId);
      if (this.#link.ready()) this.#send(now);
      else this.#sendAt = now + this.#retryBackoff;
    }
    const next = this.#inFlight ? sessionDeadline : Math.min(this.#sendAt, sessionDeadline);
    this.#timer.set(Math.max(Math.min(next, pollDeadline) - now, MILLISECOND));
  }

  get #interval(): Micros {
    return this.#decisions.heartbeatDelayMs(this.#config["heartbeat.interval.ms"]) * MILLISECOND;
  }

  get #retryBackoff(): Micros {
    return this.#config["retry.backoff.ms"] * MILLISECOND;
  }

  #send(now: Micros): void {
    const requested = this.#state.generation;
    this.#inFlight = true;
    this.#sendAt = now + this.#interval;
    const body = this.#state.identity(this.#config["group.id"], this.#instanceId);
    this.#link.request("Heartbeat", body, (response) => {
      this.#inFlight = false;
      const errorCode = response?.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
      // Ignore a response for an earlier generation.
      const isPresent =
        requested === this.#state.generation || !this.#decisions.ignoresStaleResponses();
      this.#onResponse(errorCode, isPresent);
      this.#run();
    });
  }

  #onResponse(errorCode: number, unchanged: boolean): void {
    const state = this.#state;
    switch (errorCode) {
      case ErrorCode.REBALANCE_IN_PROGRESS:
        if (state.phase === "stable") state.rejoinNeeded = true;
        this.#lastSignAt = this.#context.now();
        return;
      case ErrorCode.NONE:
        reportAccepted(this.#context, this.#clientId, this.#config["heartbeat.interval.ms"]);
        this.#lastSignAt = this.#context.now();
        return;
      case ErrorCode.ILLEGAL_GENERATION:
      case ErrorCode.UNKNOWN_MEMBER_ID:
        if (!unchanged) return;
        state.reset(errorCode === ErrorCode.UNKNOWN_MEMBER_ID);
        state.rejoinNeeded = this.#decisions.rejoinsWhenRemoved();
        return;
      case ErrorCode.FENCED_INSTANCE_ID:
        if (!unchanged) return;
        state.reset(true);
        this.fatalError = errorCode;
        return;
      default:
        this.#link.handleError(errorCode);
        this.#sendAt = this.#context.now() + this.#retryBackoff;
    }
  }

  /**
   * Leaves the group after a poll timeout or on close. Static members and members that have lost
   * their generation send no LeaveGroup [GRP-82]. Returns true if it was sent, and then calls
   * `onResponse` later.
   */
  leave(onResponse: () => void): boolean {
    const { phase, generation } = this.#state;
    const { memberId } = generation;
    const isMember = this.#instanceId === null && phase !== "unjoined" && memberId !== "";
    const sendsLeave = isMember && this.#link.known && this.#link.ready();
    if (sendsLeave) {
      const groupId = this.#config["group.id"];
      const members = [{ memberId, groupInstanceId: null }];
      this.#link.request("LeaveGroup", { groupId, members }, onResponse);
    }
    this.#state.reset(true);
    return sendsLeave;
  }

  close(): void {
    reportTried(this.#context, this.#clientId);
    this.#timer.cancel();
  }
}
