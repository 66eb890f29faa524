/** A broker's requests to the active controller, found through the metadata cache. */

import type { RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import type { BrokerChannel } from "../contracts.ts";
import type { MetadataCache } from "./metadata-cache.ts";

type Api = "AlterPartition" | "AllocateProducerIds" | "ControlledShutdown";

export class ControllerChannel {
  readonly #context: ProcessContext;
  readonly #metadata: MetadataCache;
  readonly #channelTo: (broker: number) => BrokerChannel;
  readonly #timeoutMs: number;
  /** A channel to each broker that was ever controller, by broker id. */
  readonly #channels = new Map<number, BrokerChannel>();
  /**
   * The destination of each API. It is kept until it fails or returns NOT_CONTROLLER, even if the
   * metadata names another controller.
   */
  readonly #kept = new Map<Api, BrokerChannel>();

  constructor(
    context: ProcessContext,
    metadata: MetadataCache,
    channelTo: (broker: number) => BrokerChannel,
    timeoutMs: number,
  ) {
    this.#context = context;
    this.#metadata = metadata;
    this.#channelTo = channelTo;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * The response is null if no controller is known or none responded. The caller decides whether to
   * retry.
   */
  send<A extends Api>(
    api: A,
    body: RequestBody[A],
    onResponse: (response: ResponseBody[A] | null) => void,
  ): void {
    const channel = this.#kept.get(api) ?? this.#toController();
    if (channel === null) {
      this.#context.after(0, () => onResponse(null));
      return;
    }
    // Controlled shutdown looks up the controller for each attempt.
    if (api !== "ControlledShutdown") this.#kept.set(api, channel);
    channel.send(api, body, this.#timeoutMs, (response) => {
      if (response === null || isRejected(response)) this.#kept.delete(api);
      onResponse(response);
    });
  }

  #toController(): BrokerChannel | null {
    const { controllerId } = this.#metadata;
    if (controllerId < 0) return null;
    let channel = this.#channels.get(controllerId);
    if (channel === undefined) {
      channel = this.#channelTo(controllerId);
      this.#channels.set(controllerId, channel);
    }
    return channel;
  }
}

/** True if the response, or any partition in it, has NOT_CONTROLLER. */
function isRejected(response: Partial<ResponseBody["AlterPartition"]>): boolean {
  const partitions = (response.topics ?? []).flatMap((topic) => topic.partitions);
  return [response, ...partitions].some((of) => of.errorCode === ErrorCode.NOT_CONTROLLER);
}
