/** Adds the traffic of a served cluster's clients to the trial's history, up to a limit. */

import { onTransactionChanged } from "../../../src/checks/invariants/groups/coordinator-terms.ts";
import type { Exchange } from "../../../src/cluster/wire/index.ts";
import { isInternal } from "../../../src/model/protocol/internal-topics.ts";
import { PROBE_TOPIC_PREFIX } from "../../../src/observe/probes.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type {
  FetchResponse,
  ProduceRequest,
  ProduceResponse,
} from "../../../src/protocol/messages/data.ts";
import { type Micros, type ProcessContext, SECOND } from "../../../src/sim/index.ts";
import type { Trial } from "../../../src/trial/trial.ts";
import { grouped } from "../../../src/util/numbers.ts";
import {
  ApplicationHistory,
  type ConnectionHistory,
  type HistoryContext,
} from "../../services/host/application-history.ts";
import { ApplicationTransactions } from "../../services/host/application-transactions.ts";
import { noteMinIsrRequest } from "../../services/host/min-isr-requests.ts";
import { RecordIdentities } from "../../services/host/record-identities.ts";

/** How much client traffic the history holds. */
export interface CountingLimits {
  /** The records that clients send or fetch, including retries. */
  readonly records: number;
  /** The uncompressed keys, values and headers that clients send. */
  readonly bytes: number;
}

const MIB = 1024 * 1024;
const LIMITS: CountingLimits = { records: 500_000, bytes: 128 * MIB };
/** Above the logical processes of all other clients. */
const FIRST_PROCESS = 1_000_000_000;
/** After healing, a request that is still in the network arrives within TCP's longest retransmission timeout. */
const ARRIVES_WITHIN: Micros = 120 * SECOND;
const OPEN_STATES: readonly string[] = [
  "Ongoing",
  "PrepareCommit",
  "PrepareAbort",
  "PrepareEpochFence",
];

export class OutsideHistory {
  readonly #trial: Trial;
  readonly #limits: CountingLimits;
  readonly #history: ApplicationHistory;
  readonly #identities: RecordIdentities | null;
  readonly #transactions: ApplicationTransactions;
  readonly #connections = new Set<ConnectionHistory>();
  /** The transactional IDs of clients whose coordinator has an unfinished transaction. */
  readonly #unfinished = new Set<string>();
  readonly #used = { records: 0, bytes: 0 };
  #isStopped = false;

