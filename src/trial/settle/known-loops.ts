/** Finds the loops between two nodes that Kafka has too. */

import type { CheckName } from "../../checks/catalogue.ts";
import { lostMajority } from "../../checks/causes/quorum/voters-without-disks.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { brokerName, controllerName } from "../../observe/state/roles.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";
import type { LivelockGuard } from "../livelock.ts";
import type { Route } from "../repetitions.ts";

/** A consumer that spins fetches more often than this. */
const FETCH_ROUND_TRIP = 10 * MILLISECOND;

const FUTILE_VOTES = "a rejected Vote request is repeated without a backoff (the bug vote-loop)";

/** Returns a function that says why a loop is Kafka's own, or returns null. */
export function watchKnownLoops(
  cluster: Pick<Cluster, "world" | "waivers">,
  view: ClusterView,
): (route: Route) => string | null {
  const { world } = cluster;
  const lastEmptyFetch = new Map<number, Micros>();
  world.observers.onStep("FetchedBeyondLimit", (_, node, at) => void lastEmptyFetch.set(node, at));
  return (route) => {
    const since = world.now - (lastEmptyFetch.get(route.to.id) ?? Number.NEGATIVE_INFINITY);
    if (route.from.group === "client" && since < FETCH_ROUND_TRIP)
      return "because a fetch from beyond the high watermark or the last stable offset does not wait";
    const bug = bugBehindLoop(cluster, view, route);
    return bug === null ? null : `after the bug ${bug}`;
  };
}

/** Returns the bug whose waiver covers a stall of the cluster, or of a partition that both nodes have. */
function bugBehindLoop(
  { world, waivers }: Pick<Cluster, "world" | "waivers">,
  view: ClusterView,
  { from, to }: Route,
): string | null {
  const shared = [...view.topics.values()].flat().filter(({ assignment }) => {
    const brokers = assignment?.replicas.map(brokerName) ?? [];
    return brokers.includes(from.name) && brokers.includes(to.name);
  });
  const check: CheckName = "Convergence";
  const stall = { check, at: world.now, description: "", observed: "" } as const;
  for (const place of [{}, ...shared.map(({ topic, partition }) => ({ topic, partition }))]) {
    const bug = waivers?.outside({ ...stall, ...place })?.bug;
    if (bug !== undefined) return bug.name;
  }
  return null;
}

/**
 * A candidate repeats its Vote request without a backoff if the voter has a new disk. Once no election can
 * succeed, that loop never ends, so it is slowed down when it starts.
 */
export function slowDownFutileVotes(
  { world }: Pick<Cluster, "world">,
  { quorum }: ClusterView,
  guard: LivelockGuard,
): void {
  world.observers.on("QuorumRoleChanged", () => {
    // A leader asks for no votes, and can still remove the voters that are gone.
    if ([...quorum.voters.values()].some(({ role, hasRole }) => role === "leader" && hasRole))
      return;
    const { candidates = [], gone = [] } = lostMajority(quorum) ?? {};
    for (const voter of candidates) {
      for (const id of gone) {
        const [from, to] = [voter, id].map((one) => world.nodeNamed(controllerName(one)));
        if (from !== undefined && to !== undefined) guard.slowDown({ from, to }, FUTILE_VOTES);
      }
    }
  });
}
