/** Finds what holds up a write to a partition right now, with the wait-for chains that explain outages. */
import type { PartitionView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { PastState } from "../../trial/outcome/outages/past-state.ts";
import { inForce, joinRoots } from "../../trial/outcome/outages/root-causes.ts";
import { cutsAmong } from "../../trial/outcome/traffic/fault-effects.ts";
import { missingLeader } from "../../trial/outcome/waits/leadership.ts";
import { tooFewInSync, uncommitted } from "../../trial/outcome/waits/replication.ts";

export interface WriteObstacle {
  readonly kind:
    | "new-partition"
    | "no-leader"
    | "leader-stopped"
    | "leader-unready"
    | "leader-cut"
    | "min-isr"
    | "isr-stopped"
    | "isr-cut"
    | "isr-late";
  /** The brokers that the write waits for. For `min-isr`, those that are in sync. */
  readonly brokers: readonly number[];
  /** Set if the brokers are paused, and not down. */
  readonly isPaused?: boolean;
}

export function brokerIds(nodes: readonly string[]): number[] {
  return nodes.map((name) => Number(name.slice(1))).sort((a, b) => a - b);
}

/** Returns null if a write with these `acks` would succeed. `sender` is null if any node may send it. */
export function writeObstacle(
  state: PastState,
  partition: PartitionView,
  sender: string | null,
  acks: number,
): WriteObstacle | null {
  if (partition.state === null) return { kind: "new-partition", brokers: [] };
  const leader = state.leaderOf(partition.name);
  const missing = missingLeader(state, partition.name);
  if (leader === null)
    return { kind: "no-leader", brokers: brokerIds(missing?.waits[0]?.nodes ?? []) };
  const brokers = brokerIds([leader]);
  if (state.isStopped(leader)) return stopped("leader-stopped", state, [leader]);
  if (missing !== null) return { kind: "leader-unready", brokers };
  if (sender !== null && isCut(state, sender, leader)) return { kind: "leader-cut", brokers };
  return acks === -1 ? replicationObstacle(state, partition, leader) : null;
}

function replicationObstacle(
  state: PastState,
  { name, state: committed, replicas }: PartitionView,
  leader: string,
): WriteObstacle | null {
  const isr = (committed?.isr ?? []).map(brokerName);
  if (tooFewInSync(state, name) !== null) return { kind: "min-isr", brokers: brokerIds(isr) };
  const followers = isr.filter((node) => node !== leader);
  const down = followers.filter((node) => state.isStopped(node));
  if (down.length > 0) return stopped("isr-stopped", state, down);
  const cut = followers.filter((node) => isCut(state, node, leader));
  if (cut.length > 0) return { kind: "isr-cut", brokers: brokerIds(cut) };
  const idle = brokerIds(followers).filter(
    (id) => replicas[id]?.role !== "follower" || replicas[id].leader !== committed?.leader,
  );
  const awaited = uncommitted(state, name)?.waits.find(({ on }) => on === "isr")?.nodes ?? [];
  const late = idle.length > 0 ? idle : brokerIds(awaited);
  return late.length === 0 ? null : { kind: "isr-late", brokers: late };
}

function stopped(kind: WriteObstacle["kind"], state: PastState, nodes: string[]): WriteObstacle {
  const root = joinRoots(nodes.map((node) => state.nodeFault(node)));
  const isStop = root?.kind === "down" || root?.kind === "paused";
  return {
    kind,
    brokers: brokerIds(isStop ? root.nodes : nodes),
    isPaused: root?.kind === "paused",
  };
}

function isCut({ recorded: { faults, watch } }: PastState, node: string, peer: string): boolean {
  const active = faults.filter(({ end }) => end === null);
  return cutsAmong(active, node, peer, watch.traffic).length > 0;
}

export function hasLostQuorum(state: PastState): boolean {
  return inForce(state.quorumFault())?.kind === "quorum";
}
