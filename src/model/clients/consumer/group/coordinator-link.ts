/**
 * A group client's link to its coordinator: discovers it, uses a dedicated connection, and
 * rediscovers it after a failure [CLI-1, GRP-2].
 */

import type { GroupApi, RequestBody, ResponseBody } from "../../../../protocol/apis.ts";
import { GROUP_COORDINATOR } from "../../../../protocol/constants.ts";
import { ErrorCode, isRetriable } from "../../../../protocol/errors.ts";
import {
  Completion,
  type Flow,
  MILLISECOND,
  type Micros,
  type Timer,
} from "../../../../sim/index.ts";
import type { KafkaClientError } from "../../api.ts";
import { brokerError } from "../../errors.ts";
import { backOff, ExponentialBackoff } from "../../network/backoff.ts";
import type { MetadataUpdater } from "../../network/metadata-updater.ts";
import {
  coordinatorName,
  type NetworkClient,
  type NetworkConfig,
} from "../../network/network-client.ts";
import type { ConsumerDecisions } from "../decisions.ts";

export class CoordinatorLink {
  readonly #network: NetworkClient;
  readonly #updater: MetadataUpdater;
  readonly #group: string;
  readonly #decisions: ConsumerDecisions;
  readonly #backoff: ExponentialBackoff;
  /** Fires when a backoff ends. */
  readonly #timer: Timer;
  /** One per request in flight, because the connection's timer may have JoinGroup's longer timeout. */
  readonly #deadlines = new Set<Timer>();
  /** Flows that wait for the next FindCoordinator result. */
  readonly #lookUps: Completion<boolean>[] = [];
  #coordinator: number | null = null;
  /** A connection to the coordinator has succeeded since it was discovered. */
  #reached = false;
  #isRequesting = false;
  #failures = 0;
  /** True if the last lookup named no coordinator, or one is due after `checkConnection`. */
  isMissing = false;
  #nextLookupAt: Micros = 0;
  #waiting: Completion<void>[] = [];
  /** A fatal discovery error, which the next poll throws. */
  fatal: KafkaClientError | null = null;

  constructor(
    network: NetworkClient,
    updater: MetadataUpdater,
    config: NetworkConfig & { readonly "group.id": string },
    decisions: ConsumerDecisions,
  ) {
    this.#network = network;
    this.#updater = updater;
    this.#group = config["group.id"];
    this.#decisions = decisions;
    const { random } = network.context;
    const most = config["retry.backoff.max.ms"];
    this.#backoff = new ExponentialBackoff(config["retry.backoff.ms"], most, random);
    this.#timer = network.context.timer(() => this.changed());
  }

  get known(): boolean {
    return this.#coordinator !== null;
  }

