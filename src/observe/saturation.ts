/** The times at which a node's network or disk was at its limit. */
import type { PortDirection, World } from "../sim/index.ts";
import { groupBy } from "../util/group-by.ts";
import { diskName, disksOf } from "./disk-use.ts";
import { coveredShare, type Span } from "./spans.ts";

export interface SaturatedSpan extends Span {
  /** For example `b1's outbound network` or `b1's disk`. */
  readonly port: string;
  readonly node: string;
}

interface SaturatedPort extends SaturatedSpan {
  readonly direction: PortDirection;
}

const DIRECTIONS: readonly PortDirection[] = ["out", "in"];

export function networkName(node: string, direction: PortDirection): string {
  return `${node}'s ${direction}bound network`;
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

/** Returns the times at which the limit of either node held up messages between the two. */
export function saturationsBetween(world: World, node: string, peer: string): SaturatedSpan[] {
  return [...saturationsOf(world, node, peer), ...saturationsOf(world, peer, node)];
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
