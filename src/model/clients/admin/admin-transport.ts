/**
 * Sends admin requests to the controller, a given broker or any broker. Retries after a lost
 * response or NOT_CONTROLLER until `default.api.timeout.ms`.
 */

import type { ApiName, RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode, errorName } from "../../../protocol/errors.ts";
import {
  Completion,
  type Flow,
  MILLISECOND,
  type Micros,
  type ProcessContext,
} from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { ResponseListener } from "../../protocol/broker-connection.ts";
import { type ClusterAddresses, KafkaClientError } from "../api.ts";
import { ADMIN_DEFAULTS, type AdminConfig, withDefaults } from "../config.ts";
import { ClientErrorCode } from "../errors.ts";
import { ExponentialBackoff } from "../network/backoff.ts";
import { MetadataUpdater } from "../network/metadata-updater.ts";
import { NetworkClient, type NetworkUser } from "../network/network-client.ts";

export interface AdminOptions {
  readonly context: ProcessContext;
  readonly addresses: ClusterAddresses;
  readonly config?: Partial<AdminConfig>;
  readonly clientId: string;
  /**
   * The most calls that look for a connection to one target. Further ones wait for their turn, so that a
   * response does not wake a long backlog. The default is no limit.
   */
  readonly mostSeeking?: number;
}

/** The calls for one target that have not been sent yet. */
interface Backlog {
  seeking: number;
  /** The turns of the others, oldest first. */
  readonly queued: Set<Completion<void>>;
}

/** The destination of a request. A number is a broker id. */
export type Target = "controller" | "any" | number;

/** A response's top-level error. */
export interface ResponseError {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

export class AdminTransport implements NetworkUser, ResponseListener {
  readonly #context: ProcessContext;
  readonly #network: NetworkClient;
  readonly #updater: MetadataUpdater;
  readonly #backoff: ExponentialBackoff;
  readonly #apiTimeoutMs: number;
  /** For the `timeoutMs` of requests. */
  readonly requestTimeoutMs: number;
  readonly retries: number;
  readonly #reconnectBackoff: Micros;
  /** Flows that wait for the network or for metadata. */
  #waiting: Completion<void>[] = [];
  readonly #backlogs = new Map<Target, Backlog>();
  readonly #mostSeeking: number;
  #closed = false;

  constructor(options: AdminOptions) {
    const { context, addresses, clientId } = options;
    const config = withDefaults(ADMIN_DEFAULTS as AdminConfig, options.config ?? {});
    this.#context = context;
    this.#mostSeeking = options.mostSeeking ?? Infinity;
    this.#apiTimeoutMs = config["default.api.timeout.ms"];
    this.requestTimeoutMs = config["request.timeout.ms"];
    this.retries = config.retries;
    this.#reconnectBackoff = config["reconnect.backoff.ms"] * MILLISECOND;
    this.#backoff = new ExponentialBackoff(
      config["retry.backoff.ms"],
      config["retry.backoff.max.ms"],
      context.random,
    );
    this.#network = new NetworkClient(context, addresses, config, clientId, 1, this);
    this.#updater = new MetadataUpdater(this.#network, config, false, () => {});
  }

  /** Retries after a lost response or NOT_CONTROLLER. Throws KafkaClientError for any other error. */
  *perform<A extends ApiName>(
    target: Target,
    api: A,
    body: RequestBody[A],
    codeOf: (response: ResponseBody[A]) => ResponseError,
  ): Flow<ResponseBody[A]> {
    const deadline = this.deadline();
    let uncertain = false;
    for (let attempt = 0; ; attempt++) {
      const response = yield* this.call(target, api, body, deadline, uncertain);
      if (response === null) uncertain = true;
      else {
        const { errorCode, errorMessage } = codeOf(response);
        if (errorCode === ErrorCode.NONE) return response;
        if (errorCode !== ErrorCode.NOT_CONTROLLER || attempt >= this.retries) {
          const open =
            uncertain ||
            errorCode === ErrorCode.REQUEST_TIMED_OUT ||
            errorCode === ErrorCode.UNKNOWN_SERVER_ERROR;
          const code = errorName(errorCode);
          throw new KafkaClientError(code, errorMessage ?? code, !open);
        }
        this.forgetController();
      }
      yield* this.pause(attempt, deadline, uncertain);
    }
  }

  /** Makes the next attempt wait for fresh metadata. */
  forgetController(): void {
    this.#updater.metadata.controllerId = -1;
  }

  refreshMetadata(): void {
    this.#updater.requestUpdate();
  }

  deadline(): Micros {
    return this.#context.now() + this.#apiTimeoutMs * MILLISECOND;
  }

