/**
 * Splits the traffic between real brokers and controllers into named messages, so that faults can
 * target a single type: `delay-messages: b1, type: Fetch.response`.
 */

import type { SocketHandler, VirtualSocket } from "../../../src/cluster/sockets.ts";
import { apiOf, WIRE_APIS } from "../../../src/protocol/apis.ts";
import { FrameSplitter } from "../../../src/protocol/frame.ts";
import {
  type Connection,
  type ConnectionHandler,
  finish,
  mix,
  type ProcessContext,
  type Service,
} from "../../../src/sim/index.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { CONTROLLER_PORT } from "../nodes/broker-settings.ts";

export interface Message {
  /** For example `Fetch.request`. */
  readonly type: string;
  /** The message as sent, with its length prefix. */
  readonly bytes: Uint8Array;
}

/** For a response that this process sends, `request` is the message that it responds to. */
export type TrafficListener = (message: Message, request?: Message) => void;

/** The other end of a connection that this process has opened. Each connection has its own object. */
export interface Peer {
  readonly node: number;
}

/** Called with each request that this process sends to another, and with each response. */
export type OutboundListener = (message: Message, peer: Peer) => void;

const LARGEST = 1 << 30;
const SHORTEST = 4;
const LENGTH = 4;

/** The APIs that `src/protocol` does not decode, by API key. */
const OTHER_APIS: { readonly [key: number]: string } = {
  4: "LeaderAndIsr",
  5: "StopReplica",
  6: "UpdateMetadata",
  7: "ControlledShutdown",
  27: "WriteTxnMarkers",
  52: "Vote",
  53: "BeginQuorumEpoch",
  54: "EndQuorumEpoch",
  56: "AlterPartition",
  58: "Envelope",
  59: "FetchSnapshot",
  62: "BrokerRegistration",
  63: "BrokerHeartbeat",
  67: "AllocateProducerIds",
  68: "ConsumerGroupHeartbeat",
  76: "ShareGroupHeartbeat",
  78: "ShareFetch",
  79: "ShareAcknowledge",
  85: "WriteShareGroupState",
  88: "StreamsGroupHeartbeat",
};
const NAMES = new Map<unknown, string>(Object.entries(WIRE_APIS).map(([name, api]) => [api, name]));

/** A Fetch on the controller port fetches metadata, and the model has a separate name for it. */
function nameOf(key: number, port: number): string {
  if (key === 1 && port === CONTROLLER_PORT) return "FetchMetadata";
  return OTHER_APIS[key] ?? NAMES.get(apiOf(key)) ?? `Api${key}`;
}

/** True if real servers send messages of a type such as `Fetch.response`. */
export function isKafkaMessage(type: string): boolean {
  const names = ["FetchMetadata", ...Object.values(OTHER_APIS), ...NAMES.values()];
  return names.includes(type.split(".")[0] as string);
}

const SERVICES = new Map<number, Service<Message>>();

function serviceAt(port: number): Service<Message> {
  return getOrCreate(SERVICES, port, () => ({
    name: `kafka:${port}`,
    typeOf: ({ type }) => type,
    sizeOf: ({ bytes }) => bytes.length,
    digest: ({ bytes }) => digestOf(bytes),
  }));
}

function digestOf(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const whole = bytes.length - (bytes.length % 4);
  let hash = bytes.length;
  for (let at = 0; at < whole; at += 4) hash = mix(hash, view.getInt32(at));
  for (let at = whole; at < bytes.length; at++) hash = mix(hash, bytes[at] as number);
  return finish(hash);
}

const RESPONSE_LISTENERS = new WeakMap<Message, (response: Message) => void>();

/** Calls `listener` when the server sends its response to this request, and so before that arrives. */
export function onResponseSent(request: Message, listener: (response: Message) => void): void {
  RESPONSE_LISTENERS.set(request, listener);
}

/** One end of a connection. The end that opened it sends requests, and the other end responds. */
class End implements VirtualSocket, ConnectionHandler<Message> {
  readonly #port: number;
  readonly #isClient: boolean;
  readonly #splitter = new FrameSplitter(LARGEST, SHORTEST);
  /** The requests in flight, by correlation id. */
  readonly #inFlight = new Map<number, Message>();
  readonly #onTraffic: TrafficListener;
  #connection: Connection<Message> | null = null;
  handler: SocketHandler | null = null;

  constructor(port: number, isClient: boolean, onTraffic: TrafficListener = () => {}) {
    this.#port = port;
    this.#isClient = isClient;
    this.#onTraffic = onTraffic;
  }

  attach(connection: Connection<Message>): this {
    this.#connection = connection;
    return this;
  }

  write(bytes: Uint8Array): void {
    for (const frame of this.#splitter.push(bytes)) {
      const view = new DataView(frame.buffer, frame.byteOffset, frame.length);
      const whole = new Uint8Array(LENGTH + frame.length);
      new DataView(whole.buffer).setInt32(0, frame.length);
      whole.set(frame, LENGTH);
      const request = this.#isClient ? undefined : this.#takeRequest(view.getInt32(0));
      const type = this.#isClient
        ? `${nameOf(view.getInt16(0), this.#port)}.request`
        : `${request?.type.split(".")[0] ?? "Unknown"}.response`;
      const message = { type, bytes: whole };
      this.#onTraffic(message, request);
      this.#connection?.send(message);
      if (request !== undefined) RESPONSE_LISTENERS.get(request)?.(message);
    }
  }

  transport(): Connection<Message>["transport"] {
    return this.#connection?.transport;
  }

  #takeRequest(correlationId: number): Message | undefined {
    const request = this.#inFlight.get(correlationId);
    this.#inFlight.delete(correlationId);
    return request;
  }

  /** Brokers never half-close a connection. */
  finish(): void {
    this.end();
  }

  end(): void {
    this.#connection?.close();
    this.#connection = null;
  }

  onOpen(): void {
    this.handler?.opened();
  }

  onMessage(_connection: Connection<Message>, message: Message): void {
    const { bytes } = message;
    this.#onTraffic(message);
    if (!this.#isClient) {
      const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
      this.#inFlight.set(view.getInt32(LENGTH + 4), message);
    }
    this.handler?.received(bytes);
  }

  onClose(_connection: Connection<Message>, reason: Parameters<SocketHandler["ended"]>[0]): void {
    this.#connection = null;
    this.handler?.ended(reason);
  }
}

/** `onTraffic` is called for each request and each response. */
export function openTraffic(
  context: ProcessContext,
  { node, port }: { readonly node: number; readonly port: number },
  handler: SocketHandler,
  onTraffic?: (message: Message) => void,
): VirtualSocket {
  const end = new End(port, true, onTraffic);
  end.handler = handler;
  return end.attach(context.connect(node, serviceAt(port), end));
}

/**
 * `accept` is called with each connection and its source node. The returned function stops
 * listening.
 */
export function acceptTraffic(
  context: ProcessContext,
  port: number,
  accept: (socket: VirtualSocket, from: number) => SocketHandler,
  onTraffic?: TrafficListener,
): () => void {
  const service = serviceAt(port);
  context.listen(service, (connection) => {
    const end = new End(port, false, onTraffic).attach(connection);
    end.handler = accept(end, connection.peerNode);
    return end;
  });
  return () => context.unlisten(service as never);
}
