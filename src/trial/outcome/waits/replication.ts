/** Follows a write that a leader holds or rejects to the followers that it needs. */

import { isInternal, TRANSACTIONS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { Micros } from "../../../sim/index.ts";
import { plural } from "../../../util/numbers.ts";
import { NOTICED_WITHIN, type PastState } from "../outages/past-state.ts";
import {
  allRoots,
  faultsOf,
  inForce,
  isWeak,
  joinRoots,
  keptGoing,
  type RootCause,
  rankOf,
} from "../outages/root-causes.ts";
import { firstExplained, rootOnly, through, type WaitChain, wait } from "../outages/wait-for.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import {
  controlFault,
  isWaitedOut,
  lostControllers,
  outOfTouch,
  slowRemoval,
  unlessStuck,
} from "./control-plane.ts";
import { LEADING } from "./disks.ts";
import { handover } from "./leadership.ts";

/** A follower that fetches within this time has got over any fault that has ended. */
const BACKS_OFF_FROM: Micros = 250_000;

/** An outage names its own partition already. */
function ofInternal(partition: string): string {
  return isInternal(topicOfKey(partition)) ? ` of ${partition}` : "";
}

/** Returns why the leader could not commit the records that it had, or null if none were seen to wait. */
export function uncommitted(state: PastState, partition: string): WaitChain | null {
  const { watch, facts } = state.recorded;
  const stall = watch.stalls
    .of(partition)
    .find(({ from, to }) => from <= state.at && state.at < to);
  const current = state.statesOf(partition).at(-1);
  if (stall === undefined || current?.leader !== stall.leader) return null;
  if (stall.awaitsMinBytes) return heldFetches(stall.behind.map(brokerName));
  const leader = brokerName(current.leader);
  const inSync = current.isr.filter((id) => id !== current.leader);
  const outside = stall.behind.filter((id) => !inSync.includes(id));
  const lagging = inSync.filter((id) => stall.behind.includes(id));
  const copy = state.during(stall.since);
  const since = lagging.length > 0 ? copy : state.withoutOldReads(stall.since);
  const isr = `the ISR${ofInternal(partition)}`;
  const awaited = (ids: readonly number[]): WaitChain | null => {
    const { nodes, root } = hinderedFollowers(since, partition, ids);
    if (root === null || (root.isOver && stall.to - stall.since < BACKS_OFF_FROM)) return null;
    const chain = { root, waits: [wait("isr", nodes, `waited for ${nodes.join(", ")} in ${isr}`)] };
    if (isWaitedOut(state, root)) return chain;
    const hasRestarted = root.kind === "down" && root.isOver === true;
    const stuck = `could not ${hasRestarted ? "register again or " : ""}be removed`;
    const obstacle = inForce(since.quorumFault()) ?? lostControllers(state);
    const disk = joinRoots(nodes.map((node) => slowRemoval(state, node)));
    if (obstacle !== null || disk === null) return unlessStuck(chain, obstacle, stuck);
    const step = wait("control-plane", disk.nodes, "the controller was slow to remove");
    return { waits: [...chain.waits, step], root: { ...disk, faults: faultsOf([disk, root]) } };
  };
  function* obstacles(): Generator<WaitChain | null> {
    if (facts.features.hwGatedByMinIsr) yield tooFewInSync(state, partition);
    const ofFollowers = awaited(lagging);
    if (rankOf(ofFollowers?.root ?? null) === 0) yield ofFollowers;
    yield rootOnly(state.diskFault(leader, LEADING, partition));
    yield ofFollowers;
    // A follower that has the record still holds it up until its next fetch arrives.
    if (lagging.length === 0) yield awaited(inSync);
    yield rootOnly(since.nodeFault(leader));
    yield rootOnly(state.recentDiskFault(leader, LEADING, partition));
    if (watch.awaitsIsr(partition, leader, state.at)) {
      const step = wait(
        "control-plane",
        [leader],
        `waited for the controller to confirm a change of ${isr}`,
      );
      yield { waits: [step], root: controlFault(since, leader) };
    }
    // The high watermark also waits for a replica outside the ISR that was recently caught up.
    const copying = hinderedFollowers(copy, partition, lagging.length > 0 ? [] : outside);
    const { nodes } = copying;
    const root = copying.root ?? (nodes.length > 0 ? copy.nodeFault(leader) : null);
    const description = `waited for ${nodes.join(", ")} to catch up outside ${isr} (replica.lag.time.max.ms)`;
    if (root !== null) yield { root, waits: [wait("catch-up", nodes, description)] };
    if (stall?.isFirstOfTerm) {
      const step = wait(
        "isr",
        lagging.map(brokerName),
        "waited for its followers to start fetching",
      );
      yield through([step], handover(state, partition));
    }
  }
  return firstExplained(obstacles());
}

