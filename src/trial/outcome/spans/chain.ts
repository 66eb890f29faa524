/** Takes the blocking state from the wait-for chain, where the client and its partition show none. */

import type { FoundCause } from "../outages/causes.ts";
import type { RootCause } from "../outages/root-causes.ts";
import type { Stall } from "../outages/stall.ts";
import { formatConsequence } from "../outages/wait-for.ts";
import { machineTroubleOf } from "./conditions.ts";
import { type Blockage, firstOf, type Instant } from "./instant.ts";
import { PartitionAt } from "./partition.ts";

/** Returns null if the chain does not know the cause either. */
export function fromChain(now: Instant, { client, partition }: Stall): Blockage | null {
  const { cause } = now;
  if (cause === undefined || cause.isUnknown) return null;
  // A cause also covers the short phases next to it, which can precede its fault.
  if (cause.root?.faults?.length && cause.root.faults.every(({ at }) => now.isBefore(at)))
    return null;
  const own = new PartitionAt(now, partition, true);
  const ofMachine = firstOf(cause.root?.kind === "machine" ? cause.root.nodes : [], (node) => {
    const trouble = machineTroubleOf(now, node);
    return trouble === null ? null : own.blocked("no-response", `${node} ${trouble}`);
  });
  return (
    own.troubledLeader() ?? ofMachine ?? own.blocked("indirect", describeCause(now, cause, client))
  );
}

/** The chain speaks of the past, so its first words for a fault stay true after that has ended. */
function describeCause(
  now: Instant,
  { root, operation, reason, effect }: FoundCause,
  client: string,
): string {
  if (root) {
    const first = now.period.causes?.find((other) => other.root && isSame(other.root, root))?.root;
    return (first ?? root).description + formatConsequence(root, effect);
  }
  return operation
    ? `${client} waits after the operator's action: ${operation.description}`
    : reason;
}

function isSame(one: RootCause, other: RootCause): boolean {
  const keyOf = ({ kind, nodes, faults = [] }: RootCause): string =>
    `${kind} ${nodes} ${faults.map(({ index }) => index)}`;
  return keyOf(one) === keyOf(other);
}
