/** Counts what a trial's nodes send and truncate, to name the loop of one that spins. */

import { isControlPacket } from "../sim/control-packets.ts";
import type { Endpoint } from "../sim/endpoint.ts";
import { formatTime, type Micros, SECOND, type SimNode, type World } from "../sim/index.ts";
import { EventKind } from "../sim/kernel.ts";

/** The sender and the receiver of a message. */
export interface Route {
  readonly from: SimNode;
  readonly to: SimNode;
}

/** The most frequent action in a stretch of a trial. */
export interface Loop {
  readonly perSecond: number;
  readonly description: string;
  /** Set if the action is a message. */
  readonly route: Route | undefined;
}

export class Repetitions {
  readonly #world: World;
  readonly #since: Micros;
  readonly #counts = new Map<string, number>();
  readonly #routes = new Map<string, Route>();
  /** By node: how many fetches are not to be counted. */
  readonly #excused = new Map<number, number>();

  constructor(world: World) {
    this.#world = world;
    this.#since = world.now;
  }

  count(action: string): void {
    this.#counts.set(action, (this.#counts.get(action) ?? 0) + 1);
  }

  /** Leaves out the next fetch of a follower, or the next one that a broker gets from a client. */
  excuseFetch(broker: number): void {
    this.#excused.set(broker, (this.#excused.get(broker) ?? 0) + 1);
  }

  #takeExcuse(broker: number): boolean {
    const left = this.#excused.get(broker) ?? 0;
    if (left > 0) this.#excused.set(broker, left - 1);
    return left > 0;
  }

  /** Counts the last event if it delivered a request, or a message between ZooKeeper servers. */
  countMessage(exceptType: string | null = null): void {
    const world = this.#world;
    const { kind, target, data } = world.queue;
    if (world.controlled || kind !== EventKind.Deliver || isControlPacket(data)) return;
    const { service, node, peerNode } = target as Endpoint;
    const type = service.typeOf(data);
    if (type === exceptType) return;
    // Plain bytes, such as an application's queries, may differ each time.
    if (type.endsWith(".response") || type.startsWith("TCP.")) return;
    const [from, to] = [world.node(peerNode), world.node(node)];
    if (type === "Fetch.request" && this.#takeExcuse(from.group === "broker" ? from.id : to.id))
      return;
    const action = `${from.name} sent ${type} to ${to.name}`;
    this.count(action);
    this.#routes.set(action, { from, to });
  }

  /** Returns null if nothing was counted. */
  mostFrequent(): Loop | null {
    const [first] = [...this.#counts].sort(([, a], [, b]) => b - a);
    if (first === undefined) return null;
    const [action, count] = first;
    const elapsed = this.#world.now - this.#since;
    return {
      perSecond: (count * SECOND) / Math.max(elapsed, 1),
      description: `${action} ${count} times in ${formatTime(elapsed)}`,
      route: this.#routes.get(action),
    };
  }
}
