/** Follows a broker's wait to the controller, and from there to ZooKeeper or the KRaft quorum. */
import { effectsOf } from "../../../faults/plan.ts";
import { slowsSyncs } from "../../../observe/declared-effects.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { Micros } from "../../../sim/index.ts";
import type { PastState } from "../outages/past-state.ts";
import {
  allRoots,
  faultsOf,
  inForce,
  isWeak,
  joinRoots,
  keptGoing,
  latestRoot,
  type RootCause,
  rankOf,
} from "../outages/root-causes.ts";
import { firstExplained, rootOnly, type WaitChain, wait } from "../outages/wait-for.ts";
import { LATE_FROM } from "../traffic/connection-log.ts";

/** A healthy controller replaces a leader well within this time after its session has ended. */
const REPLACED_WITHIN: Micros = 500_000;

/** Returns what held up the messages between a broker and the control plane, or the decisions behind them. */
export function controlFault(state: PastState, broker: string): RootCause | null {
  const quorum = state.quorumFault();
  if (inForce(quorum) !== null) return quorum;
  const { watch } = state.recorded;
  const controllers = watch.controllersWithin(state.span).filter((node) => node !== broker);
  return latestRoot([
    quorum,
    sessionFault(state, broker),
    ...controllers.flatMap((node) => [
      state.linkFault(broker, node),
      state.nodeFault(node),
      state.isKRaft ? state.clockFault(node) : sessionFault(state, node),
    ]),
    ...watch.quorumLeadersWithin(state.span).map((leader) => commitFault(state, leader)),
  ]);
}

/** Returns what held up a broker's heartbeats, on the connections that it used for them. */
function sessionFault(state: PastState, broker: string): RootCause | null {
  const servers = state.recorded.watch.traffic.zooKeepersOf(broker, state.span);
  return latestRoot([
    linkToQuorum(state, broker),
    state.clockFault(broker),
    ...servers.flatMap((server) => [
      state.nodeFault(server),
      cutOff(server, linkToQuorum(state, server)),
    ]),
  ]);
}

/** Explains why one of ZooKeeper's own clients gets no replies. */
export function unserved(state: PastState, client: string, since: Micros): WaitChain {
  const { watch } = state.recorded;
  const quorum = state.quorumFault();
  const root =
    inForce(quorum) ??
    latestRoot([
      quorum,
      sessionFault(state, client),
      state.lostCommits(since),
      ...watch.quorumLeadersWithin(state.span).map((leader) => commitFault(state, leader)),
    ]);
  const step = watch.lacksZooKeeperLeader(state.at)
    ? wait("election", [], "waited for ZooKeeper to elect a leader")
    : wait("control-plane", [], "got no reply");
  return { root, waits: [step] };
}

/** Says what a cut between a server and the other voters means. */
function cutOff(server: string, root: RootCause | null): RootCause | null {
  if (root?.kind !== "network" || rankOf(root) > 0) return root;
  return { ...root, description: `${root.description}, which kept ${server} from its quorum` };
}

function linkToQuorum(state: PastState, node: string): RootCause | null {
  return joinRoots(state.voters.map((voter) => state.connectionFault(node, voter)));
}

/** A commit waits for the quorum's leader, and for the fastest majority. */
function commitFault(state: PastState, leader: string): RootCause | null {
  const followers = state.voters
    .filter((voter) => voter !== leader)
    .map((voter) => joinRoots([state.nodeFault(voter), state.linkFault(voter, leader)]))
    .sort((a, b) => rankOf(b) - rankOf(a));
  const slowestNeeded = followers[Math.floor(state.voters.length / 2) - 1] ?? null;
  return joinRoots([state.nodeFault(leader), cutOff(leader, slowestNeeded)]);
}

