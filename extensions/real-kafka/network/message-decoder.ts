/** Decodes the messages of a trial on real Kafka on demand, to show them to the user. */
import type { Frame } from "../../../src/model/protocol/frame.ts";
import { apiOf } from "../../../src/protocol/apis.ts";
import { readRequestHeader, readResponseBody } from "../../../src/protocol/frame.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { proposedIsrs } from "../decode/alter-partition.ts";
import { controlRequestIn } from "../decode/control-requests.ts";
import {
  heartbeatIn,
  isHeartbeatAccepted,
  producerIdsIn,
  wantsToLeave,
} from "../decode/controller-requests.ts";
import { readStoredBatches } from "../decode/stored-batches.ts";
import type { Message } from "./broker-traffic.ts";

const LENGTH = 4;
const CORRELATION_ID = 4;

/** The messages that `src/protocol` lacks, but of which the checks read a part. */
const PARTLY_DECODED: { readonly [type: string]: (bytes: Uint8Array) => unknown } = {
  "AlterPartition.request": (bytes) => ({ partitions: proposedIsrs(bytes) }),
  "BrokerHeartbeat.request": (bytes) => ({
    ...heartbeatIn(bytes),
    wantsToLeave: wantsToLeave(bytes),
  }),
  "BrokerHeartbeat.response": (bytes) => ({ isAccepted: isHeartbeatAccepted(bytes) }),
  "AllocateProducerIds.response": producerIdsIn,
};

export class MessageDecoder {
  /** The latest request of each API between two nodes. A response does not state its version. */
  readonly #requests = new Map<string, Message>();

  /** Takes each message in order. The result returns its fields, or the message if decoding fails. */
  add(from: number, to: number, sent: unknown): () => unknown {
    if (!isMessage(sent)) return () => (sent as Partial<Frame> | null)?.body ?? sent;
    const [api, direction] = sent.type.split(".");
    if (direction === "request") this.#requests.set(`${from} ${to} ${api}`, sent);
    const request = direction === "request" ? sent : this.#requests.get(`${to} ${from} ${api}`);
    // A patch can make a node send anything.
    return () => orElse(() => request && decode(sent, request), null) ?? sent;
  }
}

function isMessage(sent: unknown): sent is Message {
  const { type, bytes } = (sent ?? {}) as Partial<Message>;
  return typeof type === "string" && bytes instanceof Uint8Array;
}

function decode(message: Message, request: Message): unknown {
  const reader = new Reader(request.bytes, LENGTH);
  const { apiKey, version } = readRequestHeader(reader);
  const api = apiOf(apiKey);
  if (api === undefined || version > api.versions[1]) {
    return PARTLY_DECODED[message.type]?.(message.bytes) ?? controlRequestIn(message);
  }
  if (message === request) return withBatches(api.request.read(reader, version));
  return withBatches(
    readResponseBody(api, version, new Reader(message.bytes, LENGTH + CORRELATION_ID)),
  );
}

/** Replaces the bytes in each field `records` with their batches. */
function withBatches(value: unknown, field = ""): unknown {
  if (value instanceof Uint8Array)
    return field === "records" ? readStoredBatches(value).batches : value;
  if (Array.isArray(value)) return value.map((item) => withBatches(item));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, withBatches(item, key)]),
  );
}
