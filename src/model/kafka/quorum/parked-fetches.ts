/**
 * Fetches waiting at the leader for the next append. On timeout they get the response prepared on
 * arrival, with the high watermark of that time [KRA-18].
 */
import { MILLISECOND, type ProcessContext, type Timer } from "../../../sim/index.ts";
import type {
  FetchMetadataRequest,
  FetchMetadataResponse,
} from "../../protocol/quorum-messages.ts";

type Respond = (response: FetchMetadataResponse) => void;

interface Parked {
  readonly request: FetchMetadataRequest;
  readonly respond: Respond;
  readonly timer: Timer;
}

export class ParkedFetches {
  readonly #context: ProcessContext;
  #parked: Parked[] = [];

  constructor(context: ProcessContext) {
    this.#context = context;
  }

  park(request: FetchMetadataRequest, prepared: FetchMetadataResponse, respond: Respond): void {
    const timer = this.#context.after(request.maxWaitMs * MILLISECOND, () => {
      this.#parked = this.#parked.filter((one) => one !== parked);
      respond(prepared);
    });
    const parked = { request, respond, timer };
    this.#parked.push(parked);
  }

  /** Removes all parked fetches and passes each to `reply`. */
  release(reply: (request: FetchMetadataRequest, respond: Respond) => void): void {
    const released = this.#parked;
    this.#parked = [];
    for (const { request, respond, timer } of released) {
      timer.cancel();
      reply(request, respond);
    }
  }
}