function heldFetches(nodes: readonly string[]): WaitChain {
  const description = "replica.fetch.min.bytes was not reached";
  return {
    waits: [
      wait("isr", nodes, `held the fetches of ${nodes.join(", ")} (replica.fetch.wait.max.ms)`),
    ],
    root: { kind: "setting", nodes: [], description, isMild: true },
  };
}

/** Returns the followers whose fetches were hindered the most, and by what. */
function hinderedFollowers(
  state: PastState,
  partition: string,
  ids: readonly number[],
): { readonly nodes: string[]; readonly root: RootCause | null } {
  const roots = ids.map((id) => fetchFault(state, partition, id));
  const root = joinRoots(roots);
  const alike = ids.filter(
    (_, i) => roots[i]?.kind === root?.kind && isWeak(roots[i]) === isWeak(root),
  );
  return { nodes: alike.map(brokerName), root };
}

function fetchFault(state: PastState, partition: string, id: number): RootCause | null {
  const follower = brokerName(id);
  const leader = state.leaderOf(partition) ?? follower;
  const direct = (span: PastState): WaitChain =>
    rootOnly(
      joinRoots([
        span.nodeFault(follower),
        span.connectionFault(follower, leader),
        span.diskFault(follower, ["follow", "roll"], partition),
      ]),
    );
  const throttled = state.recorded.watch.backoffs
    .throttlesOf(follower, partition)
    .some(({ from, to }) => from <= state.at && state.at < to);
  if (throttled)
    return {
      kind: "setting",
      nodes: [],
      description: `the follower throttle of ${follower} was used up`,
    };
  const untoldSince = state.recorded.watch.unawareSince(partition, id, state.at);
  const untold = untoldSince === null ? null : outOfTouch(state, follower, untoldSince);
  const chain = firstExplained([
    rootOnly(keptGoing(direct(state).root, untold?.root)),
    untold,
    // A fetcher backs off after a failure.
    direct(state.during(state.span.from - NOTICED_WITHIN)),
    rootOnly(state.recentDiskFault(follower, ["follow", "roll"], partition)),
  ]);
  return chain?.root ?? null;
}

/** Returns null unless the ISR is too small. `isRejected` says that the leader has just reported that it is. */
export function tooFewInSync(
  state: PastState,
  partition: string,
  isRejected = false,
): WaitChain | null {
  const current = state.statesOf(partition).at(-1);
  if (current === undefined || current.leader < 0) return null;
  const { isr, replicas } = current;
  // The leader's response proves that it requires more, whatever the scenario configured.
  const proven = isRejected ? state.recorded.watch.rejectedIsr(partition, state.at) + 1 : 0;
  const minIsr = Math.max(state.minIsrOf(partition), Math.min(proven, replicas.length));
  if (isr.length >= minIsr) return null;
  const missing = replicas.filter((id) => !isr.includes(id));
  const key =
    topicOfKey(partition) === TRANSACTIONS_TOPIC ? " by transaction.state.log.min.isr" : "";
  const description = `had ${plural(isr.length, "replica")}${ofInternal(partition)} in sync, ${minIsr} required${key}`;
  const waits = [wait("min-isr", missing.map(brokerName), description)];
  if (minIsr > replicas.length) {
    const setting = `min.insync.replicas ${minIsr} exceeds the ${plural(replicas.length, "replica")}`;
    return { waits, root: { kind: "setting", nodes: [], description: setting } };
  }
  const causes = missing.map((id) => outsideIsr(state, partition, id));
  return {
    ...firstExplained(causes),
    waits,
    root: allRoots(causes.map((cause) => cause?.root ?? null)),
  };
}

/** Returns what keeps a replica from rejoining the ISR, or else what made it leave. */
function outsideIsr(state: PastState, partition: string, id: number): WaitChain | null {
  const { watch, facts } = state.recorded;
  const states = state.statesOf(partition);
  const leftAt: Micros = states[states.findLastIndex(({ isr }) => isr.includes(id)) + 1]?.at ?? 0;
  const follower = brokerName(id);
  const leader = state.leaderOf(partition) ?? follower;
  const recent = state.during(state.at - NOTICED_WITHIN);
  const sinceLeaving = state.during(Math.max(leftAt, state.at - facts.patience.commit));
  function* obstacles(): Generator<WaitChain> {
    yield rootOnly(inForce(fetchFault(recent, partition, id)));
    yield rootOnly(state.diskFault(leader, LEADING, partition));
    if (!watch.isRegistered(id, state.at)) yield outOfTouch(state, follower, leftAt);
    if (watch.awaitsIsr(partition, leader, state.at))
      yield rootOnly(inForce(controlFault(recent, leader)));
    yield rootOnly(fetchFault(sinceLeaving, partition, id));
    yield rootOnly(sinceLeaving.nodeFault(leader));
    yield rootOnly(state.recentDiskFault(leader, LEADING, partition));
    yield outOfTouch(state, follower, sinceLeaving.span.from);
    // A follower that has caught up rejoins the ISR only through the controller.
    yield outOfTouch(state, leader, sinceLeaving.span.from);
  }
  return firstExplained(obstacles());
}