  /** The ids of the cluster's current brokers. */
  *brokers(): Flow<readonly number[]> {
    const body = { includeClusterAuthorizedOperations: false };
    const { brokers } = yield* this.perform("any", "DescribeCluster", body, (response) => response);
    return brokers.map(({ brokerId }) => brokerId);
  }

  /**
   * Makes one attempt once the target is reachable. Returns null if there is no response, and
   * throws at the deadline.
   */
  *call<A extends ApiName>(
    target: Target,
    api: A,
    body: RequestBody[A],
    deadline: Micros,
    uncertain: boolean,
  ): Flow<ResponseBody[A] | null> {
    const backlog = getOrCreate(this.#backlogs, target, () => ({
      seeking: 0,
      queued: new Set<Completion<void>>(),
    }));
    const turn = new Completion<void>();
    const responded = new Completion<ResponseBody[A] | null>();
    try {
      if (backlog.seeking < this.#mostSeeking) backlog.seeking++;
      else {
        backlog.queued.add(turn);
        yield* this.#within(turn, deadline, uncertain);
      }
      const broker = yield* this.#readyBroker(target, deadline, uncertain);
      this.#network.send(broker, api, body, this, responded);
    } finally {
      leave(backlog, turn);
    }
    return yield* this.#onResponse(responded, deadline);
  }

  *#readyBroker(target: Target, deadline: Micros, uncertain: boolean): Flow<number> {
    for (;;) {
      if (this.#closed) {
        throw new KafkaClientError(ClientErrorCode.CLOSED, "the admin was closed", !uncertain);
      }
      const broker = this.#broker(target);
      if (broker !== null && this.#network.ready(broker)) return broker;
      const changed = new Completion<void>();
      this.#waiting.push(changed);
      // All brokers are in reconnect backoff and no event marks its end, so poll.
      const again =
        broker === null
          ? this.#context.after(this.#reconnectBackoff, () => changed.resolve())
          : null;
      yield* this.#within(changed, deadline, uncertain);
      again?.cancel();
    }
  }

  *#onResponse<T>(responded: Completion<T>, deadline: Micros): Flow<T> {
    const settled = new Completion<void>();
    responded.onSettled(() => settled.resolve());
    yield* this.#within(settled, deadline, true);
    return yield* responded.wait();
  }

  /** Waits for `event`; throws TIMEOUT when the deadline comes first. */
  *#within(event: Completion<void>, deadline: Micros, uncertain: boolean): Flow<void> {
    let late = false;
    const timer = this.#context.after(deadline - this.#context.now(), () => {
      late = true;
      event.resolve();
    });
    yield* event.wait();
    timer.cancel();
    if (late) throw timedOut(uncertain);
  }

  /** Backs off between attempts. Throws TIMEOUT if that would pass the deadline. */
  *pause(attempt: number, deadline: Micros, uncertain: boolean): Flow<void> {
    const wait = this.#backoff.delay(attempt);
    if (this.#context.now() + wait >= deadline) throw timedOut(uncertain);
    yield* this.#context.sleep(wait);
  }

  #broker(target: Target): number | null {
    const { controllerId, brokers } = this.#updater.metadata;
    if (typeof target === "number") return target;
    if (target === "any") return this.#network.leastLoaded(this.#updater.candidates);
    if (controllerId >= 0 && brokers.includes(controllerId)) return controllerId;
    this.#updater.requestUpdate();
    return null;
  }

  completed(response: ResponseBody[ApiName] | null, token: unknown): void {
    (token as Completion<ResponseBody[ApiName] | null>).resolve(response);
  }

  networkChanged(): void {
    this.#updater.maintain();
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const completion of waiting) completion.resolve();
  }

  disconnected(): void {
    this.#updater.requestUpdate();
  }

  close(): void {
    this.#closed = true;
    this.#updater.close();
    this.#network.close();
    this.networkChanged();
  }
}

/** A call that was seeking a connection hands its place to the next one. */
function leave(backlog: Backlog, turn: Completion<void>): void {
  if (backlog.queued.delete(turn)) return;
  const [next] = backlog.queued;
  if (next === undefined) backlog.seeking--;
  else {
    backlog.queued.delete(next);
    next.resolve();
  }
}

/** The result of a single-item request. */
export function only(responses: readonly ResponseError[] | undefined): ResponseError {
  return responses?.[0] ?? { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR };
}

function timedOut(uncertain: boolean): KafkaClientError {
  const message = "default.api.timeout.ms passed";
  return new KafkaClientError(ClientErrorCode.TIMEOUT, message, !uncertain);
}