  /**
   * Returns true if a request can be sent now; otherwise starts discovery or connecting. An
   * unreachable coordinator is rediscovered, because other brokers learn its successor before it
   * returns.
   */
  ready(): boolean {
    const coordinator = this.#coordinator;
    if (coordinator === null) this.#find();
    else if (this.#network.unavailable(coordinator) && this.#decisions.looksForCoordinator()) {
      this.#coordinator = null;
      if (this.#reached) this.#find();
      else this.#wait();
    } else if (this.#network.ready(coordinator)) {
      this.#reached = true;
      this.#failures = 0;
      return true;
    }
    return false;
  }

  /** Counts the coordinator as missing if its idle connection has closed. */
  checkConnection(): void {
    const coordinator = this.#coordinator;
    if (coordinator === null || !this.#reached || this.#network.anyOpen([coordinator])) return;
    this.lose();
    this.isMissing = !this.known;
  }

  #find(): void {
    const now = this.#network.context.now();
    if (this.#isRequesting || this.fatal !== null) return;
    if (now < this.#nextLookupAt) {
      if (!this.#timer.armed) this.#timer.set(this.#nextLookupAt - now);
      return;
    }
    const broker = this.#network.leastLoaded(this.#updater.candidates);
    if (broker === null) this.#wait();
    else if (this.#network.ready(broker)) {
      this.#isRequesting = true;
      const body = { key: this.#group, keyType: GROUP_COORDINATOR };
      this.#network.request(broker, "FindCoordinator", body, (response) => {
        this.#isRequesting = false;
        this.#found(response);
      });
    }
  }

  /** True if the current or next lookup finds a coordinator. */
  *lookUp(): Flow<boolean> {
    if (this.fatal !== null) return false;
    const responded = new Completion<boolean>();
    this.#lookUps.push(responded);
    return yield* responded.wait();
  }

  #found(response: ResponseBody["FindCoordinator"] | null): void {
    const lookUps = this.#lookUps.splice(0);
    this.isMissing = response?.errorCode !== ErrorCode.NONE;
    if (response !== null && response.errorCode === ErrorCode.NONE) {
      this.#reached = false;
      this.#coordinator = coordinatorName(response.nodeId);
      for (const responded of lookUps) responded.resolve(true);
      return;
    }
    const errorCode = response?.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
    if (!isRetriable(errorCode)) this.fatal = brokerError(errorCode, this.#group, true);
    this.#updater.requestUpdate();
    this.#wait();
    for (const responded of lookUps) responded.resolve(false);
  }

  #wait(): void {
    const delay = this.#backoff.delay(this.#failures++);
    this.#nextLookupAt = backOff(this.#network.context, "coordinator", delay);
    this.#timer.set(delay);
  }

  /** Forgets the coordinator and fails its requests in flight. */
  lose(): void {
    if (!this.#decisions.looksForCoordinator()) return;
    const coordinator = this.#coordinator;
    this.#coordinator = null;
    if (coordinator !== null) this.#network.disconnect(coordinator);
  }

  /** Forgets the coordinator if the error says that it has moved. */
  handleError(errorCode: number): void {
    const gone =
      errorCode === ErrorCode.NOT_COORDINATOR || errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE;
    if (gone) this.lose();
  }

  /**
   * Sends to the coordinator, which must be `ready`. The response is null on a disconnect or
   * timeout.
   */
  request<A extends GroupApi>(
    api: A,
    body: RequestBody[A],
    responded: (response: ResponseBody[A] | null) => void,
    timeoutMs = this.#network.requestTimeoutMs,
  ): void {
    const coordinator = this.#coordinator;
    if (coordinator === null) throw new Error(`${api} without a coordinator`);
    const deadline = this.#network.context.timer(() => this.#network.disconnect(coordinator));
    const settle = (response: ResponseBody[A] | null) => {
      deadline.cancel();
      this.#deadlines.delete(deadline);
      if (response === null && this.#coordinator === coordinator) this.lose();
      responded(response);
    };
    this.#network.request(coordinator, api, body, settle, timeoutMs);
    deadline.set(timeoutMs * MILLISECOND);
    this.#deadlines.add(deadline);
  }

  /** Wakes waiting flows after a network event or backoff. */
  changed(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const completion of waiting) completion.resolve();
  }

  /** Waits until a request can be sent. Returns false at `deadline`. */
  *reach(deadline: Micros): Flow<boolean> {
    const { context } = this.#network;
    while (!this.ready()) {
      if (this.fatal !== null) throw this.fatal;
      if (context.now() >= deadline) return false;
      yield* this.pause(deadline - context.now());
    }
    return true;
  }

  /** Waits for a change, up to `atMost`. */
  *pause(atMost: Micros): Flow<void> {
    const completion = new Completion<void>();
    const timer = this.#network.context.after(atMost, () => completion.resolve());
    this.#waiting.push(completion);
    yield* completion.wait();
    timer.cancel();
  }

  close(): void {
    for (const deadline of this.#deadlines) deadline.cancel();
    this.#timer.cancel();
  }
}
