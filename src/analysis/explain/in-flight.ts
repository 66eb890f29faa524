/**
 * Tracks what is in flight between nodes: packets, and Kafka requests awaiting a response.
 *
 * It passively observes what the network adds to the event queue. Messages held behind a broken
 * link are not in the queue and are not listed, but the active faults account for them.
 */
import type { Frame } from "../../model/protocol/frame.ts";
import type { Micros, World } from "../../sim/index.ts";
import { expectsResponse } from "../../trial/outcome/traffic/frames.ts";

export interface InFlight {
  readonly from: string;
  readonly to: string;
  /** The message type, such as `Fetch.request`. */
  readonly type: string;
  /** `moving`: in the network. `served`: received, with no response yet. */
  readonly state: "moving" | "served";
  /** When it was sent. */
  readonly sentAt: Micros;
  /** When it arrives or has arrived. */
  readonly arrivesAt: Micros;
}

/** The receiving side of a connection, as stored in queued events. */
interface Receiver {
  readonly node: number;
  readonly peerNode: number;
  readonly open: boolean;
  readonly service: { readonly name: string; typeOf(message: unknown): string };
}

interface SentRequest extends InFlight {
  readonly receiver: Receiver;
  readonly correlationId: number;
}

/** The number of recent packets to keep. Older ones have already arrived. */
const REMEMBERED = 4096;

export class InFlightWatch {
  readonly #world: World;
  /** By the handle of the event that delivers the packet. */
  #recent = new Map<number, SentRequest>();
  /** A delivery is canceled only to be scheduled again, for an earlier time. */
  #rescheduled: SentRequest | undefined;
  /** Requests whose response has not been sent, by receiver and correlation ID. */
  readonly #requests = new Map<Receiver, Map<number, SentRequest>>();

  /** `deliver` is the event kind that carries packets. Construct this before the trial starts. */
  constructor(world: World, deliver: number) {
    this.#world = world;
    const { queue } = world;
    const push = queue.push.bind(queue);
    queue.push = (time, kind, arg, target, data) => {
      const event = push(time, kind, arg, target, data);
      if (kind === deliver && target !== null) this.#sent(event, time, target as Receiver, data);
      return event;
    };
    const cancel = queue.cancel.bind(queue);
    queue.cancel = (event) => {
      this.#rescheduled = this.#recent.get(event);
      this.#recent.delete(event);
      return cancel(event);
    };
  }

  #sent(event: number, arrivesAt: Micros, receiver: Receiver, data: unknown): void {
    const control = typeof data === "object" && data !== null && "control" in data;
    if (control) return;
    const world = this.#world;
    const frame = receiver.service.name === "kafka" ? (data as Frame) : null;
    const sent: SentRequest = {
      from: world.node(receiver.peerNode).name,
      to: world.node(receiver.node).name,
      type: receiver.service.typeOf(data),
      state: "moving",
      sentAt: this.#rescheduled?.sentAt ?? world.now,
      arrivesAt,
      receiver,
      correlationId: frame?.correlationId ?? -1,
    };
    this.#rescheduled = undefined;
    this.#recent.set(event, sent);
    if (this.#recent.size > REMEMBERED) {
      this.#recent = new Map(
        [...this.#recent].filter(([, packet]) => packet.arrivesAt >= world.now),
      );
    }
    if (frame === null) return;
    if (!frame.response) {
      if (!expectsResponse(frame)) return;
      const open = this.#requests.get(receiver) ?? new Map<number, SentRequest>();
      open.set(frame.correlationId, sent);
      this.#requests.set(receiver, open);
      return;
    }
    // A response is being sent, so its request is on the other side of the same connection.
    for (const [other, open] of this.#requests) {
      if (other.node !== receiver.peerNode || other.peerNode !== receiver.node) continue;
      if (open.get(frame.correlationId)?.type.startsWith(`${frame.api}.`)) {
        open.delete(frame.correlationId);
        if (open.size === 0) this.#requests.delete(other);
        return;
      }
    }
  }

  /** Returns what is in flight now, oldest first. */
  now(): InFlight[] {
    const { now } = this.#world;
    const found: InFlight[] = [];
    for (const { receiver, correlationId: _, ...packet } of this.#recent.values()) {
      if (packet.arrivesAt > now && receiver.open) found.push(packet);
    }
    for (const open of this.#requests.values()) {
      for (const { receiver, correlationId: _, ...request } of open.values()) {
        if (request.arrivesAt > now || !receiver.open) continue;
        found.push({ ...request, state: "served" });
      }
    }
    return found.sort((a, b) => a.sentAt - b.sentAt || (a.from < b.from ? -1 : 1));
  }
}
