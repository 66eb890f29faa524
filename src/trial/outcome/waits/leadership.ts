/** Follows a request that found no leader, or went to a broker that did not lead the partition. */

import { isInternal } from "../../../model/protocol/internal-topics.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { Micros } from "../../../sim/index.ts";
import type { RecordedState } from "../health/cluster-watch.ts";
import { NOTICED_WITHIN, type PastState } from "../outages/past-state.ts";
import { allRoots, faultsOf, inForce, latestRoot } from "../outages/root-causes.ts";
import {
  firstExplained,
  rootOnly,
  through,
  type Wait,
  type WaitChain,
  wait,
} from "../outages/wait-for.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import { outOfTouch, unreplaced } from "./control-plane.ts";
import { diskWaitOf, LEADING } from "./disks.ts";

function roleIn(partition: string): string {
  return isInternal(topicOfKey(partition)) ? "coordinator" : "leader";
}

/** Names a broker by what it is to the partition. */
export function waitForBroker(state: PastState, partition: string | null, broker: string): Wait {
  if (partition !== null && state.leaderOf(partition) === broker)
    return wait("leader", [broker], `waited for the ${roleIn(partition)} ${broker}`);
  if (partition === null || deposedAt(state, partition, broker) === null)
    return wait("broker", [broker], `waited for a response from ${broker}`);
  return wait(
    "former-leader",
    [broker],
    `still waited for the former ${roleIn(partition)} ${broker}`,
  );
}

/** Returns when a broker stopped being the leader, or null if it still is or never was. */
export function deposedAt(state: PastState, partition: string, broker: string): Micros | null {
  const states = state.statesOf(partition);
  const last = states.findLastIndex(({ leader }) => brokerName(leader) === broker);
  return last < 0 ? null : (states[last + 1]?.at ?? null);
}

/** Returns null if the partition has a running leader that knows of its election, and has taken over. */
export function missingLeader(state: PastState, partition: string): WaitChain | null {
  const states = state.statesOf(partition);
  const current = states.at(-1);
  if (current === undefined) return null;
  const since =
    states[states.findLastIndex(({ leader }) => leader !== current.leader) + 1]?.at ?? 0;
  if (current.leader < 0) {
    const electable = [...current.isr, ...current.eligible];
    const candidates = (electable.length > 0 ? electable : current.replicas).map(brokerName);
    return election(state, partition, candidates, since);
  }
  const leader = brokerName(current.leader);
  const step = waitForBroker(state, partition, leader);
  if (state.isStopped(leader)) {
    const chain = { waits: [step], root: state.nodeFault(leader) };
    return unreplaced(state, leader, chain);
  }
  const { watch } = state.recorded;
  if (watch.knowsItLeads(partition, current, state.at)) return takeover(state, partition, step);
  const startedAt = watch.startedAt(current.leader, state.at);
  const from = Math.max(since, startedAt);
  const why = isStale(current, states, startedAt)
    ? "was elected with a stale partition epoch"
    : "had not been told to lead";
  return through(
    [step, wait("control-plane", [leader], why)],
    firstExplained([outOfTouch(state, leader, from), handover(state, partition)]),
  );
}

/** Returns null unless the leader is waiting for its disk. A takeover also needs its election's cause. */
function takeover(state: PastState, partition: string, step: Wait): WaitChain | null {
  const [leader = ""] = step.nodes;
  const roll = state.diskFault(leader, ["roll"], partition);
  if (roll !== null)
    return { waits: [step, wait("broker", [leader], "was rolling a segment")], root: roll };
  const disk = state.diskFault(leader, ["takeover"], partition);
  const from = diskWaitOf(state.recorded, leader, ["takeover"], partition, state.at)?.from;
  if (disk === null || from === undefined) return null;
  const cause = lastChange(state.during(from - NOTICED_WITHIN, from), partition)?.root;
  return {
    waits: [step, wait("broker", [leader], "was syncing its leader epochs")],
    root: { ...disk, faults: faultsOf([disk, cause]) },
  };
}

/** True if an earlier leader epoch had a higher partition epoch while the leader's process was running. */
function isStale(
  current: RecordedState,
  states: readonly RecordedState[],
  startedAt: Micros,
): boolean {
  const deletion = states.findLastIndex(({ leaderEpoch }) => leaderEpoch < 0);
  return states
    .slice(deletion + 1)
    .some(
      ({ at, leaderEpoch, partitionEpoch }) =>
        at >= startedAt &&
        leaderEpoch < current.leaderEpoch &&
        partitionEpoch > current.partitionEpoch,
    );
}

