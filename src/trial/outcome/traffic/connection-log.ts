/** Follows one connection, and records the requests and messages on it that were late or failed. */
import type { RequestFrame, ResponseFrame } from "../../../model/protocol/frame.ts";
import { KAFKA_SERVICE } from "../../../model/protocol/service.ts";
import type { Span } from "../../../observe/spans.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import {
  type ConnectionWatcher,
  type Hindrance,
  MILLISECOND,
  type Micros,
  SECOND,
  type Service,
  type SimNode,
  type World,
} from "../../../sim/index.ts";
import { expectsResponse, firstError } from "./frames.ts";
import type { Routes } from "./routes.ts";
import type { SpanLog } from "./span-log.ts";

/** A Kafka request, or an attempt to connect, that took long or failed. */
export interface Exchange extends Span {
  readonly connection: ConnectionLog;
  /** Null for an attempt to connect. */
  readonly request: RequestFrame | null;
  /** The response, if it had an error. */
  readonly rejection: ResponseFrame | null;
  /** True if the sender gave up on the request, and closed the connection. */
  readonly isAbandoned?: boolean;
}

/** A run of messages in one direction that the network hindered in the same way. */
export interface Holdup {
  readonly connection: ConnectionLog;
  readonly hindrance: Hindrance;
  readonly isFromOpener: boolean;
  readonly from: Micros;
  /** Infinity while they are still held. */
  to: Micros;
  /** When the last of them was sent. */
  lastAt: Micros;
  /** The longest delay of a message. It is 0 if the connection broke instead. */
  delay: Micros;
}

/** What happened on the connections that one node opened. */
export interface NodeTraffic {
  readonly exchanges: SpanLog<Exchange>;
  readonly holdups: SpanLog<Holdup>;
  /** The connections to ZooKeeper servers. */
  readonly sessions: SpanLog<ConnectionLog>;
  readonly open: Set<ConnectionLog>;
  readonly routes: Routes;
  /** The most bytes of requests with `acks=0` that were held up on one connection at a time. */
  mostHeldUpBytes: number;
}

/** A quicker request is not recorded unless it fails. Neither is one that repeats another this soon. */
export const LATE_FROM: Micros = 100 * MILLISECOND;

export class ConnectionLog implements ConnectionWatcher {
  readonly opener: SimNode;
  readonly acceptor: SimNode;
  readonly from: Micros;
  to: Micros = Infinity;
  readonly #world: World;
  readonly #traffic: NodeTraffic;
  readonly #service: Service<unknown>;
  readonly #isKafka: boolean;
  readonly #isFromBroker: boolean;
  #isConnecting = true;
  #hasAcksZero = false;
  /** The requests with `acks=0` that the acceptor cannot have read yet, oldest first. */
  readonly #heldUp: { readonly bytes: number; readonly at: Micros }[] = [];
  #heldUpBytes = 0;
  /** The requests without a response, oldest first. */
  readonly #pending: { readonly request: RequestFrame; readonly at: Micros }[] = [];
  /** The latest holdup of each kind and direction. */
  readonly #holdups: Holdup[] = [];
  readonly #losses: Holdup[] = [];
  #last: Exchange | null = null;
  #lastError: number = ErrorCode.NONE;

  constructor(
    world: World,
    traffic: NodeTraffic,
    opener: SimNode,
    acceptor: SimNode,
    service: Service<unknown>,
  ) {
    this.opener = opener;
    this.acceptor = acceptor;
    this.from = world.now;
    this.#world = world;
    this.#traffic = traffic;
    this.#service = service;
    this.#isKafka = service.name === KAFKA_SERVICE.name;
    this.#isFromBroker = opener.group === "broker";
    traffic.open.add(this);
  }

