/**
 * One connection to a broker: correlation ids, in-order responses and timeouts. Clients and brokers
 * add their own reconnect logic on top.
 *
 * The timeout timer is armed once and checks the requests in flight when it fires, so a timely
 * response costs no timer operation.
 */

import type { ApiName, RequestBody, ResponseBody } from "../../protocol/apis.ts";
import {
  type Connection,
  type ConnectionHandler,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  type Timer,
} from "../../sim/index.ts";
import { type Frame, type RequestFrame, requestFrame } from "./frame.ts";
import { KAFKA_SERVICE } from "./service.ts";

/** Receives the outcome of a request, with the `token` that was passed to `send`. */
export interface ResponseListener<A extends ApiName = ApiName> {
  /** `response` is null if the connection was lost or any request on it timed out. */
  completed(response: ResponseBody[A] | null, token: unknown, timedOut: boolean): void;
}

export interface ConnectionUser {
  /** The handshake is done. */
  opened(): void;
  /** A response was delivered to its listener. */
  onResponse(): void;
  /** The connection broke or a request timed out. The user should call `failAll`. */
  lost(timedOut: boolean): void;
}

interface InFlight {
  readonly correlationId: number;
  readonly deadline: Micros;
  readonly listener: ResponseListener;
  readonly token: unknown;
}

export class BrokerConnection implements ConnectionHandler<Frame> {
  readonly #context: ProcessContext;
  readonly #clientId: string;
  readonly #user: ConnectionUser;
  readonly #clock: Timer;
  #connection: Connection<Frame> | null = null;
  /** Requests that wait for the handshake; null once it is done. */
  #unsent: RequestFrame[] | null = null;
  /** The requests without a response, oldest first. */
  #inFlight: InFlight[] = [];
  #nextCorrelationId = 0;

  constructor(context: ProcessContext, clientId: string, user: ConnectionUser) {
    this.#context = context;
    this.#clientId = clientId;
    this.#user = user;
    this.#clock = context.timer(() => this.#checkDeadlines());
  }

  /** False after a loss, and before the first `connect`. */
  get exists(): boolean {
    return this.#connection !== null;
  }

  get inFlight(): number {
    return this.#inFlight.length;
  }

  connect(node: number): void {
    this.#unsent = [];
    this.#connection = this.#context.connect(node, KAFKA_SERVICE, this);
  }

  /** Sends once the handshake is done. Without a listener no response is expected (acks=0). */
  send<A extends ApiName>(
    api: A,
    body: RequestBody[A],
    timeoutMs: number,
    listener: ResponseListener<A> | null,
    token: unknown,
  ): void {
    if (this.#connection === null) throw new Error("a request without a connection");
    const correlationId = this.#nextCorrelationId++;
    const frame = requestFrame(api, correlationId, this.#clientId, body);
    if (this.#unsent !== null) this.#unsent.push(frame);
    else this.#connection.send(frame);
    if (listener === null) return;
    const timeout = timeoutMs * MILLISECOND;
    const deadline = this.#context.now() + timeout;
    this.#inFlight.push({ correlationId, deadline, listener, token });
    if (!this.#clock.armed) this.#clock.set(timeout);
  }

  /** Closes the connection without notifying the listeners. */
  close(): void {
    this.#inFlight = [];
    this.stopClock();
    this.#connection?.close();
    this.#connection = null;
  }

  stopClock(): void {
    this.#clock.cancel();
  }

  /** Fails all requests in flight with an unknown outcome, oldest first [CLI-1]. */
  failAll(timedOut: boolean): void {
    const failed = this.#inFlight;
    this.#inFlight = [];
    for (const { listener, token } of failed) listener.completed(null, token, timedOut);
  }

  onOpen(connection: Connection<Frame>): void {
    if (connection !== this.#connection) return;
    const unsent = this.#unsent ?? [];
    this.#unsent = null;
    for (const frame of unsent) connection.send(frame);
    this.#user.opened();
  }

  onMessage(connection: Connection<Frame>, frame: Frame): void {
    if (connection !== this.#connection || !frame.response) return;
    const request = this.#inFlight[0];
    if (request?.correlationId !== frame.correlationId) {
      this.abandon();
      return;
    }
    this.#inFlight.shift();
    request.listener.completed(frame.body, request.token, false);
    this.#user.onResponse();
  }

  onClose(connection: Connection<Frame>): void {
    if (connection === this.#connection) this.abandon();
  }

  /** Closes the connection and reports it as lost. */
  abandon(timedOut = false): void {
    this.#connection?.close();
    this.#connection = null;
    this.#user.lost(timedOut);
  }

  #checkDeadlines(): void {
    if (this.#inFlight.length === 0) return;
    let earliest = Number.MAX_SAFE_INTEGER;
    for (const { deadline } of this.#inFlight) if (deadline < earliest) earliest = deadline;
    const wait = earliest - this.#context.now();
    if (wait > 0) this.#clock.set(wait);
    else this.abandon(true);
  }
}
