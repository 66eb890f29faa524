/** Sends probes to brokers, and reports their outcomes to the check RequestsValidated. */
import type { AdminTransport, Target } from "../../model/clients/admin/admin-transport.ts";
import type { ProbeAnswered } from "../../observe/probes.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../protocol/apis.ts";
import { LATEST_TIMESTAMP } from "../../protocol/constants.ts";
import { ErrorCode, errorName } from "../../protocol/errors.ts";
import type { RecordBatch } from "../../protocol/records.ts";
import { type Flow, MILLISECOND, type ProcessContext } from "../../sim/index.ts";
import type { RealRelease } from "../older-releases.ts";

export type ErrorName = keyof typeof ErrorCode;
export type Expected = ErrorName | readonly ErrorName[];
/** What is special about a request, the fields that make it so, and the error that it must get. */
export type Case<Fields> = readonly [what: string, fields: Fields, expected: Expected];

/** No broker or controller has this ID. */
export const NO_SUCH_NODE = 2_000_000;
export const NO_SUCH_TOPIC = "probe-absent";
/** The `timeoutMs` of requests. */
export const TIMEOUT_MS = 500;

export function report(
  context: ProcessContext,
  request: string,
  outcome: string,
  expected: readonly string[],
): void {
  context.observeStep<ProbeAnswered>({ kind: "ProbeAnswered", request, outcome, expected });
}

/** Asks for the end of a partition. Unlike a Fetch request, this succeeds only at the leader. */
export function endRequest(
  name: string,
  partitionIndex = 0,
  currentLeaderEpoch = -1,
): RequestBody["ListOffsets"] {
  const partitions = [{ partitionIndex, currentLeaderEpoch, timestamp: LATEST_TIMESTAMP }];
  return { replicaId: -1, isolationLevel: 0, topics: [{ name, partitions }] };
}

export class Prober {
  readonly context: ProcessContext;
  readonly #transport: AdminTransport;
  readonly isKRaft: boolean;
  readonly release: RealRelease;
  /** A topic that nobody else uses. It has one partition and no records. */
  readonly topic: string;
  /** The topic's only replica. */
  readonly broker: number;

  constructor(
    context: ProcessContext,
    transport: AdminTransport,
    { isKRaft, release, topic, broker }: Pick<Prober, "isKRaft" | "release" | "topic" | "broker">,
  ) {
    this.context = context;
    this.#transport = transport;
    this.isKRaft = isKRaft;
    this.release = release;
    this.topic = topic;
    this.broker = broker;
  }

  /** Retries after a lost response, so the request may run twice. Throws KafkaClientError on a timeout. */
  send<A extends ApiName>(to: Target, api: A, body: RequestBody[A]): Flow<ResponseBody[A]> {
    return this.#transport.perform(to, api, body, () => ({ errorCode: ErrorCode.NONE }));
  }

  /** Before 4.1, a broker can take one idle interval of the metadata log to learn of a commit. */
  *awaitLeader(): Flow<void> {
    for (let attempt = 0; attempt < 20; attempt++) {
      const { topics } = yield* this.send(this.broker, "ListOffsets", endRequest(this.topic));
      if (topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE) return;
      yield* this.context.sleep(100 * MILLISECOND);
    }
  }

  *produce(
    acks: number,
    records: RecordBatch,
  ): Flow<{ errorCode: number; baseOffset: number } | undefined> {
    const { responses } = yield* this.send(this.broker, "Produce", {
      acks,
      timeoutMs: TIMEOUT_MS,
      transactionalId: null,
      transactionVersion: 0,
      topicData: [{ name: this.topic, partitionData: [{ index: 0, records }] }],
    });
    return responses[0]?.partitionResponses[0];
  }

  expectError(request: string, result: { errorCode: number } | undefined, error: Expected): void {
    if (result?.errorCode === ErrorCode.NOT_CONTROLLER) this.#transport.forgetController();
    const outcome = result === undefined ? "no result" : errorName(result.errorCode);
    report(this.context, request, outcome, [error].flat());
  }

  expectValue(request: string, value: unknown, ...expected: readonly unknown[]): void {
    report(this.context, request, String(value), expected.map(String));
  }
}
