/** Explains an outage phase by phase, with the wait-for chain that held in each phase. */
import { OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { type Micros, SECOND } from "../../sim/index.ts";
import type { HistoryRecorder } from "../../workloads/history-recorder.ts";
import { topicOfKey } from "../judge/topic-incarnations.ts";
import { NO_ROOT } from "../summary/labels.ts";
import { wrongClock } from "./blame.ts";
import { CAUSED_BY_SETTINGS, type ClientErrors } from "./client-errors.ts";
import type { Claim } from "./group-readers.ts";
import {
  boundsOfGroup,
  coordinatorChain,
  type GroupChain,
  type GroupPlace,
  offsetsWithheld,
  unassignedChain,
} from "./group-waits.ts";
import { boundsOfHandovers, handoverChain } from "./handovers.ts";
import type { Cause, Outage } from "./outcome.ts";
import { delayPassedAt, NOTICED_WITHIN, PastState, type Recorded } from "./past-state.ts";
import { bestChain, isWeak, joinRoots, rankOf } from "./root-causes.ts";
import { OUTAGE_FROM } from "./spans.ts";
import type { Stall } from "./stall.ts";
import { controlFault, formatChain, inForce, type WaitChain, wait, waitChain } from "./wait-for.ts";

export interface Circumstances extends Recorded {
  readonly recorder: HistoryRecorder;
  readonly errors: ClientErrors;
  readonly noWrites: readonly Stall[];
  /** `metadata.max.age.ms` by consumer. An application's is unknown. */
  readonly metadataAges: ReadonlyMap<string, Micros>;
}

interface Explanation extends Required<Omit<Cause, "from" | "to" | "operation">> {
  /** Progress was certainly impossible. */
  readonly isBlocked: boolean;
}

interface Phase {
  readonly from: Micros;
  to: Micros;
  readonly why: Explanation;
}

/** Phases shorter than this duration, or than this share of the outage, are omitted. */
const PHASE_FROM: Micros = 300_000;
const PHASE_SHARE = 0.05;
const STATE_FROM: Micros = 100_000;
/** An error response explains the time until the client's next retry. */
const ASKS_AGAIN: Micros = 1_100_000;
/** A record can reach the log this long after its producer has stopped. */
const IN_FLIGHT: Micros = 100_000;
/** The longest default request timeout among the client libraries. */
const LIBRARY_TIMEOUT: Micros = 60 * SECOND;

/** Returns how long the cluster and the client may need to recover after a fault has ended. */
function recoveryTime({ facts, recorder }: Circumstances): Micros {
  const { commit, election } = facts.patience;
  const hasLibraries =
    facts.hasRealClients || recorder.clients.some(({ application }) => application !== undefined);
  return Math.max(commit, election) + (hasLibraries ? LIBRARY_TIMEOUT : 0);
}

/** An older fault is no longer a cause, unless a request from its time is still unanswered. */
function blamedSince({ client, from }: Stall, at: Micros, circumstances: Circumstances): Micros {
  const sent = circumstances.watch.awaitedSince([client, ...membersOf(client, circumstances)], at);
  return Math.max(Math.min(at, from), Math.min(sent, at - recoveryTime(circumstances)));
}

/**
 * Returns when the obstacle appeared. Reading can be impossible before there is anything to read, so this
 * may be before the outage, but not before the client last made progress.
 */
function blockedSince(stall: Stall, circumstances: Circumstances): Micros {
  const { from, lastGood } = stall;
  if (lastGood >= from) return from;
  let start = from;
  for (const at of boundsOf({ ...stall, from: lastGood, to: from }, circumstances).reverse()) {
    if (!explain(stall, at, at, circumstances).isBlocked) break;
    start = at;
  }
  return start;
}

/** Returns the causes of an outage in order. They cover all of it. */
export function causesOf(stall: Stall, circumstances: Circumstances): Cause[] {
  const { from, to } = stall;
  const reported = phasesOf(stall, { ...circumstances, leastDelay: OUTAGE_FROM });
  const least = Math.max(PHASE_FROM, (to - from) * PHASE_SHARE);
  // A short phase without any obstacle is the client's backoff after the previous one.
  const long = reported.filter(({ from, to, why }) => {
    const isClear = why.root === null && !why.isBlocked && reported.length > 1;
    return to - from >= Math.max(least, isClear ? ASKS_AGAIN : 0);
  });
  const kept = withGapsFilled(
    reported,
    long.length > 0 ? long : longestOf(reported),
    least + ASKS_AGAIN,
  );
  const causes: { -readonly [K in keyof Cause]: Cause[K] }[] = [];
  for (const { from: begin, to: end, why } of [...leadIn(reported, kept[0]), ...kept]) {
    const { error, reason, root, waits } = why;
    const last = causes.at(-1);
    if (last !== undefined && last.error === error && last.reason === reason) last.to = end;
    else {
      if (last !== undefined) last.to = begin;
      causes.push({ from: begin, to: end, error, reason, root, waits });
    }
  }
  const [begin] = causes;
  if (begin !== undefined) begin.from = from;
  const end = causes.at(-1);
  if (end !== undefined) end.to = to;
  return causes.map((cause) => {
    const operation = operationBehind(cause, stall, circumstances.watch);
    return operation === undefined ? cause : { ...cause, operation };
  });
}

/** The topic settings that make a leader respond with these errors. */
const SETTING_OF: { readonly [error: string]: string } = {
  NOT_ENOUGH_REPLICAS: "min.insync.replicas",
  MESSAGE_TOO_LARGE: "max.message.bytes",
};

function operationBehind(
  { from, to, error }: Cause,
  { partition }: Stall,
  watch: Recorded["watch"],
): Cause["operation"] {
  const [topic, at] = [topicOfKey(partition), (from + to) / 2];
  if (watch.isDeleted(partition, at))
    return watch.operator.last(at, (one) => one.kind === "delete-topic" && one.topic === topic);
  const setting = SETTING_OF[error ?? ""] ?? "";
  return watch.operator.last(
    at,
    (one) => one.kind === "configure" && one.topic === topic && setting in one.settings,
  );
}

/** Counts the errors of brokers and of the client's library during an outage. */
export function errorsDuring(
  stall: Stall,
  circumstances: Circumstances,
): Required<Pick<Outage, "rejected" | "reported">> {
  const { of, client, partition } = stall;
  const { watch, errors, recorder } = circumstances;
  const others = of === "writes" ? [partition] : membersOf(client, circumstances);
  // An application's history is derived from the wire, so it does not show what its library returned.
  const isWireOnly = recorder.clients.some(
    (one) => one.name === client && one.application !== undefined,
  );
  const own = errors.counts.within([of === "writes" ? `${client} ${partition}` : client], stall);
  return {
    rejected: watch.rejected.within([client, ...others], stall),
    reported: (isWireOnly ? [] : own).map((error) => {
      const message = watch.libraries.messageOf([client, ...others], error);
      return message === "" ? error : { ...error, message };
    }),
  };
}

/** Adds the longest phase of each gap of `limit` or more, so that no cause is stretched far beyond its end. */
function withGapsFilled(phases: readonly Phase[], kept: readonly Phase[], limit: Micros): Phase[] {
  let start = 0;
  return [...kept, null].flatMap((phase) => {
    const end = phase === null ? phases.length : phases.indexOf(phase);
    const gap = phases.slice(start, end);
    start = end + 1;
    const isLong = (gap.at(-1)?.to ?? 0) - (gap[0]?.from ?? 0) >= limit;
    const added = isLong ? withGapsFilled(gap, longestOf(gap), limit) : [];
    return phase === null ? added : [...added, phase];
  });
}

function longestOf(phases: readonly Phase[]): Phase[] {
  return phases.toSorted((a, b) => b.to - b.from - (a.to - a.from)).slice(0, 1);
}

/**
 * The first cause is dated to the outage's start. If its fault began much later, this returns the
 * omitted phase that explains the start instead.
 */
function leadIn(phases: readonly Phase[], first: Phase | undefined): Phase[] {
  const root = first?.why.root;
  if (first === undefined || root == null) return [];
  const onset = phases.findIndex(({ why }) => why.root?.description === root.description);
  const delay = (phases[onset]?.from ?? 0) - (phases[0]?.from ?? 0);
  return delay < PHASE_FROM ? [] : longestOf(phases.slice(0, onset));
}

function phasesOf(stall: Stall, circumstances: Circumstances): Phase[] {
  const phases: Phase[] = [];
  const bounds = boundsOf(stall, circumstances);
  const since = blockedSince(stall, circumstances);
  bounds.forEach((at, i) => {
    const why = explain(stall, at, since, circumstances);
    const to = bounds[i + 1] ?? stall.to;
    const last = phases.at(-1);
    if (last?.why.error === why.error && last.why.reason === why.reason) last.to = to;
    else phases.push({ from: at, to, why });
  });
  return phases;
}

/** Returns the outage's start, followed by each time at which its chain may have changed. */
function boundsOf(stall: Stall, circumstances: Circumstances): Micros[] {
  const { partition, client, from, to } = stall;
  const { watch, faults } = circumstances;
  const members = membersOf(client, circumstances);
  const home = members.length > 0 ? watch.homeOf(OFFSETS_TOPIC, client) : null;
  const times = [
    ...watch.changesOf(home === null ? [partition] : [partition, home], [client, ...members]),
    ...errorsOf(stall, circumstances).flatMap((run) => [run.from, run.to + ASKS_AGAIN]),
    ...watch.libraries.fatalSince([client, ...members], from).map((error) => error.from),
    ...faults.flatMap(({ at, end }) => [at, end ?? to]),
    ...watch.transactions.of(partition).flatMap((open) => [open.from, open.to]),
    ...boundsOfHandovers(stall, watch),
    ...(members.length > 0 ? boundsOfGroup(placeOf(stall, circumstances), watch) : []),
  ];
  const blamedFor = recoveryTime(circumstances) + NOTICED_WITHIN + 1;
  const lapses = [...times.map((at) => at + blamedFor), ...faults.map(delayPassedAt)];
  if (stall.of === "reads") lapses.push(from + placeOf(stall, circumstances).refreshTime);
  return [from, ...lasting(times, stall), ...lasting(lapses, stall)].sort((a, b) => a - b);
}

/** Skips the states that last too briefly to be reported, unless they are all there is. */
function lasting(times: readonly Micros[], { from, to }: Stall): Micros[] {
  const within = times.filter((at) => at > from && at < to).sort((a, b) => a - b);
  let last = from;
  return within.filter((at, i) => {
    const isKept = (within[i + 1] ?? to) - at >= STATE_FROM || at - last >= ASKS_AGAIN;
    if (isKept) last = at;
    return isKept;
  });
}

/** Returns an empty list if `name` is not a group. */
function membersOf(name: string, { recorder }: Circumstances): string[] {
  return recorder.clients.filter(({ group }) => group === name).map((client) => client.name);
}

function placeOf({ client, partition }: Stall, circumstances: Circumstances): GroupPlace {
  const members = membersOf(client, circumstances);
  const readers = members.length > 0 ? members : [client];
  const ages = readers.map((name) => circumstances.metadataAges.get(name) ?? Infinity);
  return { group: client, partition, members, refreshTime: Math.max(...ages) + ASKS_AGAIN };
}

function errorsOf({ of, partition, client }: Stall, circumstances: Circumstances) {
  const { watch, errors, facts } = circumstances;
  if (of === "reads") return errors.ofPolls(client);
  const acks = facts.producers.find(({ name }) => name === client)?.acks ?? -1;
  // A broker's rejection does not say whose request it was.
  const own = watch
    .rejectionsOf(partition)
    .filter(({ error }) =>
      error.startsWith("NOT_ENOUGH_REPLICAS")
        ? acks === -1
        : !errors.failedOnlyOthers(client, partition, error),
    );
  return [...errors.ofSends(client, partition), ...own];
}

/** The client may still be waiting for any broker that led after `since`. */
function explain(
  stall: Stall,
  at: Micros,
  since: Micros,
  circumstances: Circumstances,
): Explanation {
  const { watch, facts, recorder } = circumstances;
  const { of, client: name } = stall;
  const state = new PastState(circumstances, at, blamedSince(stall, at, circumstances), since);
  const partition = state.partition(stall.partition);
  if (partition === undefined) return stated("the partition had no leader yet", null, true);
  if (watch.isDeleted(stall.partition, at)) return deleted(stall.partition, at, watch);
  const place = placeOf(stall, circumstances);
  const claim = watch.groups.claimAt(name, stall.partition, at);
  const subject = of === "writes" ? "producer" : "consumer";
  if (claim === undefined ? place.members.length > 0 : !claim.reads) {
    const anyone = waitChain(state, partition, { node: null, wants: "append", awaited: [] });
    if (anyone !== null && rankOf(anyone.root) === 0) return chained(subject, anyone, true);
    return chained("group", unassignedChain(place, claim, state, watch), true);
  }
  const node = claim?.member ?? name;
  const awaited = awaitedBy(node, at, circumstances);
  const acks = facts.producers.find((one) => one.name === node)?.acks ?? -1;
  const wants = of === "reads" ? "read" : acks === -1 ? "commit" : "append";
  const error =
    errorsOf(stall, circumstances).find((run) => run.from <= at && at < run.to + ASKS_AGAIN)
      ?.error ?? null;
  const isShort = error?.startsWith("NOT_ENOUGH_REPLICAS") === true;
  // The leader's response proves that it requires more, whatever the scenario configured.
  const proven = isShort ? watch.rejectedIsr(stall.partition, at) + 1 : 0;
  const minIsr = Math.max(partition.minIsr, Math.min(proven, partition.replicas.length));
  const chain = waitChain(state, { ...partition, minIsr }, { node, wants, awaited });
  if (error !== null && !isShort && rankOf(chain?.root ?? null) > 0) {
    return rejected(error, [node, brokerName(partition.leader)], stall, circumstances);
  }
  // For reads a slow follower is not conclusive, since there may have been nothing to read.
  const isBlocked = of === "writes" || chain?.waits.every(({ on }) => on !== "isr") === true;
  if (chain?.root != null && !isWeak(chain.root))
    return chained(subject, chain, isBlocked && rankOf(chain.root) === 0);
  const open = of === "reads" ? behindTransaction(stall, claim, at, circumstances) : null;
  if (open !== null) return open;
  const client = { node, leader: brokerName(partition.leader), awaited, error };
  const found = bestChain([
    ...(chain?.root ? [chain] : []),
    ...otherObstacles(stall, client, state, circumstances),
    ...(chain ? [chain] : []),
  ]);
  const handover = found?.root == null ? handoverChain(stall, at, watch) : null;
  if (handover !== null) return chained(subject, handover, false);
  const delay = recorder.clients.find((one) => one.name === node)?.delay;
  if (found !== null && !isWeak(found.root)) return chained(subject, found, false);
  if (delay !== undefined) return stated(delay, null, false);
  const stale = of === "reads" ? isolatedLeader(stall, at, circumstances) : null;
  const last = stale ?? (awaited === null ? droppedMessages(state, client) : null) ?? found;
  return last === null
    ? withoutObstacle(stall, at, client, circumstances)
    : chained(subject, last, false);
}

interface WaitingClient {
  readonly node: string;
  readonly leader: string;
  readonly awaited: readonly string[] | null;
  readonly error: string | null;
}

/** Yields what the client needs apart from the partition's leader. */
function* otherObstacles(
  { of, client: group, partition, from }: Stall,
  { node, leader, awaited }: WaitingClient,
  state: PastState,
  { watch, recorder }: Circumstances,
): Generator<GroupChain> {
  const other = bestChain(otherBrokers(node, awaited ?? [], state, recorder));
  if (other !== null) yield other;
  if (other !== null && !isWeak(other.root)) return;
  if (of === "writes" && watch.awaitsProducerId(node, state.at))
    yield producerIdChain(controlFault(state, leader));
  // A member that waits for a commit polls nothing.
  const isMember = watch.groups.claimAt(group, partition, state.at) !== undefined;
  const coordinator = isMember ? coordinatorChain({ group, members: [node] }, state, watch) : null;
  // A later fault at the coordinator counts only if the member was seen to wait.
  const isLater = coordinator?.root?.faults?.every((fault) => fault.at > from) === true;
  if (coordinator !== null && !(isLater && !awaited?.length)) yield coordinator;
}

/** `nodes` are the client and the leader, whose clocks decide whether a timestamp is valid. */
function rejected(
  error: string,
  nodes: readonly string[],
  { from }: Stall,
  { faults }: Recorded,
): Explanation {
  const reason = CAUSED_BY_SETTINGS[error] ?? "";
  const root = error === "INVALID_TIMESTAMP" ? wrongClock(nodes, from, faults) : null;
  return rooted(root, stated(reason, error, true));
}

function rooted(root: Explanation["root"], why: Explanation): Explanation {
  return root === null ? why : { ...why, root, reason: `${root.description}: ${why.reason}` };
}

/** A message that was dropped, or sent on a dead connection, never arrives. The wait outlasts the fault. */
function droppedMessages(state: PastState, { node, leader }: WaitingClient): WaitChain | null {
  const root = state.linkFault(node, leader);
  if (!root?.faults?.some(({ kind }) => kind === "drop-messages" || kind === "half-open"))
    return null;
  return { waits: [wait("leader", [leader], `waited for the leader ${leader}`)], root };
}

/** Nothing was in the client's way. It may have had nothing to read, or its library may have given up. */
function withoutObstacle(
  stall: Stall,
  at: Micros,
  { node, leader, error }: WaitingClient,
  circumstances: Circumstances,
): Explanation {
  const { watch } = circumstances;
  const starved =
    stall.of === "reads"
      ? circumstances.noWrites.find(
          (one) => one.partition === stall.partition && one.from <= at && at < one.to,
        )
      : undefined;
  if (starved !== undefined)
    return {
      ...explain(
        { ...starved, from: Math.max(starved.from, stall.from) },
        at,
        starved.from,
        circumstances,
      ),
      isBlocked: false,
    };
  const fatal = watch.libraries.fatalSince([node], stall.from).find(({ from }) => from <= at);
  if (fatal !== undefined)
    return stated("its library had reported a fatal error", fatal.code, false);
  return stated(`${NO_ROOT}: no fault was found on the way to the leader ${leader}`, error, false);
}

/** Returns null for an application or a real library, because only the model's clients report their waits. */
function awaitedBy(node: string, at: Micros, circumstances: Circumstances): string[] | null {
  const { watch, facts, recorder } = circumstances;
  if (recorder.clients.some((one) => one.application !== undefined && one.name === node))
    return null;
  const awaited = watch.awaitedBy(node, at);
  return facts.hasRealClients && awaited.length === 0 ? null : awaited;
}

function producerIdChain(root: WaitChain["root"]): WaitChain {
  const source = root === null ? "" : " from the controller";
  return { waits: [wait("producer-id", [], `waited for a producer ID${source}`)], root };
}

/** A former leader that is cut off from the controller still answers fetches, so no response is overdue. */
function isolatedLeader(stall: Stall, at: Micros, circumstances: Circumstances): WaitChain | null {
  const state = new PastState(circumstances, at, at, stall.lastGood);
  const { formerLeaders = [] } = state.partition(stall.partition) ?? {};
  const hasRefreshed = at >= stall.from + placeOf(stall, circumstances).refreshTime;
  const setting = hasRefreshed ? "" : " (metadata.max.age.ms)";
  return bestChain(
    formerLeaders.map(brokerName).flatMap((node) => {
      const root = inForce(controlFault(state, node));
      if (root?.kind !== "network" || !root.nodes.includes(node)) return [];
      const description = `still fetched from the former leader ${node}${setting}`;
      return { waits: [wait("former-leader", [node], description)], root };
    }),
  );
}

/** A client also needs other brokers, for metadata and as coordinators. */
function* otherBrokers(
  client: string,
  awaited: readonly string[],
  state: PastState,
  recorder: HistoryRecorder,
): Generator<WaitChain> {
  const faultOf = (node: string) =>
    joinRoots([state.nodeFault(node), state.linkFault(client, node)]);
  const known = recorder.knownBrokers(client, state.at).map(brokerName);
  if (known.length > 0 && known.every((node) => rankOf(faultOf(node)) === 0)) {
    const waits = [wait("broker", known, `knew only ${known.join(", ")}`)];
    yield { waits, root: joinRoots(known.map((node) => inForce(faultOf(node)))) };
  }
  for (const node of awaited) {
    const root = faultOf(node);
    if (root === null) continue;
    yield { waits: [wait("broker", [node], `waited for a response from ${node}`)], root };
  }
}

type Subject = "producer" | "consumer" | "group";

function chained(subject: Subject, chain: GroupChain, isBlocked: boolean): Explanation {
  const { root, waits, isOrdinary } = chain;
  const isShort = subject === "producer" && waits.some(({ on }) => on === "min-isr");
  const reason = isOrdinary
    ? `the group ${waits[0]?.description}`
    : formatChain(`the ${subject}`, chain);
  return { error: isShort ? "NOT_ENOUGH_REPLICAS" : null, reason, root, waits, isBlocked };
}

function deleted(partition: string, at: Micros, watch: Recorded["watch"]): Explanation {
  const hasReplicas =
    watch.statesOf(partition).findLast((state) => state.at <= at)?.isr.length !== 0;
  const isLeftOut = !hasReplicas && !watch.isDeleted(`${topicOfKey(partition)}-0`, at);
  const after = isLeftOut ? ", and was created again without this partition" : "";
  return stated(`the topic had been deleted${after}`, null, true);
}

/** An explanation that involves no faulty node. */
function stated(reason: string, error: string | null, isBlocked: boolean): Explanation {
  return { error, reason, root: null, waits: [], isBlocked };
}

/**
 * Detects a consumer that is blocked by an open transaction, which holds either its offsets or
 * records.
 */
function behindTransaction(
  stall: Stall,
  claim: Claim | undefined,
  at: Micros,
  circumstances: Circumstances,
): Explanation | null {
  const { watch, recorder } = circumstances;
  if (claim !== undefined) {
    const reason = offsetsWithheld(claim, at, watch);
    if (reason !== null) return stated(reason, "UNSTABLE_OFFSET_COMMIT", false);
    const member = recorder.clients.find(({ name }) => name === claim.member);
    if (member?.readCommitted !== true) return null;
  }
  const open = watch.transactions.of(stall.partition).find((one) => one.from <= at && at < one.to);
  if (open === undefined) return null;
  const reason = `${open.transactionalId} had an open transaction there`;
  const stop =
    open.owner && watch.stopsOf(open.owner).find((one) => one.at >= open.from - IN_FLIGHT);
  const state = new PastState(circumstances, at, open.from);
  const root = stop && stop.at <= at ? state.stopOf(open.owner, stop.at) : null;
  return rooted(root?.kind === "down" ? root : inForce(root), stated(reason, null, false));
}

/** Describes what blocks writes with acks=all to a partition right now, or returns null if nothing does. */
export function blockedWrites(partition: string, recorded: Recorded, now: Micros): string | null {
  recorded.watch.stalls.flush(now + 1);
  const state = new PastState(recorded, now, now);
  const own = state.partition(partition);
  const chain = own && waitChain(state, own, { node: null, wants: "commit", awaited: [] });
  return chain?.root == null ? null : formatChain(`writes to ${partition}`, chain);
}
