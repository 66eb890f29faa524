/** Finds the loops between two nodes that known bugs cause. */
import type { CheckName } from "../../checks/catalogue.ts";
import { blockingVoters } from "../../checks/causes/quorum/voters-without-disks.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { brokerName, controllerName } from "../../observe/state/roles.ts";
import type { LivelockGuard } from "../livelock.ts";
import type { Route } from "../repetitions.ts";

const FUTILE_VOTES = "a rejected Vote request is repeated without a backoff (the bug vote-loop)";

/** Returns the bug whose waiver covers a stall of the cluster, or of a partition that both nodes have. */
export function bugBehindLoop(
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
  world.observers.on("QuorumRoleChanged", ({ isObserver }) => {
    // A voter with a new disk returns as an observer.
    if (isObserver !== true) return;
    const gone = blockingVoters(quorum);
    for (const voter of quorum.voterIds.filter((id) => !gone.includes(id))) {
      for (const id of gone) {
        const [from, to] = [voter, id].map((one) => world.nodeNamed(controllerName(one)));
        if (from !== undefined && to !== undefined) guard.slowDown({ from, to }, FUTILE_VOTES);
      }
    }
  });
}
