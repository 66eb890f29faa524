/**
 * Step rules for ZAB. Each message that promises something about a server's disk is compared with that
 * disk, and each decision of a leader with the messages that it has received.
 */

import type {
  ServerState,
  ZkEpochStored,
  ZkMessageStep,
  ZkVoted,
} from "../../../model/zookeeper/steps.ts";
import { epochOf } from "../../../model/zookeeper/txn.ts";
import type { Micros } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { Names } from "../../finding.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { zxidText } from "../zookeeper/zab.ts";
import { stepRule } from "./step-rule.ts";

export const ZAB_STEPS = {
  guarantees: {
    ZabDurableBeforeAck: stepRule(
      "A ZooKeeper server acknowledges an epoch, a history or a proposal only when it is on its disk.",
      "[ZAB-11], [ZAB-22], [ZAB-31], ZOOKEEPER-3911, ZOOKEEPER-4643, ZOOKEEPER-4646",
    ),
    ZabQuorumAtEachPhase: stepRule(
      "A ZooKeeper leader picks its epoch, establishes it, serves and commits only with the acknowledgments of a quorum.",
      "[ZAB-10], [ZAB-12], [ZAB-23], [ZAB-31]",
    ),
    ZabFollowerKeepsUp: stepRule(
      "A ZooKeeper follower gets its leader's exact history, then every commit in order, and applies exactly those.",
      "[ZAB-21], [ZAB-22], ZOOKEEPER-962, ZOOKEEPER-4785",
    ),
    ZabSilentLeaderLeft: stepRule(
      "A ZooKeeper follower leaves its leader exactly when it has heard nothing for initLimit or syncLimit ticks.",
      "initLimit and syncLimit in ZooKeeper's administration guide",
    ),
    ZabVotesForNewestHistory: stepRule(
      "A ZooKeeper server never votes for a history that is older than its own or than its earlier vote in the round.",
      "[FLE-1], [FLE-3], ZOOKEEPER-582",
    ),
  },
  watch(context) {
    const histories = watchHistories(context);
    watchFollowers(context, histories);
    watchLeaders(context);
    watchVotes(context);
    watchSilence(context);
  },
} satisfies Invariants;

type Rule = (server: number, at: Micros, problem: string | null, detail?: string) => void;

function ruleOf(context: CheckContext, name: Names["invariant"]): Rule {
  const check = context.check(name);
  return (server, at, problem, detail = "") => {
    check.evaluated++;
    if (problem === null) return;
    check.fail(
      at,
      { detail, text: `ZooKeeper server ${server} ${problem}` },
      { brokers: [server] },
    );
  };
}

// --- followers ----------------------------------------------------------------------------------

function watchSilence(context: CheckContext): void {
  const rule = ruleOf(context, "ZabSilentLeaderLeft");
  context.observers.onStep("ZkSilenceChecked", (step, _node, at) => {
    const { server, silentFor, limit, givesUp } = step;
    const action = givesUp ? "left" : "still follows";
    const problem = `${action} a leader that was silent for ${silentFor} microseconds, with a limit of ${limit} microseconds`;
    rule(server, at, givesUp === silentFor >= limit ? null : problem);
  });
}

/** The leader's state when it sent each NEWLEADER message. */
type Histories = ReadonlyMap<object, ServerState>;

function watchHistories(context: CheckContext): Histories {
  const keepsUp = ruleOf(context, "ZabFollowerKeepsUp");
  const histories = new Map<object, ServerState>();
  /** By leader and follower: the last transaction that the follower knows to be committed. */
  const committed = new Map<number, Map<number, number>>();
  context.observers.onStep("ZkLeaderSent", ({ state, follower, message }, _node, at) => {
    const followers = getOrCreate(committed, state.server, () => new Map<number, number>());
    if (message.type === "newLeader") {
      histories.set(message, state);
      followers.set(follower, state.appliedZxid);
      return;
    }
    const last = followers.get(follower);
    if (message.type === "commit") followers.set(follower, message.zxid);
    // A commit is sent just before the leader applies it, so both kinds follow the last applied one.
    const problem =
      last === state.appliedZxid
        ? null
        : `did not send the commit of ${zxidText(state.appliedZxid)} to server ${follower}`;
    keepsUp(state.server, at, problem);
  });
  return histories;
}

/** What a follower has received on its current connection. */
interface Session {
  readonly epoch: number;
  readonly acceptedBefore: number;
  history: ServerState | null;
  lastCommit: number;
  isUpToDate: boolean;
}