/** Returns the disk that the quorum is waiting for, once it has decided to end a stopped broker's session. */
export function slowRemoval(state: PastState, broker: string): RootCause | null {
  const { watch } = state.recorded;
  const stoppedAt = watch.stopsOf(broker).findLast(({ at }) => at <= state.at)?.at ?? Infinity;
  const isDecided = watch.expiries.of(broker).some((at) => stoppedAt <= at && at <= state.at);
  if (!isDecided || !state.isStopped(broker)) return null;
  const now = state.during(state.at - LATE_FROM);
  const root = joinRoots(
    watch.quorumLeadersWithin(now.span).map((leader) => commitFault(now, leader)),
  );
  const isOfDisk = root?.faults?.some((fault) => slowsSyncs(effectsOf(fault))) === true;
  return isOfDisk && !isWeak(root) ? root : null;
}

/** Explains why a broker has been without its session, or without the controller's decisions, since a time. */
export function outOfTouch(state: PastState, broker: string, since: Micros): WaitChain {
  const { watch, facts } = state.recorded;
  if (state.isStopped(broker)) return rootOnly(state.nodeFault(broker));
  const lostAt = watch.sessionLostAt(broker, { from: since, to: state.at });
  const forgotten = lostAt === null ? null : state.during(lostAt, lostAt).lostCommits(lostAt);
  if (forgotten !== null)
    return {
      root: forgotten,
      waits: [wait("control-plane", [broker], "was no longer registered")],
    };
  // A session ends only after its heartbeats have been missing for a while.
  const before = state.during(lostAt === null ? since : lostAt - facts.patience.election / 2);
  const quorum = before.quorumFault();
  if (quorum !== null && inForce(quorum) !== null) {
    // A lost quorum costs a broker nothing until it has to register again.
    const stop = before.nodeFault(broker);
    return rootOnly({ ...quorum, faults: faultsOf([quorum, stop?.kind === "down" ? stop : null]) });
  }
  const own = latestRoot([
    quorum,
    before.nodeFault(broker),
    state.diskFault(broker, ["election"], null),
    linkToQuorum(before, broker),
    before.clockFault(broker),
  ]);
  const chain = firstExplained([
    rootOnly(keptGoing(own, controlFault(state, broker))),
    unregistration(state, broker, lostAt),
    rootOnly(controlFault(before, broker)),
    rootOnly(lostAt === null ? null : before.fastClock(watch.quorumLeadersWithin(before.span))),
  ]);
  if (lostAt === null || chain?.root == null || chain.root.kind === "down")
    return chain ?? rootOnly(null);
  const description = state.isKRaft ? "had been fenced" : "had lost its ZooKeeper session";
  return { ...chain, waits: [wait("control-plane", [broker], description)] };
}

function unregistration(state: PastState, broker: string, lostAt: Micros | null): WaitChain | null {
  const operation = state.recorded.watch.operator.last(
    lostAt ?? -1,
    (action) => action.kind === "unregister" && `b${action.broker}` === broker,
  );
  if (operation === undefined) return null;
  return {
    root: null,
    operation,
    waits: [wait("control-plane", [broker], "had been unregistered")],
  };
}

/** True if a running broker was hindered so briefly that no controller would have removed it. */
export function isWaitedOut({ recorded }: PastState, root: RootCause | null): boolean {
  const faults = (root?.faults ?? []).flatMap(({ index }) => recorded.faults[index] ?? []);
  if (faults.length === 0 || (root?.kind !== "paused" && root?.kind !== "network")) return false;
  const from = Math.min(...faults.map(({ at }) => at));
  return faults.every(({ end }) => (end ?? Infinity) - from < recorded.facts.patience.grace);
}

