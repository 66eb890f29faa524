/** What must be true of one ZooKeeper server's own steps. */
import type { ProcessContext } from "../../sim/index.ts";
import type { ZooKeeperConfig } from "./config.ts";

/** A shorter session than the client expects expires early, and a longer one delays a failover [SES-1]. */
export function assertNegotiated(
  context: ProcessContext,
  { tickTime, minSessionTimeoutTicks: least, maxSessionTimeoutTicks: most }: ZooKeeperConfig,
  requestedMs: number,
  grantedMs: number,
): void {
  const bound = grantedMs > requestedMs ? least : Math.max(least, most);
  context.assert(
    grantedMs === requestedMs || grantedMs === bound * tickTime,
    "a session gets the timeout that it asks for, or the nearest bound",
  );
}

/** An election is about to end. Each of the `ballots` has votes by server [FLE-4], [FLE-5]. */
export function assertMajorityVoted(
  context: ProcessContext,
  servers: number,
  leader: number,
  ballots: readonly ReadonlyMap<number, { readonly leader: number }>[],
): void {
  const counts = ballots.map(
    (votes) => [...votes.values()].filter((one) => one.leader === leader).length,
  );
  context.assert(2 * Math.max(...counts) > servers, "a majority has voted for an elected server");
}