  constructor(trial: Trial, limits: CountingLimits = LIMITS) {
    const { world, recorder, scenario } = trial;
    const ignore = (): void => {};
    this.#trial = trial;
    this.#limits = limits;
    this.#identities = RecordIdentities.of(trial);
    this.#transactions = new ApplicationTransactions({
      instance: "outside",
      world,
      scenario,
      held: new Set(),
      note: ignore,
    });
    this.#history = new ApplicationHistory(recorder, FIRST_PROCESS, this.#transactions, {
      identities: this.#identities,
      isOutside: true,
      now: () => world.now,
      fetched: ignore,
      requested: (api, request) => noteMinIsrRequest(trial, api, request),
      responded: ignore,
    });
    onTransactionChanged(world.observers, ({ transactionalId: id, to }) => {
      if (OPEN_STATES.includes(to) && this.#transactions.uses(id)) this.#unfinished.add(id);
      else this.#unfinished.delete(id);
    });
  }

  /** Returns the listener for a new connection. */
  listen(context: ProcessContext): ConnectionHistory {
    const connection = this.#history.listen(this.#withoutFingerprint(context));
    const uncounted = new Map<Exchange, string>();
    const isOpen = (): boolean => this.#connections.has(connection);
    if (!this.#isStopped) this.#connections.add(connection);
    return {
      asked: (exchange, request) => {
        // Idle consumers commit forever, and nothing checks the commits of outside clients.
        if (exchange.api === "OffsetCommit") return;
        const produce = exchange.api === "Produce" ? (request as ProduceRequest) : null;
        const reason = produce === null ? null : this.#admit(produce);
        if (isOpen() && reason === null) connection.asked(exchange, request);
        else if (produce !== null) markUncounted(produce);
        if (produce === null || reason === null) return;
        this.#notCounted(reason, exchange.answered ? 0 : acknowledgedIn(produce, null));
        if (exchange.answered) uncounted.set(exchange, reason);
      },
      answered: (exchange, responses) => {
        if (!isOpen()) return;
        const [reason, [request], [response]] = [
          uncounted.get(exchange),
          exchange.requests,
          responses,
        ];
        uncounted.delete(exchange);
        if (reason !== undefined)
          this.#notCounted(
            reason,
            acknowledgedIn(request as ProduceRequest, response as ProduceResponse),
          );
        const isFetch = exchange.api === "Fetch" && response !== undefined;
        connection.answered(
          exchange,
          isFetch ? this.#admitFetched(response as FetchResponse) : responses,
        );
      },
      refused: (request) => {
        if (isOpen() && this.#admit(request) === null) connection.refused?.(request);
      },
      dropped: () =>
        this.#notCounted("a request with acks=0 was rejected before it reached a broker", 0),
      lost: () => {
        if (this.#connections.delete(connection)) connection.lost();
      },
    };
  }

  /** Call this when the cluster stops serving. No later response reaches a client. */
  stop(): void {
    this.#isStopped = true;
    for (const connection of this.#connections) connection.lost();
    this.#connections.clear();
    this.#history.abandon();
  }

  /** Waits for the records that were sent with acks=0, and for the end of open transactions. */
  settle(isStopped: () => boolean): void {
    const { world } = this.#trial;
    const wait = (left: { readonly size: number }, limit: Micros): void => {
      if (left.size > 0)
        world.runUntilCondition(() => isStopped() || left.size === 0, world.now + limit);
    };
    if (this.#identities !== null) wait(this.#identities.unwritten, ARRIVES_WITHIN);
    wait(this.#unfinished, this.#transactions.abortedWithin + ARRIVES_WITHIN);
  }

  /** Keeps these observations out of the fingerprint, because they stop at the limits. */
  #withoutFingerprint(context: ProcessContext): HistoryContext {
    const { world } = this.#trial;
    return {
      kernel: context.kernel,
      after: (delay, callback) => context.after(delay, callback),
      observe: (observation) => void world.observers.emit(observation, context.node, world.now),
    };
  }

  /** Returns why the request's records cannot be counted, or null if they can. */
  #admit({ topicData }: ProduceRequest): string | null {
    for (const { name, partitionData } of topicData) {
      if (isReserved(name)) return `a client wrote to ${name}, which is not read back`;
      for (const { key, value, headers } of partitionData.flatMap(
        ({ records }) => records.records,
      )) {
        this.#used.records++;
        this.#used.bytes += (key?.length ?? 0) + (value?.length ?? 0);
        for (const [header, bytes] of headers)
          this.#used.bytes += header.length + (bytes?.length ?? 0);
      }
    }
    return this.#exceededLimit();
  }

  /** Returns the part of a fetch response that belongs in the history. */
  #admitFetched(response: FetchResponse): FetchResponse[] {
    const responses = response.responses.filter(({ topic }) => !isReserved(topic));
    for (const { records: batches } of responses.flatMap(({ partitions }) => partitions)) {
      for (const { records } of batches) this.#used.records += records.length;
    }
    const reason = this.#exceededLimit();
    if (reason === null) return [{ ...response, responses }];
    this.#notCounted(reason, 0);
    return [];
  }

  #exceededLimit(): string | null {
    const { records, bytes } = this.#limits;
    if (this.#used.records > records)
      return `clients sent and fetched over ${grouped(records)} records`;
    return this.#used.bytes > bytes ? `clients sent over ${bytes / MIB} MiB` : null;
  }

  #notCounted(reason: string, acknowledged: number): void {
    const { recorder } = this.#trial;
    const known = recorder.notCounted ?? { reason, acknowledged: 0 };
    recorder.notCounted = { ...known, acknowledged: known.acknowledged + acknowledged };
  }
}

/** True for the topics that the final read leaves out. */
function isReserved(topic: string): boolean {
  return isInternal(topic) || topic.startsWith(PROBE_TOPIC_PREFIX);
}

function markUncounted({ topicData }: ProduceRequest): void {
  for (const { records: batch } of topicData.flatMap(({ partitionData }) => partitionData)) {
    for (const record of batch.records) record.isUncounted = true;
  }
}

/** `response` is null with acks=0, where every record counts as acknowledged. */
function acknowledgedIn({ topicData }: ProduceRequest, response: ProduceResponse | null): number {
  let count = 0;
  for (const { name, partitionData } of topicData) {
    const results = response?.responses.find((topic) => topic.name === name)?.partitionResponses;
    for (const { index, records } of partitionData) {
      const isWritten = results?.some(
        (one) => one.index === index && one.errorCode === ErrorCode.NONE,
      );
      if (response === null || isWritten) count += records.records.length;
    }
  }
  return count;
}