function watchFollowers(context: CheckContext, histories: Histories): void {
  const { observers, zooKeeper } = context;
  const durable = ruleOf(context, "ZabDurableBeforeAck");
  const keepsUp = ruleOf(context, "ZabFollowerKeepsUp");
  const sessions = new Map<number, Session>();
  observers.on("ZkStateChanged", (o) => void sessions.delete(o.server));
  observers.onStep("ZkFollowerReceived", ({ state, message }, _node, at) => {
    if (message.type === "leaderInfo") {
      const start = { history: null, lastCommit: 0, isUpToDate: false };
      sessions.set(state.server, {
        epoch: message.epoch,
        acceptedBefore: state.acceptedEpoch,
        ...start,
      });
    }
    const session = sessions.get(state.server);
    if (session === undefined) return;
    if (session.isUpToDate) keepsUp(state.server, at, appliedProblem(state, session));
    if (message.type === "newLeader") session.history = histories.get(message) ?? null;
    else if (message.type === "upToDate") session.isUpToDate = true;
    else if (message.type === "commit")
      session.lastCommit = Math.max(session.lastCommit, message.zxid);
  });
  observers.onStep("ZkFollowerSent", (step, _node, at) => {
    const { state, message } = step;
    const session = sessions.get(state.server);
    if (session === undefined || !message.type.startsWith("ack")) return;
    durable(state.server, at, ackProblem(step, session));
    if (message.type !== "ackNewLeader" || session.history === null) return;
    const { loggedZxid, loggedHash } = session.history;
    const isExtended =
      state.loggedZxid === loggedZxid || epochOf(state.loggedZxid) === session.epoch;
    const isSame = isExtended && zooKeeper.server(state.server).holds(loggedZxid, loggedHash);
    const problem = `finished synchronizing with a log up to ${zxidText(state.loggedZxid)} that differs from its leader's history up to ${zxidText(loggedZxid)}`;
    keepsUp(state.server, at, isSame ? null : problem, "history");
  });
  observers.onStep("ZkEpochStored", (step, _node, at) => {
    const history = sessions.get(step.state.server)?.history ?? step.state;
    durable(step.state.server, at, epochProblem(step, history.loggedZxid));
  });
}

function appliedProblem(
  { appliedZxid }: ServerState,
  { history, lastCommit }: Session,
): string | null {
  if (history === null) return null;
  const committed = Math.max(history.appliedZxid, lastCommit);
  // A follower that rejoins the same leader has replayed the proposals in its log, committed or not.
  if (appliedZxid >= committed && appliedZxid <= Math.max(committed, history.loggedZxid))
    return null;
  return `has applied up to ${zxidText(appliedZxid)}, but its leader has committed up to ${zxidText(committed)}`;
}

function ackProblem({ state, message }: ZkMessageStep, session: Session): string | null {
  const onDisk = () => `with only ${zxidText(state.durableZxid)} on disk`;
  if (message.type === "ack") {
    return message.zxid > state.durableZxid
      ? `acknowledged ${zxidText(message.zxid)} ${onDisk()}`
      : null;
  }
  const { epoch, acceptedBefore, history } = session;
  if (message.type !== "ackEpoch") {
    if (state.currentEpoch !== epoch) return `acknowledged NEWLEADER before storing epoch ${epoch}`;
    const needed = history?.loggedZxid ?? 0;
    return needed > state.durableZxid
      ? `acknowledged the history up to ${zxidText(needed)} ${onDisk()}`
      : null;
  }
  if (state.acceptedEpoch !== epoch) {
    return `acknowledged epoch ${epoch} with accepted epoch ${state.acceptedEpoch} on disk`;
  }
  if (message.currentEpoch === -1) return null;
  if (epoch <= acceptedBefore) return `acknowledged epoch ${epoch} for the second time`;
  const isAccurate =
    message.currentEpoch === state.currentEpoch && message.lastZxid >= state.loggedZxid;
  return isAccurate ? null : `misreported its history when it acknowledged epoch ${epoch}`;
}

function epochProblem({ state, file, epoch }: ZkEpochStored, historyEnd: number): string | null {
  if (epoch < state[file]) return `lowered its ${file} from ${state[file]} to ${epoch}`;
  if (file === "acceptedEpoch") return null;
  if (epoch > state.acceptedEpoch) return `stored current epoch ${epoch} before accepting it`;
  if (historyEnd <= state.durableZxid) return null;
  return `stored current epoch ${epoch} before its history up to ${zxidText(historyEnd)} was on disk`;
}

// --- leaders ------------------------------------------------------------------------------------

/** What a leader has received since its election, by follower. */
interface Term {
  readonly acceptedEpochs: Map<number, number>;
  readonly epochAcks: Map<number, { readonly currentEpoch: number; readonly lastZxid: number }>;
  readonly historyAcks: Set<number>;
  readonly acks: Map<number, number>;
}

