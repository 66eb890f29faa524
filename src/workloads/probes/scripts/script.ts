/**
 * A script is a series of requests in which each expected response depends on the requests before it. It ends
 * at the first unexpected response, because the cluster's state is unknown from then on.
 */
import { type ClusterAddresses, KafkaClientError } from "../../../model/clients/api.ts";
import type { BrokerConfig } from "../../../model/kafka/config.ts";
import { BrokerConnection } from "../../../model/protocol/broker-connection.ts";
import type { ProbeAnswered } from "../../../observe/probes.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { errorName } from "../../../protocol/errors.ts";
import { Completion, type Flow, MILLISECOND, type ProcessContext } from "../../../sim/index.ts";
import type { RealRelease } from "../../older-releases.ts";
import type { ErrorName } from "../prober.ts";

/** How long a calm cluster may take to respond, or to reach an expected state. */
export const PATIENCE_MS = 10_000;
const FIRST_PAUSE_MS = 5;
const LONGEST_PAUSE_MS = 200;

export interface Result {
  readonly errorCode: number;
}

export const errorOf = (result: Result | undefined): string =>
  result === undefined ? "no result" : errorName(result.errorCode);

const shown = (value: unknown): string =>
  typeof value === "string" ? value : String(JSON.stringify(value));

/** Returns a flow with a part of another flow's result. */
export function* select<T, Part>(flow: Flow<T>, part: (value: T) => Part): Flow<Part> {
  return part(yield* flow);
}

export class Script {
  readonly context: ProcessContext;
  readonly config: BrokerConfig;
  readonly release: RealRelease;
  readonly addresses: ClusterAddresses;
  /** These are closed when the script ends. */
  readonly clients: { close(): void }[] = [];
  readonly #connections: { readonly broker: number; readonly connection: BrokerConnection }[] = [];

  constructor(
    context: ProcessContext,
    addresses: ClusterAddresses,
    config: BrokerConfig,
    release: RealRelease,
  ) {
    this.context = context;
    this.addresses = addresses;
    this.config = config;
    this.release = release;
  }

  /**
   * Sends the request at once, and returns the flow that waits for its response. It is never retried, and
   * never queued behind another request.
   */
  send<A extends ApiName>(broker: number, api: A, body: RequestBody[A]): Flow<ResponseBody[A]> {
    const done = new Completion<ResponseBody[A] | null>();
    const listener = {
      completed: (response: ResponseBody[A] | null): void => done.resolve(response),
    };
    this.#idleConnection(broker).send(api, body, PATIENCE_MS, listener, null);
    return select(done.wait(), (response) => {
      if (response === null) this.expect(api, "NETWORK_EXCEPTION", "a response");
      return response as ResponseBody[A];
    });
  }

  #idleConnection(broker: number): BrokerConnection {
    for (const { broker: to, connection } of this.#connections) {
      if (to === broker && connection.exists && connection.inFlight === 0) return connection;
    }
    const connection: BrokerConnection = new BrokerConnection(this.context, "prober", {
      opened: () => {},
      onResponse: () => {},
      lost: (timedOut) => connection.failAll(timedOut),
    });
    const node = this.addresses.nodeOf(broker);
    if (node === undefined) this.expect("looking up a broker", broker, "a broker's ID");
    connection.connect(node as number);
    this.#connections.push({ broker, connection });
    return connection;
  }

  /** Reports the outcome to RequestsValidated, and throws KafkaClientError unless it is an allowed one. */
  expect(request: string, value: unknown, ...allowed: readonly unknown[]): void {
    const [outcome, expected] = [shown(value), allowed.map(shown)];
    const step = { request, outcome, expected, needsCalm: true } as const;
    this.context.observeStep<ProbeAnswered>({ kind: "ProbeAnswered", ...step });
    if (!expected.includes(outcome))
      throw new KafkaClientError(`${request} returned ${outcome}`, request, false);
  }

  *returns(request: string, flow: Flow<unknown>, ...allowed: readonly unknown[]): Flow<void> {
    this.expect(request, yield* flow, ...allowed);
  }

  fails(request: string, flow: Flow<Result | undefined>, ...errors: ErrorName[]): Flow<void> {
    return this.returns(request, select(flow, errorOf), ...errors);
  }

  *succeeds<R extends Result>(request: string, flow: Flow<R | undefined>): Flow<R> {
    const result = yield* flow;
    this.expect(request, errorOf(result), "NONE");
    return result as R;
  }

  /** Repeats a request until `isDone` accepts its result or the time is up, and returns the last result. */
  *repeat<T>(send: () => Flow<T>, isDone: (value: T) => boolean): Flow<T> {
    const deadline = this.context.now() + PATIENCE_MS * MILLISECOND;
    for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MS)) {
      const value = yield* send();
      if (isDone(value) || this.context.now() >= deadline) return value;
      yield* this.context.sleep(pause * MILLISECOND);
    }
  }

  eventually(request: string, send: () => Flow<unknown>, expected: unknown): Flow<void> {
    const last = this.repeat(send, (value) => shown(value) === shown(expected));
    return this.returns(request, last, expected);
  }

  /** Repeats a request while it gets one of the `transient` errors. */
  retry<R extends Result | undefined>(send: () => Flow<R>, ...transient: ErrorName[]): Flow<R> {
    return this.repeat(send, (result) => !transient.includes(errorOf(result) as ErrorName));
  }

  /** Asks `broker` for the coordinator of a group (key type 0) or a transactional ID (1). */
  *findCoordinator(broker: number, key: string, keyType: 0 | 1): Flow<number> {
    const found = this.retry(
      () => this.send(broker, "FindCoordinator", { key, keyType }),
      "COORDINATOR_NOT_AVAILABLE",
    );
    return (yield* this.succeeds("FindCoordinator", found)).nodeId;
  }

  close(): void {
    for (const { connection } of this.#connections) connection.close();
    for (const client of this.clients) client.close();
  }
}
