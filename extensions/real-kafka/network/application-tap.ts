/**
 * Taps one connection between an application and a real broker, to record the history. The bytes
 * pass through unchanged, so clients may use protocols that the model does not implement.
 */

import type { Exchange } from "../../../src/cluster/wire/index.ts";
import type { ExchangeListener } from "../../../src/cluster/wire/wire-session.ts";
import { type RequestFrame, requestFrame } from "../../../src/model/protocol/frame.ts";
import {
  type AnyApi,
  type ApiName,
  type RequestBody,
  type ResponseBody,
  WIRE_APIS,
} from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { readResponseBody } from "../../../src/protocol/frame.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import { readStoredBatches } from "../decode/stored-batches.ts";
import { type Message, onResponseSent } from "./broker-traffic.ts";
import { modelResponse } from "./client-protocol.ts";

// biome-ignore lint/suspicious/noExplicitAny: the bytes have more fields than the simulation's messages
type Read = any;

/**
 * The APIs that the history needs, each with the newest version that only appends to what
 * `src/protocol` reads.
 */
const NEWEST = { Produce: 13, Fetch: 18, Metadata: 13, EndTxn: 5, SyncGroup: 5, OffsetCommit: 10 };
const WITH_LOOKUPS = {
  ...NEWEST,
  JoinGroup: 9,
  ListOffsets: 11,
  OffsetFetch: 10,
  OffsetForLeaderEpoch: 4,
};
/** The heartbeats of consumer, share and streams groups. Only their error codes are read. */
const GROUP_HEARTBEAT = /^\w+GroupHeartbeat$/;
const LENGTH = 4;

interface InFlight {
  readonly exchange: Exchange;
  readonly read: (response: Reader) => Read;
}

export class ApplicationTap {
  readonly #listener: ExchangeListener;
  readonly #topicOf: (id: string) => string;
  readonly #inFlight = new Map<number, InFlight>();
  /**
   * The fetch session's positions, by partition. An incremental request lists only those that
   * changed.
   */
  readonly #positions = new Map<string, Read>();

  constructor(listener: ExchangeListener, topicOf: (id: string) => string) {
    this.#listener = listener;
    this.#topicOf = topicOf;
  }

  receive({ type, bytes }: Message): void {
    const [name = "", kind] = type.split(".");
    const reader = new Reader(bytes, LENGTH);
    if (kind === "request") {
      this.#request(name, reader);
      return;
    }
    const correlationId = reader.int32();
    const pending = this.#inFlight.get(correlationId);
    this.#inFlight.delete(correlationId);
    if (pending !== undefined) this.#listener.answered(pending.exchange, [pending.read(reader)]);
  }

  #request(name: string, reader: Reader): void {
    const [, sent, correlationId] = [reader.int16(), reader.int16(), reader.int32()];
    if (GROUP_HEARTBEAT.test(name)) {
      this.#track(correlationId, "ConsumerGroupHeartbeat", {}, readHeartbeat);
    }
    const { needsLookups = false } = this.#listener;
    const known = name as keyof typeof WITH_LOOKUPS;
    if (!(sent <= WITH_LOOKUPS[known] && (needsLookups || known in NEWEST))) return;
    const api = WIRE_APIS[known] as AnyApi;
    const version = Math.min(sent, api.versions[1]);
    // Skip the client id and the empty tagged fields.
    reader.skip(Math.max(0, reader.int16()) + (version >= api.flexible ? 1 : 0));
    const request = this.#toModelRequest(known, api.request.read(reader, version));
    this.#track(correlationId, known, request, (bytes) => {
      if (known === "Metadata" && !needsLookups) return {};
      const body: Read = readResponseBody(api, version, bytes);
      if (known === "OffsetFetch")
        return { topics: (body.groups[0] ?? body).topics.map((one: Read) => this.#named(one)) };
      const response = { ...body, responses: body.responses?.map((one: Read) => this.#named(one)) };
      return known === "Fetch" ? modelResponse(known, response, request) : response;
    });
  }

  #track(correlationId: number, api: ApiName, request: Read, read: InFlight["read"]): void {
    const answered = request.acks !== 0;
    const exchange: Exchange = { api, requests: [request], answered, answer: () => null };
    if (answered) this.#inFlight.set(correlationId, { exchange, read });
    this.#listener.asked(exchange, request as RequestBody[ApiName]);
  }

  #toModelRequest(api: ApiName, request: Read): Read {
    if (api === "Fetch") return { ...request, topics: this.#session(request) };
    if (api === "OffsetCommit")
      return { ...request, topics: request.topics.map((topic: Read) => this.#named(topic)) };
    if (api !== "Produce") return request;
    const topicData = request.topicData.map((topic: Read) => ({
      ...this.#named(topic),
      partitionData: topic.partitionData.flatMap(({ index, records: bytes }: Read) => {
        return readStoredBatches(bytes).batches.map((records) => ({ index, records }));
      }),
    }));
    return { ...request, topicData };
  }

  #session({ sessionEpoch, topics }: Read): Read[] {
    if (sessionEpoch <= 0) this.#positions.clear();
    for (const { topic, partitions } of topics.map((one: Read) => this.#named(one))) {
      for (const one of partitions) {
        this.#positions.set(`${topic}-${one.partition}`, { topic, partitions: [one] });
      }
    }
    return [...this.#positions.values()];
  }

  /** Newer versions identify a topic by its id. */
  #named(part: Read): Read {
    const name = part.name || part.topic || this.#topicOf(part.topicId);
    return { ...part, name, topic: name };
  }
}

/** Decodes a Produce response and its request. Returns null for any other message. */
export function produceExchangeOf(
  message: Message,
  request: Message | undefined,
  topicOf: (id: string) => string,
): { readonly request: RequestFrame; readonly response: ResponseBody[ApiName] } | null {
  if (message.type !== "Produce.response" || request === undefined) return null;
  let decoded: ReturnType<typeof produceExchangeOf> = null;
  const answered: ExchangeListener["answered"] = ({ requests: [body] }, [response]) => {
    const frame = requestFrame("Produce", 0, "", body as RequestBody["Produce"]);
    decoded = { request: frame, response: response as ResponseBody["Produce"] };
  };
  const tap = new ApplicationTap({ asked: () => {}, answered }, topicOf);
  tap.receive(request);
  tap.receive(message);
  return decoded;
}

/** If the message commits offsets, calls `listener` when the coordinator responds that it has stored any. */
export function onCommitAccepted(request: Message, listener: () => void): void {
  if (request.type !== "OffsetCommit.request") return;
  const answered: ExchangeListener["answered"] = (_, [response]) => {
    const results = (response as ResponseBody["OffsetCommit"]).topics.flatMap(
      ({ partitions }) => partitions,
    );
    if (results.some(({ errorCode }) => errorCode === ErrorCode.NONE)) listener();
  };
  const tap = new ApplicationTap({ asked: () => {}, answered }, (id) => id);
  tap.receive(request);
  onResponseSent(request, (response) => tap.receive(response));
}

function readHeartbeat(reader: Reader): { readonly errorCode: number } {
  // Skip the header's empty tagged fields and the throttle time.
  reader.skip(5);
  return { errorCode: reader.int16() };
}