function trackTerms({ observers }: CheckContext): ReadonlyMap<number, Term> {
  const terms = new Map<number, Term>();
  observers.on("ZkStateChanged", (o) => void terms.delete(o.server));
  observers.onStep("ZkLeaderReceived", ({ state, follower, message }) => {
    const term = getOrCreate(terms, state.server, () => ({
      acceptedEpochs: new Map(),
      epochAcks: new Map(),
      historyAcks: new Set<number>(),
      acks: new Map(),
    }));
    if (message.type === "ack")
      term.acks.set(follower, Math.max(message.zxid, term.acks.get(follower) ?? 0));
    else if (message.type === "followerInfo")
      term.acceptedEpochs.set(message.server, message.acceptedEpoch);
    else if (message.type === "ackNewLeader") term.historyAcks.add(follower);
    else if (message.type === "ackEpoch" && message.currentEpoch >= 0)
      term.epochAcks.set(follower, message);
  });
  return terms;
}

function watchLeaders(context: CheckContext): void {
  const { observers, zooKeeper, facts } = context;
  const rule = ruleOf(context, "ZabQuorumAtEachPhase");
  const terms = trackTerms(context);
  const size = facts.zookeeperServers.length;
  const needsQuorum = (server: number, at: Micros, votes: number, action: string) =>
    rule(server, at, 2 * votes > size ? null : `${action} with only ${votes} of ${size} servers`);
  /** Servers that report steps. Real servers report only ZkLeaderServing. */
  const reporting = new Set<number>();

  observers.onStep("ZkEpochStored", ({ state, file, epoch }, _node, at) => {
    const { server } = state;
    reporting.add(server);
    if (zooKeeper.server(server).state !== "LEADING") return;
    const term = terms.get(server);
    if (file === "acceptedEpoch") {
      const accepted = [state.acceptedEpoch, ...(term?.acceptedEpochs.values() ?? [])];
      needsQuorum(
        server,
        at,
        accepted.filter((one) => one < epoch).length,
        `chose the new epoch ${epoch}`,
      );
      return;
    }
    const ownZxid = Math.max(state.loggedZxid, state.currentEpoch * 2 ** 32);
    const notAhead = [...(term?.epochAcks.values() ?? [])].filter(
      ({ currentEpoch, lastZxid }) =>
        currentEpoch < state.currentEpoch ||
        (currentEpoch === state.currentEpoch && lastZxid <= ownZxid),
    );
    needsQuorum(server, at, 1 + notAhead.length, `established epoch ${epoch}`);
  });
  observers.on("ZkLeaderServing", ({ server, epoch }, _node, at) => {
    if (!reporting.has(server)) return;
    needsQuorum(
      server,
      at,
      1 + (terms.get(server)?.historyAcks.size ?? 0),
      `started to serve epoch ${epoch}`,
    );
  });
  observers.onStep("ZkCommitting", ({ state, zxid }, _node, at) => {
    let votes = state.durableZxid >= zxid ? 1 : 0;
    for (const acked of terms.get(state.server)?.acks.values() ?? []) if (acked >= zxid) votes++;
    needsQuorum(state.server, at, votes, 2 * votes > size ? "" : `committed ${zxidText(zxid)}`);
  });
}

// --- elections ----------------------------------------------------------------------------------

function watchVotes(context: CheckContext): void {
  const rule = ruleOf(context, "ZabVotesForNewestHistory");
  const lastVotes = new Map<number, ZkVoted>();
  context.observers.on("ZkStateChanged", (o) => void lastVotes.delete(o.server));
  context.observers.onStep("ZkVoted", (step, _node, at) => {
    const { state, vote, round } = step;
    const last = lastVotes.get(state.server);
    lastVotes.set(state.server, step);
    const own = { peerEpoch: state.currentEpoch, zxid: state.loggedZxid };
    const newer = [own, ...(last?.round === round ? [last.vote] : [])].find(
      ({ peerEpoch, zxid }) =>
        peerEpoch > vote.peerEpoch || (peerEpoch === vote.peerEpoch && zxid > vote.zxid),
    );
    const isInflated =
      vote.leader === state.server && last === undefined && vote.peerEpoch > own.peerEpoch;
    const known = isInflated ? own : newer;
    const problem =
      known === undefined
        ? null
        : `voted for server ${vote.leader} with epoch ${vote.peerEpoch} and ${zxidText(vote.zxid)}, although it knows epoch ${known.peerEpoch} and ${zxidText(known.zxid)}`;
    rule(state.server, at, problem);
  });
}