/** Returns null unless the control plane has lost the partition, and no broker goes on leading it. */
export function forgottenPartition(state: PastState, partition: string): WaitChain | null {
  const states = state.statesOf(partition);
  const known = states.findLast(({ replicas }) => replicas.length > 0);
  if (known === undefined || known === states.at(-1)) return null;
  const root = state.lostCommits(known.at);
  const leader = brokerName(known.leader);
  const isLed =
    !state.isStopped(leader) && state.recorded.watch.actsAsLeader(partition, leader, state.at);
  if (root === null || isLed) return null;
  const stop = state.stopOf(
    leader,
    state.recorded.watch.stopsOf(leader).find(({ at }) => at > known.at)?.at ?? 0,
  );
  return {
    root: { ...root, faults: faultsOf([root, stop]) },
    waits: [wait("election", [], "waited for a leader that no controller could elect")],
  };
}

function election(
  state: PastState,
  partition: string,
  candidates: readonly string[],
  since: Micros,
): WaitChain {
  const description = `waited for a ${roleIn(partition)}, which had to be ${candidates.join(" or ")}`;
  const step = wait("election", candidates, description);
  const running = candidates.filter((node) => !state.isStopped(node));
  if (running.length === 0)
    return { waits: [step], root: allRoots(candidates.map((node) => state.nodeFault(node))) };
  const chains = candidates.map((node) => outOfTouch(state, node, since));
  const roots = chains.map(({ root }) => root);
  if (chains.length === 1) return through([step], chains[0] ?? null);
  return {
    ...firstExplained(chains),
    waits: [step],
    root: inForce(allRoots(roots)) ?? latestRoot(roots),
  };
}

/** Explains why a broker lost the leadership, and has perhaps not heard of that. */
export function deposition(state: PastState, partition: string, broker: string): WaitChain | null {
  const at = deposedAt(state, partition, broker);
  if (at === null) return null;
  const { watch } = state.recorded;
  if (watch.isShutDownByRollout(broker, at))
    return rootOnly({
      kind: "down",
      nodes: [broker],
      description: `the rollout shut down ${broker}`,
    });
  const isMoved = state
    .statesOf(partition)
    .at(-1)
    ?.replicas.every((id) => brokerName(id) !== broker);
  const moves = isMoved ? watch.operator.reassigning(partition) : [];
  const operation =
    watch.operator.electing(partition, at) ?? moves.findLast((move) => move.at <= at);
  return firstExplained([
    outOfTouch(state, broker, at),
    operation ? { ...rootOnly(null), operation } : null,
  ]);
}

/** Returns the cause of a recent change of leader, after which clients and followers may still back off. */
export function handover(state: PastState, partition: string): WaitChain | null {
  const leader = state.leaderOf(partition);
  const disk = leader === null ? null : state.recentDiskFault(leader, LEADING, partition);
  return disk === null ? lastChange(state, partition) : rootOnly(disk);
}

function lastChange(state: PastState, partition: string): WaitChain | null {
  const states = state.statesOf(partition);
  const current = states.at(-1)?.leader;
  const before = states.findLastIndex(({ leader }) => leader !== current);
  const former = states.findLast(({ leader }, i) => i <= before && leader >= 0);
  const electedAt = states[before + 1]?.at ?? 0;
  if (former === undefined || state.at - electedAt > NOTICED_WITHIN) return null;
  const then = former.leader === current ? state.during(electedAt - 1, electedAt - 1) : state;
  const cause = deposition(then, partition, brokerName(former.leader));
  return cause && { ...cause, waits: [] };
}

/** Explains why a broker named no leader for a partition, or denied that it leads. */
export function leaderNotFound(
  state: PastState,
  partition: string,
  broker: string,
): WaitChain | null {
  const missing = missingLeader(state, partition);
  if (missing !== null) return missing;
  const changedAt = state.statesOf(partition).at(-1)?.at ?? state.at;
  const since = Math.max(changedAt, state.at - state.recorded.facts.patience.election);
  const step = wait("broker", [broker], `got no working ${roleIn(partition)} from ${broker}`);
  const stale = state.isStopped(broker) ? null : outOfTouch(state, broker, since);
  const cause = firstExplained([stale, handover(state, partition)]);
  return through([step], cause);
}
