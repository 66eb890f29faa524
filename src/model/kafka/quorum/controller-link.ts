/**
 * A connection to one controller, opened on demand and reopened after a failure. Several requests
 * can be in flight, each with its own timeout.
 */
import {
  type Connection,
  type ConnectionHandler,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  type Timer,
} from "../../../sim/index.ts";
import {
  CONTROLLER_SERVICE,
  type ControllerApi,
  type ControllerFrame,
  type ControllerRequest,
  type ControllerRequestBody,
  type ControllerResponseBody,
} from "../../protocol/controller-service.ts";

/** The reconnect backoff, which doubles from the first value up to the second. */
const FIRST_PAUSE = 50 * MILLISECOND;
const LONGEST_PAUSE = 500 * MILLISECOND;

/** A step: a node has received a controller's error response. */
export interface ControllerRejected {
  readonly kind: "ControllerRejected";
  readonly api: string;
  /** The controller's node. */
  readonly controller: number;
  readonly errorCode: number;
}

interface PendingRequest {
  readonly frame: ControllerRequest;
  readonly timeout: Micros;
  deadline: Micros;
  readonly onResponse: (body: ControllerResponseBody[ControllerApi] | null) => void;
}

export class ControllerLink implements ConnectionHandler<ControllerFrame> {
  readonly #context: ProcessContext;
  readonly #node: number;
  readonly #clock: Timer;
  readonly #connect: Timer;
  #connection: Connection<ControllerFrame> | null = null;
  #requests: PendingRequest[] = [];
  #correlationId = 0;
  #pause = 0;
  /** The earliest time for the next connection attempt. */
  #notBefore = 0;

  constructor(context: ProcessContext, node: number) {
    this.#context = context;
    this.#node = node;
    this.#clock = context.timer(() => this.#checkDeadlines());
    this.#connect = context.timer(() => this.#open());
  }

  /** `onResponse` receives null if the connection is lost or the request times out. */
  ask<A extends ControllerApi>(
    api: A,
    body: ControllerRequestBody[A],
    timeoutMs: number,
    onResponse: (body: ControllerResponseBody[A] | null) => void,
  ): void {
    const correlationId = this.#correlationId++;
    const frame = { response: false, api, correlationId, body } as unknown as ControllerRequest;
    const timeout = timeoutMs * MILLISECOND;
    const now = this.#context.now();
    const deadline = now + timeout;
    this.#requests.push({
      frame,
      timeout,
      deadline,
      onResponse: onResponse as PendingRequest["onResponse"],
    });
    if (!this.#clock.armed) this.#clock.set(timeout);
    if (this.#connection !== null) this.#connection.send(frame);
    else if (!this.#connect.armed) {
      if (now >= this.#notBefore) this.#open();
      else this.#connect.set(this.#notBefore - now);
    }
  }

  close(): void {
    this.#requests = [];
    this.#clock.cancel();
    this.#connect.cancel();
    this.#connection?.close();
    this.#connection = null;
  }

  #open(): void {
    if (this.#requests.length === 0) return;
    const connection = this.#context.connect(this.#node, CONTROLLER_SERVICE, this);
    this.#connection = connection;
    for (const { frame } of this.#requests) connection.send(frame);
  }

  /** Requests are sent only now, so the handshake does not count toward their timeout. */
  onOpen(connection: Connection<ControllerFrame>): void {
    if (connection !== this.#connection) return;
    for (const requested of this.#requests)
      requested.deadline = this.#context.now() + requested.timeout;
  }

  onMessage(connection: Connection<ControllerFrame>, frame: ControllerFrame): void {
    if (connection !== this.#connection || !frame.response) return;
    this.#pause = 0;
    const place = this.#requests.findIndex(
      (one) => one.frame.correlationId === frame.correlationId,
    );
    if (place < 0) return;
    const [requested] = this.#requests.splice(place, 1);
    const errorCode = (frame.body as { readonly errorCode?: number } | null)?.errorCode;
    if (errorCode) {
      const { api } = frame;
      this.#context.observeStep<ControllerRejected>({
        kind: "ControllerRejected",
        api,
        controller: this.#node,
        errorCode,
      });
    }
    requested?.onResponse(frame.body);
  }

  onClose(connection: Connection<ControllerFrame>): void {
    if (connection === this.#connection) this.#lost();
  }

  #lost(): void {
    this.#connection?.close();
    this.#connection = null;
    this.#pause = Math.min(LONGEST_PAUSE, Math.max(FIRST_PAUSE, 2 * this.#pause));
    this.#notBefore = this.#context.now() + this.#pause;
    this.#failRequests();
  }

  #failRequests(): void {
    const failed = this.#requests;
    this.#requests = [];
    for (const { onResponse } of failed) onResponse(null);
  }

  /** A request that expires during the reconnect backoff does not renew it, as in InterBrokerSendThread. */
  #checkDeadlines(): void {
    if (this.#requests.length === 0) return;
    const earliest = Math.min(...this.#requests.map(({ deadline }) => deadline));
    const wait = earliest - this.#context.now();
    if (wait > 0) this.#clock.set(wait);
    else if (this.#connection === null) this.#failRequests();
    else this.#lost();
  }
}
