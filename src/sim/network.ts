/**
 * The network: the links between nodes, which are created on first use.
 *
 * Each message's latency is sampled from its link's random stream. A node's link to itself is a
 * fast loopback that is never partitioned.
 */

import { Capacity } from "./capacity.ts";
import type {
  Acceptor,
  EndpointNetwork,
  MessageTap,
  NetworkProcess,
  Service,
  WatchConnection,
} from "./connection.ts";
import { isControlPacket } from "./control-packets.ts";
import { Endpoint } from "./endpoint.ts";
import type { HeldMessage } from "./held-messages.ts";
import { EventKind, type Kernel } from "./kernel.ts";
import type { LatencyProfile } from "./latency.ts";
import { Link } from "./link.ts";
import { type ActiveRule, isHeld } from "./message-rule.ts";
import type { PortDirection } from "./port.ts";
import type { RandomStream } from "./random.ts";
import { type TcpTimers, tcpTimers } from "./retransmission.ts";

/** Latency within one data center, about half a millisecond. */
export const DATA_CENTRE_LATENCY: LatencyProfile = { minimum: 150, tail: 250 };
const LOOPBACK_LATENCY: LatencyProfile = { minimum: 20, tail: 0 };

/** Lets the network look up each node's power state and process. */
export interface NodeDirectory {
  isPowered(node: number): boolean;
  processAt(node: number): NetworkProcess | null;
}

/** A step that the simulator reports when a connection goes to an address that another node has now. */
export interface ConnectionMisrouted {
  readonly kind: "ConnectionMisrouted";
  /** The node that has the address now. */
  readonly reached: number;
}

/** A former address of a node, which some processes still use for new connections. */
export interface StaleAddress {
  readonly of: number;
  /** The node that has the address now, or null if it is silent. */
  readonly leadsTo: number | null;
  /** True if the process on this node resolves the name to it. */
  isUsedBy(node: number): boolean;
  /** The connections that were opened to it. */
  readonly connections: Endpoint[];
}

export class Network implements EndpointNetwork {
  readonly rules: ActiveRule[] = [];
  /** The first message that a rule holds on each connection, oldest first. */
  readonly held = new Set<HeldMessage>();
  readonly staleAddresses = new Set<StaleAddress>();
  tap: MessageTap | null = null;
  /** Null until a node has had a limit. */
  capacity: Capacity | null = null;
  /** Set it before the first connection opens. */
  watch: WatchConnection | null = null;
  /** Each node's zone, and the latency added between zones. Set it before the first link is used. */
  zones: { of(node: number): string | null; readonly latency: number } | null = null;
  /** Set it before the first connection opens. */
  tcp: TcpTimers = tcpTimers();
  /** Clients divide their fixed pauses between attempts to connect by this. */
  reconnectSpeedup = 1;
  /** The number of messages that packet loss has delayed. */
  retransmissions = 0;
  readonly ruleRandom: RandomStream;
  readonly #kernel: Kernel;
  readonly #directory: NodeDirectory;
  readonly #latency: LatencyProfile;
  readonly #links = new Map<number, Link>();

  constructor(kernel: Kernel, directory: NodeDirectory, latency: LatencyProfile) {
    this.#kernel = kernel;
    this.#directory = directory;
    this.#latency = latency;
    this.ruleRandom = kernel.random.stream("network/rules");
  }

  /** The direction from one node to another. */
  link(from: number, to: number): Link {
    const key = from * 65536 + to;
    let link = this.#links.get(key);
    if (link === undefined) {
      const random = this.#kernel.random.stream(`network/${from}>${to}`);
      link = new Link(from, to, random, from === to ? LOOPBACK_LATENCY : this.#latencyOf(from, to));
      this.#links.set(key, link);
    }
    return link;
  }

  #latencyOf(from: number, to: number): LatencyProfile {
    const { zones } = this;
    const [one, other] = [zones?.of(from) ?? null, zones?.of(to) ?? null];
    if (zones === null || one === null || other === null || one === other) return this.#latency;
    return { ...this.#latency, minimum: this.#latency.minimum + zones.latency };
  }

  /** Returns the oldest address of `to` that `from` still uses, or null if it has the current one. */
  staleAddress(from: number, to: number): StaleAddress | null {
    for (const stale of this.staleAddresses)
      if (stale.of === to && stale.isUsedBy(from)) return stale;
    return null;
  }

  /** Drops packets in one direction until `unblock`. Calls nest. Loopback is never blocked. */
  block(from: number, to: number): void {
    if (from !== to) this.link(from, to).blocks++;
    this.capacity?.share();
  }

  unblock(from: number, to: number): void {
    if (from === to) return;
    const link = this.link(from, to);
    if (link.blocks <= 0) throw new Error(`unblock ${from}>${to} without block`);
    link.blocks--;
    this.capacity?.share();
  }

  /** Holds packets in one direction until `unclog`, and then delivers them. Calls nest. */
  clog(from: number, to: number): void {
    if (from !== to) this.link(from, to).clogs++;
    this.capacity?.share();
  }

  unclog(from: number, to: number): void {
    if (from === to) return;
    const link = this.link(from, to);
    if (link.clogs <= 0) throw new Error(`unclog ${from}>${to} without clog`);
    link.unclog();
    this.capacity?.share();
  }

  /** Gives a node a rate that all its connections share, until the returned function is called. */
  limit(node: number, direction: PortDirection, bytesPerSecond: number): () => void {
    this.capacity ??= new Capacity(this.#kernel);
    return this.capacity.limit(node, direction, bytesPerSecond);
  }

  /**
   * True if a message of this type is on its way or will be retransmitted, other than to or from a node in
   * `except`. This takes linear time.
   */
  isInTransit(type: string, except?: { has(node: number): boolean }): boolean {
    if (this.capacity?.isCarrying(type)) return true;
    return this.#kernel.queue.some((kind, target, data) => {
      if (!(target instanceof Endpoint)) return false;
      if (except?.has(target.node) || except?.has(target.peerNode)) return false;
      const messages = kind === EventKind.Deliver ? [data] : target.held;
      return messages.some((one) => !isControlPacket(one) && target.service.typeOf(one) === type);
    });
  }

  typeIfHeld(
    service: Service<unknown>,
    message: unknown,
    { from, to }: Pick<Link, "from" | "to">,
  ): string | null {
    if (isControlPacket(message)) return null;
    const type = service.typeOf(message);
    return isHeld(this.rules, type, from, to, this.ruleRandom) ? type : null;
  }

  isPowered(node: number): boolean {
    return this.#directory.isPowered(node);
  }

  processAt(node: number): NetworkProcess | null {
    return this.#directory.processAt(node);
  }

  acceptorAt(node: number, service: string): Acceptor<unknown> | undefined {
    return this.#directory.processAt(node)?.acceptorOf(service);
  }
}
