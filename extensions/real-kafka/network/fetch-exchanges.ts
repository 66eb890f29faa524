/** Pairs the requests of a real replica fetcher with their responses, on one connection. */
import { type AnyApi, WIRE_APIS } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { readRequestHeader, readResponseBody } from "../../../src/protocol/frame.ts";
import type { FetchRequest } from "../../../src/protocol/messages/data.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import type { Message } from "./broker-traffic.ts";

const { Fetch, ListOffsets } = WIRE_APIS;
const LENGTH = 4;
const CORRELATION_ID = 4;
const LATEST = -1;

type Requested = FetchRequest["topics"][number]["partitions"][number];
type Decoded<Part extends { read(reader: Reader, version: number): unknown }> = ReturnType<
  Part["read"]
>;

/** Depending on its version, a message names a topic or gives its id. */
export interface Place {
  readonly topic: string;
  readonly topicId?: string;
  readonly partition: number;
}

/** One partition of a Fetch response without an error, and what was requested for it. */
export interface Fetched extends Place {
  readonly requested: Requested;
  readonly hasRecords: boolean;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number } | null;
}

/** One partition of a ListOffsets response without an error. */
export interface Listed extends Place {
  readonly end: "earliest" | "latest";
  readonly offset: number;
}

/** Returns the body of a request, and the version with which to read its response. */
export function readRequest<Api extends typeof Fetch | typeof ListOffsets>(
  api: Api,
  { bytes }: Message,
): { readonly body: Decoded<Api["request"]>; readonly version: number } {
  const reader = new Reader(bytes, LENGTH);
  // A build may have a newer version, whose new fields are most likely tagged.
  const version = Math.min(readRequestHeader(reader).version, api.versions[1]);
  return { body: api.request.read(reader, version) as Decoded<Api["request"]>, version };
}

export function readResponse<Api extends typeof Fetch | typeof ListOffsets>(
  api: Api,
  version: number,
  { bytes }: Message,
): Decoded<Api["response"]> {
  const reader = new Reader(bytes, LENGTH + CORRELATION_ID);
  return readResponseBody(api as unknown as AnyApi, version, reader) as Decoded<Api["response"]>;
}

/** A fetcher has one request in flight, and starts with a full fetch after it has reconnected. */
export class FetchExchanges {
  /** An incremental fetch leaves out the partitions whose values have not changed. */
  readonly #session = new Map<string, Requested>();
  #version = 0;
  #listedEnd: Listed["end"] = "latest";

  /** Returns the results in a message. A request has none. */
  read(message: Message): readonly (Fetched | Listed)[] {
    if (message.type === "Fetch.response") return this.#fetched(message);
    if (message.type === "ListOffsets.response") return this.#listed(message);
    if (message.type === "Fetch.request") {
      const { body, version } = readRequest(Fetch, message);
      this.#version = version;
      for (const { topic, topicId, partitions } of body.topics) {
        for (const one of partitions)
          this.#session.set(`${topic || topicId} ${one.partition}`, one);
      }
    } else if (message.type === "ListOffsets.request") {
      const { body, version } = readRequest(ListOffsets, message);
      this.#version = version;
      this.#listedEnd = body.topics[0]?.partitions[0]?.timestamp === LATEST ? "latest" : "earliest";
    }
    return [];
  }

  #fetched(message: Message): Fetched[] {
    const results: Fetched[] = [];
    for (const { topic, topicId, partitions } of readResponse(Fetch, this.#version, message)
      .responses) {
      for (const result of partitions) {
        const { partitionIndex: partition, highWatermark, logStartOffset, divergingEpoch } = result;
        const requested = this.#session.get(`${topic || topicId} ${partition}`);
        if (requested === undefined || result.errorCode !== ErrorCode.NONE) continue;
        results.push({
          ...{ topic, topicId, partition, requested, highWatermark, logStartOffset },
          hasRecords: (result.records?.length ?? 0) > 0,
          divergingEpoch: divergingEpoch.epoch < 0 ? null : divergingEpoch,
        });
      }
    }
    return results;
  }

  #listed(message: Message): Listed[] {
    const end = this.#listedEnd;
    return readResponse(ListOffsets, this.#version, message).topics.flatMap(
      ({ name: topic, partitions }) =>
        partitions
          .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
          .map(({ partitionIndex: partition, offset }) => ({ topic, partition, end, offset })),
    );
  }
}
