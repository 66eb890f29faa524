/**
 * The evidence for an outage's cause: the requests that were late or failed, the messages that the network
 * hindered, and the syncs that a disk delayed. It comes from the simulator, so real programs have it too.
 */

import {
  type DiskUse,
  diskUses,
  type SaturatedDisk,
  saturatedDisks,
} from "../../../observe/disk-use.ts";
import {
  diskSaturationsOf,
  mainSaturation,
  type SaturatedSpan,
  saturationsBetween,
} from "../../../observe/saturation.ts";
import type { Span } from "../../../observe/spans.ts";
import type { Micros, SimNode, World } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { type SaturatedNetwork, saturatedNetworks } from "../health/load.ts";
import { FullDisks } from "../outages/full-disks.ts";
import { ConnectionLog, type Exchange, type Holdup, type NodeTraffic } from "./connection-log.ts";
import { type Route, Routes } from "./routes.ts";
import { SpanLog } from "./span-log.ts";

export interface SlowSync extends Span {
  /** The model reports what waits for such a sync, which may be nothing. */
  readonly isCheckpoint: boolean;
}

export class Traffic {
  readonly fullDisks: FullDisks;
  readonly #world: World;
  readonly #nodes = new Map<string, NodeTraffic>();
  readonly #syncs = new Map<string, SpanLog<SlowSync>>();

  constructor(world: World) {
    this.#world = world;
    this.fullDisks = new FullDisks(world);
    world.network.watch = (from, to, service) => {
      const opener = world.node(from);
      return new ConnectionLog(world, this.#of(opener.name), opener, world.node(to), service);
    };
    world.observers.on("NodeStarted", (_, id) => {
      const { name, disk } = world.node(id);
      const syncs = getOrCreate(this.#syncs, name, () => new SpanLog());
      disk.onSlowSync = (delay, isCheckpoint) =>
        syncs.add({ from: world.now, to: world.now + delay, isCheckpoint });
    });
  }

  get now(): Micros {
    return this.#world.now;
  }

  nodeNamed(name: string): SimNode | undefined {
    return this.#world.nodeNamed(name);
  }

  #of(node: string): NodeTraffic {
    return getOrCreate(this.#nodes, node, () => ({
      exchanges: new SpanLog(),
      holdups: new SpanLog(),
      sessions: new SpanLog(),
      open: new Set(),
      routes: new Routes(),
      mostHeldUpBytes: 0,
    }));
  }

  /** Includes the node's requests that are still pending. */
  exchangesOf(node: string, span: Span): Exchange[] {
    const { exchanges, open } = this.#of(node);
    const pending = [...open].flatMap((connection) => connection.pendingUntil(Infinity) ?? []);
    return [
      ...exchanges.overlapping(span, this.now),
      ...pending.filter(({ from }) => from <= span.to),
    ];
  }

  /** Returns the holdups, in both directions, on the connections that a node opened. */
  holdupsOf(node: string, span: Span): Holdup[] {
    return this.#of(node).holdups.overlapping(span, this.now);
  }

  mostHeldUpBytesOf(node: string): number {
    return this.#of(node).mostHeldUpBytes;
  }

  allHoldups(span: Span): Holdup[] {
    return [...this.#nodes.keys()].flatMap((node) => this.holdupsOf(node, span));
  }

  /** Returns a node's connections to ZooKeeper. */
  sessionsOf(node: string, span: Span): ConnectionLog[] {
    return this.#of(node).sessions.overlapping(span, this.now);
  }

  /** Returns the ZooKeeper servers that a node was connected to. */
  zooKeepersOf(node: string, span: Span): string[] {
    const connections = this.sessionsOf(node, span);
    return [...new Set(connections.map(({ acceptor }) => acceptor.name))];
  }

  partitionsOf(client: string): string[] {
    return this.#of(client).routes.partitions;
  }

  routesOf(client: string, partition: string): readonly Route[] {
    return this.#of(client).routes.of(partition);
  }

  metadataRoutesOf(client: string): readonly Route[] {
    return this.#of(client).routes.metadata;
  }

  /** Returns the broker that the client had last asked for metadata. */
  metadataSourceOf(client: string, at: Micros): string | undefined {
    return this.metadataRoutesOf(client).findLast((route) => route.at <= at)?.broker;
  }

  routedTo(client: string, broker: string, at: Micros): string[] {
    return this.#of(client).routes.to(broker, at);
  }

  saturationsBetween(node: string, peer: string): SaturatedSpan[] {
    return saturationsBetween(this.#world, node, peer);
  }

  saturatedNetworks(): SaturatedNetwork[] {
    return saturatedNetworks(this.#world);
  }

  /** Returns null unless a limit held up the messages between two nodes for most of the span. */
  mainSaturation(node: string, peer: string, span: Span): SaturatedSpan | null {
    return mainSaturation(this.saturationsBetween(node, peer), span, 1 / 2);
  }

  /** Returns the times at which a node's work waited for the rate of one of its disks. */
  diskSaturationsOf(node: string, ofWrites = false): SaturatedSpan[] {
    return diskSaturationsOf(this.#world, node, ofWrites);
  }

  diskFigures(): { disks?: DiskUse[]; saturatedDisks?: SaturatedDisk[] } {
    const [disks, saturated] = [diskUses(this.#world), saturatedDisks(this.#world)];
    return {
      ...(disks.length > 0 && { disks }),
      ...(saturated.length > 0 && { saturatedDisks: saturated }),
    };
  }

  slowSyncsOf(node: string, span: Span): SlowSync[] {
    return this.#syncs.get(node)?.overlapping(span, this.now) ?? [];
  }
}
