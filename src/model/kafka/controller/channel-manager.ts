/**
 * The controller's channels to the brokers [CTL-30]. Each has a queue, a connection and one request
 * in flight, which is retried until it gets a response or the broker is removed.
 */

import type { RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { MILLISECOND, type ProcessContext, type Timer } from "../../../sim/index.ts";
import type { BrokerConfig } from "../config.ts";
import type { BrokerChannel } from "../contracts.ts";
import type { ControllerDecisions } from "./decisions.ts";
import type { ControlRequestDequeued, ControlRequestQueued } from "./steps.ts";

const RETRY_DELAY = 100 * MILLISECOND;

/** The requests that a controller sends. */
export type ControlApi = "LeaderAndIsr" | "UpdateMetadata" | "StopReplica";
type ControlResponse = ResponseBody[ControlApi];

interface QueuedRequest {
  readonly api: ControlApi;
  readonly body: RequestBody[ControlApi];
  readonly onResponse: ((response: ControlResponse) => void) | null;
}

class ControlChannel {
  readonly #context: ProcessContext;
  readonly #channel: BrokerChannel;
  readonly #timeoutMs: number;
  readonly #retry: Timer;
  readonly #decisions: ControllerDecisions;
  readonly #queue: QueuedRequest[] = [];
  #busy = false;
  #closed = false;

  constructor(
    context: ProcessContext,
    channel: BrokerChannel,
    timeoutMs: number,
    decisions: ControllerDecisions,
  ) {
    this.#decisions = decisions;
    this.#context = context;
    this.#channel = channel;
    this.#timeoutMs = timeoutMs;
    this.#retry = context.timer(() => this.#sendHead());
  }

  put(request: QueuedRequest): void {
    this.#queue.push(request);
    if (!this.#busy) this.#sendHead();
  }

  #sendHead(): void {
    const request = this.#queue[0];
    if (request === undefined || this.#closed) return;
    this.#busy = true;
    this.#channel.send(request.api, request.body, this.#timeoutMs, (response) => {
      if (this.#closed) return;
      this.#context.assert(this.#queue[0] === request, "control requests complete in order");
      // Resend after any failure or timeout. The request may then be executed twice.
      if (response === null && this.#decisions.repeatsRequests()) {
        this.#retry.set(RETRY_DELAY);
        return;
      }
      const dequeued = { api: request.api, hasResponse: response !== null };
      this.#context.observeStep<ControlRequestDequeued>({
        kind: "ControlRequestDequeued",
        ...dequeued,
      });
      this.#queue.shift();
      this.#busy = false;
      if (response !== null) request.onResponse?.(response);
      if (!this.#busy) this.#sendHead();
    });
  }

  /** Drops queued requests. The one in flight may still be executed. */
  close(): void {
    this.#closed = true;
    this.#queue.length = 0;
    this.#retry.cancel();
    this.#channel.close();
  }
}

export class ControllerChannelManager {
  readonly #context: ProcessContext;
  readonly #config: BrokerConfig;
  readonly #channelTo: (broker: number) => BrokerChannel;
  readonly #decisions: ControllerDecisions;
  readonly #channels = new Map<number, ControlChannel>();

  constructor(
    context: ProcessContext,
    config: BrokerConfig,
    channelTo: (broker: number) => BrokerChannel,
    decisions: ControllerDecisions,
  ) {
    this.#decisions = decisions;
    this.#context = context;
    this.#config = config;
    this.#channelTo = channelTo;
  }

  addBroker(id: number): void {
    if (this.#channels.has(id)) return;
    const timeoutMs = this.#config["controller.socket.timeout.ms"];
    const channelTo = this.#channelTo(id);
    const channel = new ControlChannel(this.#context, channelTo, timeoutMs, this.#decisions);
    this.#channels.set(id, channel);
  }

  removeBroker(id: number): void {
    this.#channels.get(id)?.close();
    this.#channels.delete(id);
  }

  /** Requests to brokers without a channel are dropped silently. */
  send<A extends ControlApi>(
    broker: number,
    api: A,
    body: RequestBody[A],
    onResponse: ((response: ResponseBody[A]) => void) | null,
  ): void {
    const listener = onResponse as ((response: ControlResponse) => void) | null;
    const channel = this.#channels.get(broker);
    if (channel === undefined) return;
    const checksLiveness = this.#config["feature.isrEligibilityByLiveness"];
    const step = { kind: "ControlRequestQueued", to: broker, api, body, checksLiveness };
    this.#context.observeStep(step as ControlRequestQueued);
    channel.put({ api, body, onResponse: listener });
  }

  closeAll(): void {
    for (const channel of this.#channels.values()) channel.close();
    this.#channels.clear();
  }
}
