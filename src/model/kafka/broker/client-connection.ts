/**
 * One incoming connection to a broker. Requests are processed one at a time and in order, so a
 * request in a purgatory blocks the later ones [MOD-5].
 */

import type { ResponseBody } from "../../../protocol/apis.ts";
import type { ProduceResponse } from "../../../protocol/messages/data.ts";
import type { CloseReason, Connection, ConnectionHandler } from "../../../sim/index.ts";
import { type Frame, type RequestFrame, responseFrame } from "../../protocol/frame.ts";
import type { FetchRespond, OldReads } from "../replica/delayed-fetch.ts";
import type { NetworkThread } from "./network-thread.ts";

/** Processes a request and sends exactly one reply, now or later. */
export type RequestHandler = (frame: RequestFrame, connection: ClientConnection) => void;

/** Called after each request. The response is null for acks=0. */
type RequestListener = (
  frame: RequestFrame,
  response: ResponseBody[keyof ResponseBody] | null,
) => void;

export class ClientConnection implements ConnectionHandler<Frame> {
  readonly #connection: Connection<Frame>;
  readonly #thread: NetworkThread;
  readonly #handle: RequestHandler;
  readonly #onDone: RequestListener;
  #waiting: RequestFrame[] = [];
  /** The request being processed; null while idle. */
  #current: RequestFrame | null = null;
  #draining = false;
  /** Callbacks for the hot requests, allocated once because only one request is processed at a time. */
  readonly respondFetch: FetchRespond;
  readonly respondProduce: (response: ProduceResponse | null) => void;
  readonly disconnect: () => void;

  constructor(
    connection: Connection<Frame>,
    thread: NetworkThread,
    handle: RequestHandler,
    onDone: RequestListener = () => {},
    onDisconnect: (frame: RequestFrame) => void = () => {},
  ) {
    this.#onDone = onDone;
    this.#connection = connection;
    this.#thread = thread;
    this.#handle = handle;
    this.respondFetch = (response, reads) => this.#respond(response, reads);
    this.respondProduce = (response) => {
      if (response === null) this.#finish(null);
      else this.reply(response);
    };
    this.disconnect = () => {
      if (this.#current !== null) onDisconnect(this.#current);
      this.#waiting = [];
      this.#connection.close();
    };
  }

  /** Kafka's format: an address with a leading slash. */
  get clientHost(): string {
    const { peerNode } = this.#connection;
    return `/10.0.${peerNode >> 8}.${peerNode & 255}`;
  }

  onMessage(_connection: Connection<Frame>, frame: Frame): void {
    if (frame.response) return;
    if (this.#thread.isBusy) this.#thread.hold(() => this.#receive(frame));
    else this.#receive(frame);
  }

  #receive(frame: RequestFrame): void {
    if (this.#current !== null) {
      this.#waiting.push(frame);
      return;
    }
    this.#current = frame;
    this.#handle(frame, this);
  }

  /**
   * A connection is muted during a request, so the broker does not notice that the client closed
   * it. It responds and processes one more request before a write fails. After a reset, the first
   * write fails.
   */
  onClose(_connection: Connection<Frame>, reason: CloseReason): void {
    const drop = (): void => {
      this.#waiting = reason === "closed" ? this.#waiting.slice(0, 1) : [];
    };
    if (this.#thread.isBusy) this.#thread.hold(drop);
    else drop();
  }

  /** Responds to the current request. The body must match its API. */
  reply(body: ResponseBody[keyof ResponseBody]): void {
    this.#respond(body, undefined);
  }

  #respond(body: ResponseBody[keyof ResponseBody], reads: OldReads | undefined): void {
    const thread = this.#thread;
    if (thread.isBusy) thread.hold(() => this.#respond(body, reads));
    else if (reads === undefined) this.#send(body);
    else thread.read(reads, this.#connection.transport, () => this.#send(body));
  }

  #send(body: ResponseBody[keyof ResponseBody]): void {
    const request = this.#current;
    if (request === null) throw new Error("a reply without a request");
    this.#connection.send(responseFrame(request, body));
    this.#finish(body);
  }

  #finish(response: ResponseBody[keyof ResponseBody] | null): void {
    this.#onDone(this.#current as RequestFrame, response);
    this.#current = null;
    if (this.#draining) return;
    this.#draining = true;
    while (this.#current === null) {
      const next = this.#waiting.shift();
      if (next === undefined) break;
      this.#current = next;
      this.#handle(next, this);
    }
    this.#draining = false;
  }
}