/** Extends a chain to `obstacle`, if that keeps the control plane from working around the chain's fault. */
export function unlessStuck(
  chain: WaitChain,
  obstacle: RootCause | null,
  description: string,
): WaitChain {
  if (obstacle === null || rankOf(obstacle) > 0) return chain;
  // The failure of the active controller alone is repaired by an election.
  if (obstacle.kind === "down" || obstacle.kind === "paused") return chain;
  const isSameFault = obstacle.nodes.every((node) => chain.root?.nodes.includes(node));
  if (isSameFault && (obstacle.kind !== "quorum" || obstacle.nodes.length === 1)) return chain;
  const own = isWeak(chain.root) ? null : inForce(chain.root);
  const nodes = chain.waits.at(-1)?.nodes ?? [];
  const isNamed = isSameFault || faultsOf([obstacle, own]).length === obstacle.faults?.length;
  const isNews = !isNamed && (own?.kind === "down" || own?.kind === "paused");
  const state = isNews ? `${nodes.length > 1 ? "were" : "was"} ${own.kind} and ` : "";
  return {
    waits: [...chain.waits, wait("control-plane", obstacle.nodes, `${state}${description}`)],
    root: { ...obstacle, faults: faultsOf([obstacle, own]) },
  };
}

/** Extends the chain of a leader that is cut off from the quorum too, if that cannot replace it. */
export function isolatedLeader(state: PastState, leader: string, chain: WaitChain): WaitChain {
  const isIsolated = linkToQuorum(state, leader)?.description === chain.root?.description;
  if (!isIsolated || isWaitedOut(state, chain.root)) return chain;
  return unlessStuck(chain, state.quorumFault(), "could not be replaced");
}

/** With ZooKeeper, a broker needs a session to be the controller. Returns why none has one, or else null. */
export function lostControllers(state: PastState): RootCause | null {
  const { watch, facts } = state.recorded;
  const ids = facts.brokerIds;
  if (state.isKRaft || ids.some((id) => watch.isRegistered(id, state.at))) return null;
  const brokers = ids.map(brokerName);
  const roots = [
    ...brokers.map((broker) => (state.isStopped(broker) ? null : linkToQuorum(state, broker))),
    ...brokers.map((broker) => (state.isStopped(broker) ? state.nodeFault(broker) : null)),
  ];
  return inForce(allRoots(roots));
}

/** Extends the chain of a leader that has stopped to whatever delays its replacement. */
export function unreplaced(state: PastState, leader: string, chain: WaitChain): WaitChain {
  const { watch } = state.recorded;
  const quorum = isWaitedOut(state, chain.root) ? null : state.quorumFault();
  const endAt = ({ delay: _delay, ...obstacle }: RootCause, description: string): WaitChain => ({
    waits: [
      ...chain.waits,
      wait("control-plane", obstacle.nodes, `was ${chain.root?.kind} and ${description}`),
    ],
    root: { ...obstacle, faults: faultsOf([obstacle, chain.root]) },
  });
  const isStopped = chain.root?.kind === "down" || chain.root?.kind === "paused";
  if (!isStopped || inForce(quorum) !== null)
    return unlessStuck(chain, quorum, "could not be replaced");
  if (quorum !== null && watch.lacksZooKeeperLeader(state.at))
    return endAt(quorum, "could not be replaced before ZooKeeper had a leader");
  const lostAt = watch.sessionLostAt(leader, { from: state.at, to: state.at });
  const slowly = "the controller was slow to replace it";
  if (lostAt === null || state.at - lostAt < REPLACED_WITHIN) {
    const disk = slowRemoval(state, leader);
    return disk === null ? chain : endAt(disk, slowly);
  }
  const candidates = lostControllers(state);
  if (candidates?.faults?.some((fault) => fault.target !== leader)) {
    const step = wait(
      "control-plane",
      candidates.nodes,
      "could not be replaced without a controller",
    );
    return { waits: [...chain.waits, step], root: candidates };
  }
  const since = state.withShortDelays(lostAt);
  const slowdown = joinRoots([
    ...watch.controllersWithin(since.span).map((controller) => linkToQuorum(since, controller)),
    ...watch.quorumLeadersWithin(since.span).map((server) => commitFault(since, server)),
  ]);
  if (slowdown === null || slowdown.nodes.every((node) => node === leader)) return chain;
  return endAt(slowdown, slowly);
}
