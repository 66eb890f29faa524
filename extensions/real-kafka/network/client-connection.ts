/**
 * A connection from the trial's built-in clients to a real broker. It encodes requests and decodes
 * responses.
 */

import type { SocketHandler, VirtualSocket } from "../../../src/cluster/sockets.ts";
import type { ProducerDisconnected } from "../../../src/model/kafka/duty-steps.ts";
import { type Frame, type RequestFrame, responseFrame } from "../../../src/model/protocol/frame.ts";
import type { AnyApi, ApiName, RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { FrameSplitter, readResponseBody, writeRequest } from "../../../src/protocol/frame.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import type { CloseReason, Connection, ConnectionHandler } from "../../../src/sim/index.ts";
import {
  apiVersionsRequest,
  negotiate,
  readVersionRanges,
  type VersionRange,
} from "./api-versions.ts";
import { modelResponse, wireRequest } from "./client-protocol.ts";

const LARGEST = 1 << 30;
/** The size of a correlation id. */
const SHORTEST = 4;

/** Called for each response from a broker to one of the built-in clients. */
export type ResponseListener = (frame: RequestFrame, response: ResponseBody[ApiName]) => void;

interface InFlight {
  readonly frame: RequestFrame;
  readonly api: AnyApi;
  readonly version: number;
}

/** A built-in client sent a request that cannot be encoded for a real broker. */
export class UnsupportedRequest extends Error {}

/** The hooks that depend on the broker at the other end. */
export interface Listener {
  /**
   * False since Kafka 3.9, which has all the versions that the clients prefer. An ApiVersions request would
   * only change the trials in stored failure files.
   */
  readonly negotiates: boolean;
  readonly requested: (frame: RequestFrame) => void;
  readonly responded: ResponseListener;
  readonly disconnected: (step: ProducerDisconnected) => void;
  /** Translates a new topic's settings for that broker. */
  readonly topicSettings: (configs: TopicSettings) => TopicSettings;
  /** The version that producers use. A real one would learn it from ApiVersions. */
  readonly transactionVersion: () => number;
}
type TopicSettings = RequestBody["CreateTopics"]["topics"][number]["configs"];

export class ClientConnection implements ConnectionHandler<Frame>, VirtualSocket {
  readonly #connection: Connection<Frame>;
  readonly #splitter = new FrameSplitter(LARGEST, SHORTEST);
  readonly #inFlight = new Map<number, InFlight>();
  readonly #listener: Listener;
  /** The broker's versions, once it has reported them. */
  #ranges: readonly VersionRange[] | null = null;
  /** What the client has done while ApiVersions is in flight. */
  readonly #deferred: (() => void)[] = [];
  #isClosed = false;
  /** The broker's end. The creator sets it immediately. */
  socket: SocketHandler | null = null;

  constructor(connection: Connection<Frame>, listener: Listener) {
    this.#connection = connection;
    this.#listener = listener;
  }

  onMessage(_connection: Connection<Frame>, frame: Frame): void {
    if (frame.response) return;
    if (!this.#listener.negotiates || this.#ranges !== null) {
      this.#send(frame);
      return;
    }
    this.#deferred.push(() => this.#send(frame));
    if (this.#deferred.length === 1) this.socket?.received(apiVersionsRequest(frame.clientId));
  }

  #send(frame: RequestFrame): void {
    const { api: name, correlationId, clientId } = frame;
    const request = wireRequest(name, this.#meant(frame));
    if (request === null) throw new UnsupportedRequest(`${name} cannot be sent to a real broker`);
    const { api, body } = request;
    const version =
      this.#ranges === null ? request.version : negotiate(name, request, this.#ranges);
    this.#inFlight.set(correlationId, { frame, api, version });
    this.#listener.requested(frame);
    this.socket?.received(writeRequest(api, { version, correlationId, clientId }, body));
  }

  #meant({ api, body }: RequestFrame): RequestBody[ApiName] {
    if (api !== "CreateTopics") return body;
    const { topicSettings } = this.#listener;
    const topics = body.topics.map((one) => ({ ...one, configs: topicSettings(one.configs) }));
    return { ...body, topics };
  }

  onClose(_connection: Connection<Frame>, reason: CloseReason): void {
    this.#isClosed = true;
    if (this.#deferred.length === 0) this.socket?.ended(reason);
    else this.#deferred.push(() => this.socket?.ended(reason));
  }

  write(bytes: Uint8Array): void {
    for (const frame of this.#splitter.push(bytes)) {
      const reader = new Reader(frame);
      const correlationId = reader.int32();
      if (this.#deferred.length > 0) {
        this.#ranges = readVersionRanges(reader);
        for (const action of this.#deferred.splice(0)) action();
        continue;
      }
      const pending = this.#inFlight.get(correlationId);
      if (pending === undefined) continue;
      this.#inFlight.delete(correlationId);
      const { frame: request, api, version } = pending;
      const name = request.api;
      const read = readResponseBody(api, version, reader) as object;
      const isAsked = name === "InitProducerId" || name === "EndTxn";
      const transactionVersion = isAsked ? this.#listener.transactionVersion() : 0;
      const whole = name === "InitProducerId" ? { ...read, transactionVersion } : read;
      const isOutdated =
        request.api === "EndTxn" && request.body.transactionVersion < transactionVersion;
      const response = modelResponse(name, whole, request.body);
      const body = isOutdated ? { ...response, transactionVersion } : response;
      this.#listener.responded(request, body);
      this.#connection.send(responseFrame({ api: name, correlationId }, body));
    }
  }

  /** Brokers never half-close a connection. */
  finish(): void {
    this.end();
  }

  end(): void {
    // A request with acks=0 gets no response, so it stays in flight.
    const frames = [...this.#inFlight.values()].map(({ frame }) => frame);
    const requests = frames.flatMap(({ api, body }) =>
      api === "Produce" && body.acks === 0 ? body : [],
    );
    const producer = frames[0]?.clientId ?? "";
    if (requests.length > 0 && !this.#isClosed)
      this.#listener.disconnected({ kind: "ProducerDisconnected", producer, requests });
    this.#isClosed = true;
    this.#connection.close();
  }
}
