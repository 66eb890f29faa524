/**
 * A client's network layer: one connection per broker, with a limit on requests in flight [CLI-1].
 *
 * Requests are sent only on open connections, so an unsent request is known to have had no effect.
 * Brokers are addressed by id, and bootstrap server i by -1 - i.
 */

import type { ApiName, RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import type { Micros, ProcessContext } from "../../../sim/index.ts";
import type { ResponseListener } from "../../protocol/broker-connection.ts";
import type { ClusterAddresses } from "../api.ts";
import { ExponentialBackoff } from "./backoff.ts";
import { type ConnectionOwner, ConnectionState } from "./connection-state.ts";

/** The configuration that all clients share. */
export interface NetworkConfig {
  readonly "request.timeout.ms": number;
  readonly "retry.backoff.ms": number;
  readonly "retry.backoff.max.ms": number;
  readonly "reconnect.backoff.ms": number;
  readonly "reconnect.backoff.max.ms": number;
  readonly "metadata.max.age.ms": number;
  /** `rebootstrap` returns to the bootstrap servers when no known broker is reachable (KIP-899). */
  readonly "metadata.recovery.strategy": string;
  /** Also rebootstrap when no metadata request has succeeded for this long (KIP-1102). */
  readonly "metadata.recovery.rebootstrap.trigger.ms": number;
  readonly "socket.connection.setup.timeout.ms": number;
  readonly "socket.connection.setup.timeout.max.ms": number;
}

/** The client's callbacks for network events. */
export interface NetworkUser {
  /** A connection opened, closed or left its backoff, or a response was handled. */
  networkChanged(): void;
  /** A connection was lost or could not be made. */
  disconnected(): void;
}

/** A separate node id for the coordinator, so that it gets its own connection [CLI-1]. */
export function coordinatorName(broker: number): number {
  return COORDINATORS + broker;
}
const COORDINATORS = 1_000_000;

export class NetworkClient implements ConnectionOwner {
  readonly context: ProcessContext;
  readonly clientId: string;
  readonly requestTimeoutMs: number;
  readonly reconnectBackoff: ExponentialBackoff;
  readonly setupBackoff: ExponentialBackoff;
  /** The ids of `bootstrap.servers` within this client. */
  readonly bootstrap: readonly number[];
  readonly #addresses: ClusterAddresses;
  readonly #maxInFlight: number;
  readonly #user: NetworkUser;
  readonly #connections = new Map<number, ConnectionState>();
  #closed = false;

  constructor(
    context: ProcessContext,
    addresses: ClusterAddresses,
    config: NetworkConfig,
    clientId: string,
    maxInFlight: number,
    user: NetworkUser,
  ) {
    this.context = context;
    this.clientId = clientId;
    this.#addresses = addresses;
    this.#maxInFlight = maxInFlight;
    this.#user = user;
    this.requestTimeoutMs = config["request.timeout.ms"];
    this.reconnectBackoff = new ExponentialBackoff(
      config["reconnect.backoff.ms"],
      config["reconnect.backoff.max.ms"],
      context.random,
    );
    this.setupBackoff = new ExponentialBackoff(
      config["socket.connection.setup.timeout.ms"],
      config["socket.connection.setup.timeout.max.ms"],
      context.random,
    );
    this.bootstrap = addresses.bootstrap.map((_, index) => -1 - index);
  }

  #connection(broker: number): ConnectionState {
    let connection = this.#connections.get(broker);
    if (connection === undefined) {
      const { bootstrap } = this.#addresses;
      const id = broker % COORDINATORS;
      const node = broker < 0 ? bootstrap[-1 - broker] : this.#addresses.nodeOf(id);
      connection = new ConnectionState(this, broker, node);
      this.#connections.set(broker, connection);
    }
    return connection;
  }

  /** Returns true if a request can be sent now. Otherwise starts connecting if needed. */
  ready(broker: number): boolean {
    if (this.#closed) return false;
    const connection = this.#connection(broker);
    if (connection.open) return connection.inFlight < this.#maxInFlight;
    connection.prepare();
    return false;
  }

  /** True if the broker is in reconnect backoff. */
  unavailable(broker: number): boolean {
    return this.#connection(broker).unavailable;
  }

  /** Closes the connection and fails its requests in flight. */
  disconnect(broker: number): void {
    if (!this.#closed) this.#connection(broker).disconnect();
  }

  /** Sends to a broker that is `ready`. `listener` is called exactly once. */
  send<A extends ApiName>(
    broker: number,
    api: A,
    body: RequestBody[A],
    listener: ResponseListener<A>,
    token: unknown,
  ): void {
    this.#connection(broker).send(api, body, listener, token);
  }

  /** Like `send`, with a callback and an optional timeout. */
  request<A extends ApiName>(
    broker: number,
    api: A,
    body: RequestBody[A],
    onResponse: (response: ResponseBody[A] | null) => void,
    timeoutMs = this.requestTimeoutMs,
  ): void {
    this.#connection(broker).send(api, body, { completed: onResponse }, null, timeoutMs);
  }

  /** Sends a request that has no response: Produce with acks=0 [REP-33]. */
  sendWithoutResponse<A extends ApiName>(broker: number, api: A, body: RequestBody[A]): void {
    this.#connection(broker).send(api, body, null, null);
  }

  /**
   * Picks the least loaded candidate [CLI-4]: the connected one with the fewest requests, else one
   * that is connecting, else the least recently tried. Ties are broken randomly. Returns null if
   * all are busy or in backoff.
   */
  leastLoaded(candidates: readonly number[]): number | null {
    const start = this.context.random.below(candidates.length);
    let best: ConnectionState | null = null;
    let bestScore = Number.POSITIVE_INFINITY;
    for (let i = 0; i < candidates.length; i++) {
      const broker = candidates[(start + i) % candidates.length] as number;
      const connection = this.#connection(broker);
      const score = this.#loadScore(connection);
      if (score < bestScore) {
        best = connection;
        bestScore = score;
      }
    }
    return best === null ? null : best.broker;
  }

  /** True if any candidate is connected, however busy. */
  anyOpen(candidates: readonly number[]): boolean {
    return candidates.some((broker) => this.#connection(broker).open);
  }

  /** When the first of `candidates` may be tried again; infinite when all are connected. */
  connectableAt(candidates: readonly number[]): Micros {
    let earliest = Number.POSITIVE_INFINITY;
    for (const broker of candidates) {
      earliest = Math.min(earliest, this.#connection(broker).connectableAt);
    }
    return earliest;
  }

  /**
   * Ranks open connections by requests in flight, then connecting ones, then the rest by last
   * attempt.
   */
  #loadScore(connection: ConnectionState): number {
    if (connection.open) {
      return connection.inFlight < this.#maxInFlight
        ? connection.inFlight
        : Number.POSITIVE_INFINITY;
    }
    if (connection.connecting) return 1e6;
    if (!connection.connectable) return Number.POSITIVE_INFINITY;
    return 1e6 + 2 + connection.lastAttemptAt;
  }

  /** Closes all connections; outstanding requests are forgotten. */
  close(): void {
    this.#closed = true;
    for (const connection of this.#connections.values()) connection.close();
  }

  changed(): void {
    if (!this.#closed) this.#user.networkChanged();
  }

  disconnected(): void {
    if (!this.#closed) this.#user.disconnected();
  }
}