  opened(): void {
    if (this.#world.now - this.from >= LATE_FROM) this.#recordPending();
    this.#isConnecting = false;
    if (this.acceptor.group === "zookeeper") this.#traffic.sessions.add(this);
  }

  sent(message: unknown): void {
    if (!this.#isKafka) return;
    const request = message as RequestFrame;
    const at = this.#world.now;
    if (!this.#isFromBroker) this.#traffic.routes.note(request, this.acceptor.name, at);
    // Replication and the control plane are followed through observations, which real servers have too.
    else if (request.api !== "WriteTxnMarkers" && request.api !== "AddPartitionsToTxn") return;
    if (expectsResponse(request)) this.#pending.push({ request, at });
    else this.#sentWithAcksZero(request, at);
  }

  #sentWithAcksZero(request: RequestFrame, at: Micros): void {
    this.#hasAcksZero = true;
    const delays = this.#holdups
      .filter(({ isFromOpener, to }) => isFromOpener && to > at)
      .map(({ to, lastAt }) => to - lastAt);
    const isReading = this.acceptor.running && !this.acceptor.paused;
    const delay = isReading ? Math.max(0, ...delays) : Infinity;
    while ((this.#heldUp[0]?.at ?? Infinity) <= at - delay)
      this.#heldUpBytes -= this.#heldUp.shift()?.bytes ?? 0;
    if (delay < LATE_FROM) return;
    const bytes = this.#service.sizeOf(request) + (this.#service.paddingOf?.(request) ?? 0);
    this.#heldUp.push({ bytes, at });
    this.#heldUpBytes += bytes;
    this.#traffic.mostHeldUpBytes = Math.max(this.#traffic.mostHeldUpBytes, this.#heldUpBytes);
  }

  received(message: unknown): void {
    const oldest = this.#pending[0];
    const response = message as ResponseFrame;
    if (oldest === undefined || oldest.request.correlationId !== response.correlationId) return;
    this.#pending.shift();
    const { request, at: from } = oldest;
    const to = this.#world.now;
    if (request.api === "Fetch" && request.body.rackId && response.api === "Fetch")
      this.#traffic.routes.noteRedirects(response.body, to);
    const error = firstError(response);
    const allowed = request.api === "Fetch" ? request.body.maxWaitMs * MILLISECOND : 0;
    if (error === ErrorCode.NONE && to - from < allowed + LATE_FROM) return;
    const last = this.#last;
    if (last?.request?.api === request.api && error === this.#lastError && to - last.to < LATE_FROM)
      return;
    const rejection = error === ErrorCode.NONE ? null : response;
    this.#last = { connection: this, request, rejection, from, to };
    this.#lastError = error;
    this.#traffic.exchanges.add(this.#last);
  }

  /** Returns what the opener is waiting for. A broker responds in order, so that is the oldest request. */
  pendingUntil(to: Micros): Exchange | null {
    const oldest = this.#pending[0];
    if (!this.#isKafka || (oldest === undefined && (!this.#isConnecting || this.#isFromBroker)))
      return null;
    const from = oldest?.at ?? this.from;
    return { connection: this, request: oldest?.request ?? null, rejection: null, from, to };
  }

  #recordPending(isAbandoned = false): void {
    const exchange = this.pendingUntil(this.#world.now);
    if (exchange !== null) this.#traffic.exchanges.add({ ...exchange, isAbandoned });
  }

  hindered(isFromOpener: boolean, hindrance: Hindrance, delay: Micros): void {
    const { now } = this.#world;
    // Nothing waits for the messages of a connection that its opener has given up.
    const to = this.to <= now ? now : now + delay;
    const holdups = this.#holdups;
    const index = holdups.findIndex(
      (known) => known.hindrance === hindrance && known.isFromOpener === isFromOpener,
    );
    const last = index < 0 ? undefined : holdups[index];
    if (last !== undefined && continues(last, now, to - now)) {
      last.to = Math.max(last.to, to);
      last.delay = Math.max(last.delay, to - now);
      last.lastAt = now;
      return;
    }
    const holdup = {
      connection: this,
      hindrance,
      isFromOpener,
      from: now,
      to,
      lastAt: now,
      delay: to - now,
    };
    holdups[index < 0 ? holdups.length : index] = holdup;
    this.#traffic.holdups.add(holdup);
    if (hindrance === "lost") this.#losses.push(holdup);
  }

  released(isFromOpener: boolean): void {
    for (const holdup of this.#holdups)
      if (holdup.hindrance === "blocked" && holdup.isFromOpener === isFromOpener) this.#end(holdup);
  }

  retransmittedBy(isFromOpener: boolean, time: Micros): void {
    for (const holdup of this.#losses)
      if (holdup.isFromOpener === isFromOpener) this.#end(holdup, time);
  }

  closed(isByOpener: boolean): void {
    if (!this.#traffic.open.delete(this)) return;
    this.to = this.#world.now;
    this.#recordPending(isByOpener && !this.#isConnecting && this.opener.running);
    this.#pending.length = 0;
    for (const holdup of this.#holdups) {
      // The late request still arrives. It is not sent again, so consumers keep waiting for its records.
      const isAwaited = this.#hasAcksZero && holdup.hindrance === "break" && holdup.isFromOpener;
      if (!isAwaited) this.#end(holdup);
    }
  }

  #end(holdup: Holdup, time: Micros = this.#world.now): void {
    holdup.to = Math.min(holdup.to, time);
    holdup.delay = Math.min(holdup.delay, holdup.to - holdup.from);
  }
}

/** True if a message is delayed behind the run, or about as much as the run's messages were. */
function continues(run: Holdup, now: Micros, delay: Micros): boolean {
  if (now + delay <= run.to) return true;
  if (Math.max(delay, run.delay) < LATE_FROM) return now - run.to < SECOND;
  return now <= run.to && delay <= 2 * run.delay && run.delay <= 2 * delay;
}
