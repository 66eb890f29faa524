/** The times at which a node's network or disk was at its limit. */
import type { PortDirection, World } from "../sim/index.ts";
import { groupBy } from "../util/group-by.ts";
import { diskName, disksOf } from "./disk-use.ts";
import { coveredShare, type Span } from "./spans.ts";

export interface SaturatedSpan extends Span {
  /** For example `b1's outbound network` or `b1's disk`. */
  readonly port: string;
  readonly node: string;
  /** Set if the limit is the window of its connections to this node. */
  readonly peer?: string;
}

interface SaturatedPort extends SaturatedSpan {
  readonly direction: PortDirection;
}

const DIRECTIONS: readonly PortDirection[] = ["out", "in"];

export function networkName(node: string, direction: PortDirection): string {
  return `${node}'s ${direction}bound network`;
}

export function windowName(node: string, peer: string): string {
  return `${node}'s TCP window to ${peer}`;
}

/** The two settings whose smaller value is the window for large messages from a node to a peer. */
export function bufferSettings(node: string, peer: string): string[] {
  const isBroker = (name: string): boolean => /^b\d+$/.test(name);
  if (!isBroker(node)) return ["send.buffer.bytes", "socket.receive.buffer.bytes"];
  return [
    "socket.send.buffer.bytes",
    `${isBroker(peer) ? "replica.socket." : ""}receive.buffer.bytes`,
  ];
}

/** Returns the times at which a node's messages waited for a window, by default to any other node. */
export function windowSaturationsOf(
  world: World,
  node: string,
  only?: string,
): (SaturatedPort & { readonly peer: string })[] {
  const { capacity } = world.network;
  const own = world.nodeNamed(node);
  if (capacity === null || own === undefined) return [];
  const peers = only === undefined ? world.nodes : [world.nodeNamed(only) ?? []].flat();
  return peers.flatMap(({ id, name: peer }) =>
    (capacity.windowUse(own.id, id)?.saturations(world.now) ?? []).map(({ from, to }) => ({
      from,
      to,
      node,
      peer,
      direction: "out" as const,
      port: windowName(node, peer),
    })),
  );
}

/** With a peer, returns only the times at which the node's limit held up messages between the two. */
export function saturationsOf(world: World, node: string, peer?: string): SaturatedPort[] {
  const { capacity } = world.network;
  if (capacity === null) return [];
  const [own, other] = [node, peer ?? node].map((name) => world.nodeNamed(name)?.id);
  if (own === undefined || other === undefined) return [];
  return DIRECTIONS.flatMap((direction) => {
    const port = capacity.port(own, direction);
    return (peer === undefined ? port.use : port.useBy(other))
      .saturations(world.now)
      .map(({ from, to }) => ({ from, to, node, direction, port: networkName(node, direction) }));
  });
}

/** Returns the times at which a node's work, or only its writing, waited for the rate of one of its disks. */
export function diskSaturationsOf(world: World, node: string, ofWrites = false): SaturatedSpan[] {
  return disksOf(world, node).flatMap(({ name, volume }) =>
    (volume.queue?.[ofWrites ? "writeHoldups" : "holdups"].saturations(world.now) ?? []).map(
      ({ from, to }) => ({
        from,
        to,
        node,
        port: diskName(name),
      }),
    ),
  );
}

/** Returns the times at which the limit of either node, or a window, held up messages between the two. */
export function saturationsBetween(world: World, node: string, peer: string): SaturatedSpan[] {
  return [
    ...saturationsOf(world, node, peer),
    ...saturationsOf(world, peer, node),
    ...windowSaturationsOf(world, node, peer),
    ...windowSaturationsOf(world, peer, node),
  ];
}

/** Returns a saturation of the busiest port, if these cover more than the given share of the span. */
export function mainSaturation(
  saturations: readonly SaturatedSpan[],
  span: Span,
  share: number,
): SaturatedSpan | null {
  const [busiest] = [...groupBy(saturations, ({ port }) => port).values()].sort(
    (a, b) => coveredShare(b, span) - coveredShare(a, span),
  );
  return coveredShare(saturations, span) > share ? (busiest?.[0] ?? null) : null;
}
