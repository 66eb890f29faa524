/** An outside client that speaks Kafka's protocol to a served cluster in virtual time, without sockets. */

import { Trial } from "../../../../entries/trials.ts";
import { checkedFault } from "../../../../extensions/serve/server/fault-text.ts";
import type { Outside, OutsideListener } from "../../../../extensions/serve/server/outside.ts";
import type { CountingLimits } from "../../../../extensions/serve/server/outside-history.ts";
import { outsideClients, UNLIMITED } from "../../../../extensions/serve/server/recorded-trial.ts";
import type { RequestOf, ResponseOf } from "../../../../src/protocol/api.ts";
import { type AnyApi, WIRE_APIS, type WireApiName } from "../../../../src/protocol/apis.ts";
import { readResponseBody, writeRequest } from "../../../../src/protocol/frame.ts";
import { Reader } from "../../../../src/protocol/reader.ts";
import { writeBatches } from "../../../../src/protocol/record-batch.ts";
import {
  type Bytes,
  type NewBatch,
  newBatch,
  type Record,
} from "../../../../src/protocol/records.ts";
import type { Partly } from "../../../../src/protocol/schema.ts";
import type { ResolvedScenario } from "../../../../src/scenario/scenario.ts";
import { formatDuration, MILLISECOND, type Micros, SECOND } from "../../../../src/sim/index.ts";
import type { TrialResult } from "../../../../src/trial/result.ts";

type Request<W extends WireApiName> = Partly<RequestOf<(typeof WIRE_APIS)[W]>>;
type Response<W extends WireApiName> = ResponseOf<(typeof WIRE_APIS)[W]>;

export interface ProduceOptions extends Omit<NewBatch, "records">, Partial<Pick<Record, "key">> {
  readonly acks?: number;
  readonly transactionalId?: string;
  readonly broker?: number;
  /** Set to false to leave the request in flight. */
  readonly waits?: boolean;
}

const REQUEST_TIMEOUT: Micros = 5 * SECOND;

export class VirtualClient {
  readonly trial: Trial;
  #outside!: Outside;
  readonly #start: Micros;
  /** The open connection to each broker. */
  readonly #connections = new Map<number, number>();
  readonly #responses = new Map<number, Reader>();
  #nextId = 1;

  constructor(
    scenario: ResolvedScenario,
    seed: string,
    options: { readonly limits?: CountingLimits; readonly variant?: string } = {},
  ) {
    const listener: OutsideListener = {
      listener: () => ({ host: "", port: -1 }),
      send: (_, bytes) => {
        const reader = new Reader(bytes, 4);
        this.#responses.set(reader.int32(), reader);
      },
      close: (closed) => {
        for (const [broker, id] of this.#connections)
          if (id === closed) this.#connections.delete(broker);
      },
    };
    const outside = (trial: Trial): Outside =>
      (this.#outside = outsideClients(trial, listener, [], Infinity, options.limits));
    this.trial = new Trial({
      scenario,
      seed,
      outside,
      variant: options.variant ?? null,
      limits: UNLIMITED,
    });
    this.trial.start();
    this.#start = this.trial.world.now;
  }

  /** Milliseconds since the cluster was ready. */
  get now(): number {
    return (this.trial.world.now - this.#start) / MILLISECOND;
  }

  get leader(): number {
    return Number(this.trial.roles.leader("orders", 0)?.name.slice(1) ?? 1);
  }

  wait(milliseconds: number): void {
    this.trial.advance(this.trial.world.now + Math.max(0, Math.round(milliseconds * MILLISECOND)));
  }

  fault(written: object): void {
    this.trial.injector.schedule({ faults: [checkedFault(written)] }, this.trial.world.now + 1);
    this.wait(1);
  }

  /** Injects an error in place of the response to the next produce request. */
  refuseProduce(errorCode: number): void {
    this.#outside.refuse({ refuse: "produce", errorCode, times: 1 });
    this.wait(1);
  }

  /** Later requests use new connections, as another client would. The old ones stay open. */
  reconnect(): void {
    this.#connections.clear();
  }

  /** Returns null if there was no response. */
  request<W extends WireApiName>(
    name: W,
    version: number,
    body: Request<W>,
    { broker = this.leader, waits = true }: ProduceOptions = {},
  ): Response<W> | null {
    const { world } = this.trial;
    const api = WIRE_APIS[name] as unknown as AnyApi;
    const correlationId = this.#nextId++;
    const connection = this.#connections.get(broker) ?? correlationId;
    if (!this.#connections.has(broker)) this.#outside.open(connection, broker);
    this.#connections.set(broker, connection);
    this.#outside.bytes(
      connection,
      writeRequest(api, { version, correlationId, clientId: "virtual" }, body),
    );
    const isOver = (): boolean =>
      this.#responses.has(correlationId) || !this.#connections.has(broker);
    if (waits) world.runUntilCondition(isOver, world.now + REQUEST_TIMEOUT);
    if (waits && !isOver()) this.#outside.closed(connection);
    this.wait(0.01);
    const reader = this.#responses.get(correlationId);
    this.#responses.delete(correlationId);
    return reader === undefined ? null : (readResponseBody(api, version, reader) as Response<W>);
  }

  /** Sends one batch to `orders-0`, and returns true if it was acknowledged. */
  produce(values: readonly (Bytes | null)[], options: ProduceOptions = {}): boolean {
    const { acks = -1, transactionalId = null, key = null } = options;
    const { startDate, now } = this.trial.world;
    const timestamp = startDate + Math.floor(now / MILLISECOND);
    const records = values.map((value) => ({ timestamp, key, value, headers: [] }));
    const batch = newBatch({ ...options, records, isTransactional: transactionalId !== null });
    const topicData = [
      { name: "orders", partitionData: [{ index: 0, records: writeBatches([batch]) }] },
    ];
    const response = this.request(
      "Produce",
      8,
      { acks, transactionalId, timeoutMs: 3_000, topicData },
      { waits: acks !== 0, ...options },
    );
    return acks === 0 || response?.responses[0]?.partitionResponses[0]?.errorCode === 0;
  }

  fetch(fetchOffset: number, isolationLevel = 0): void {
    const topics = [
      { topic: "orders", partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }] },
    ];
    this.request("Fetch", 6, {
      replicaId: -1,
      maxWaitMs: 0,
      maxBytes: 1 << 20,
      isolationLevel,
      topics,
    });
  }

  /** Repeats an attempt until it has a result. */
  retry<T>(attempt: () => T | false | null): T {
    for (let i = 0; i < 300; i++) {
      const result = attempt();
      if (result !== false && result !== null) return result;
      this.wait(100);
    }
    throw new Error("a request kept failing");
  }

  stop(): TrialResult {
    const duration = formatDuration(this.trial.world.now - this.#start);
    const result = this.trial.finish();
    return Object.assign(result, { scenario: { ...result.scenario, duration } });
  }
}
