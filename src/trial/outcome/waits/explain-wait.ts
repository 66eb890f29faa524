/** Explains what a stalled client was waiting for at one time. */

import { effectsOf } from "../../../faults/plan.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { Micros } from "../../../sim/index.ts";
import type { HistoryRecorder } from "../../../workloads/history-recorder.ts";
import { CAUSED_BY_SETTINGS } from "../../settle/stuck.ts";
import type { ErrorRun } from "../health/cluster-watch.ts";
import { wrongClock } from "../outages/blame.ts";
import type { ClientErrors } from "../outages/client-errors.ts";
import { ZOOKEEPER } from "../outages/outages.ts";
import { NOTICED_WITHIN, PastState, type Recorded } from "../outages/past-state.ts";
import { allRoots, faultsOf, inForce, joinRoots } from "../outages/root-causes.ts";
import type { Stall } from "../outages/stall.ts";
import {
  firstExplained,
  isExplained,
  rootOnly,
  stated,
  through,
  type WaitChain,
  wait,
} from "../outages/wait-for.ts";
import { initializationEnd } from "../outages/write-stalls.ts";
import type { StuckClient } from "../outcome.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import { behindTransaction, WaitingClient } from "./clients.ts";
import { unserved } from "./control-plane.ts";
import { ASKS_AGAIN, type GroupPlace, unassignedChain } from "./groups.ts";
import { forgottenPartition, missingLeader } from "./leadership.ts";
import { tooFewInSync } from "./replication.ts";
import { RETRIED_WITHIN, unreachable, unwritable } from "./requests.ts";

export interface Circumstances extends Recorded {
  readonly recorder: HistoryRecorder;
  readonly errors: ClientErrors;
  readonly noWrites: readonly Stall[];
  /** `metadata.max.age.ms` by consumer. An application's is unknown. */
  readonly metadataAges: ReadonlyMap<string, Micros>;
  /** The clients that never recovered, with the reasons that decided the trial's status. */
  readonly stuck: readonly StuckClient[];
  /** When the trial stopped waiting for its clients. */
  readonly readersEnd: Micros;
}

export interface ClientWait extends WaitChain {
  readonly subject: "the producer" | "the consumer" | "the group" | "the client";
}

const LIBRARY_BACKOFF: Micros = 60_000_000;

/** Returns an empty list if `name` is not a group. */
export function membersOf(name: string, { recorder }: Circumstances): string[] {
  return recorder.clients.filter(({ group }) => group === name).map((client) => client.name);
}

export function placeOf({ client, partition }: Stall, circumstances: Circumstances): GroupPlace {
  const members = membersOf(client, circumstances);
  const readers = members.length > 0 ? members : [client];
  const ages = readers.map((name) => circumstances.metadataAges.get(name) ?? Infinity);
  return { group: client, partition, members, refreshTime: Math.max(...ages) + ASKS_AGAIN };
}

export function errorsOf(
  { of, partition, client }: Stall,
  { watch, errors }: Circumstances,
): readonly ErrorRun[] {
  if (of === "reads") return errors.ofPolls(client);
  // With acks=0, only the broker knows of a rejection. It does not say whose request that was.
  const own = watch
    .rejectionsOf(partition)
    .filter(
      ({ error }) =>
        !error.startsWith("NOT_ENOUGH_REPLICAS") &&
        !errors.failedOnlyOthers(client, partition, error),
    );
  return [...errors.ofSends(client, partition), ...own];
}

export function explainWait(stall: Stall, at: Micros, circumstances: Circumstances): ClientWait {
  const { watch, facts } = circumstances;
  const { of, client, partition } = stall;
  const subject = of === "writes" ? "the producer" : "the consumer";
  const state = new PastState(circumstances, at, Math.max(stall.from, at - facts.patience.commit));
  if (partition === ZOOKEEPER)
    return { subject: "the client", ...unserved(state, client, stall.from) };
  if (topicOfKey(partition) === TRANSACTIONS_TOPIC && of === "writes")
    return { subject, ...withoutRemoteRoot(transactional(state, client, circumstances), stall) };
  if (state.statesOf(partition).length === 0)
    return { subject, ...stated("the partition had no leader yet") };
  if (watch.isDeleted(partition, at)) return { subject, ...deleted(partition, state) };
  const forgotten = forgottenPartition(state, partition);
  if (forgotten !== null) return { subject, ...forgotten };
  const idle = stall.idle?.find(({ from, to }) => from <= at && at < to);
  const place = placeOf(stall, circumstances);
  const claim = watch.groups.claimAt(client, partition, at);
  if (claim === undefined ? place.members.length > 0 : !claim.reads)
    return { subject: "the group", ...unassignedChain(place, claim, state) };
  const node = claim?.member ?? client;
  const own = firstExplained(obstaclesOf(stall, node, idle?.from ?? at, state, circumstances));
  const chain = own && of === "writes" ? besidesFormerLeader(own, stall, state) : own;
  return { subject, ...withoutRemoteRoot(chain ?? rootOnly(null), stall) };
}

/** A quorum that was back well before the outage began is too indirect to count as evidence. */
function withoutRemoteRoot(chain: WaitChain, { from }: Stall): WaitChain {
  const { kind, endedAt = from } = chain.root ?? {};
  return kind === "quorum" && endedAt < from - NOTICED_WITHIN ? { ...chain, root: null } : chain;
}

/** Follows a producer's wait for its transaction coordinator. Of its calls, only `initTransactions` is recorded. */
function transactional(
  state: PastState,
  node: string,
  { recorder, watch }: Circumstances,
): WaitChain {
  const { at } = state;
  const isInitializing = recorder.initializations.some(
    (call) => call.client === node && call.from <= at && at < initializationEnd(call, watch),
  );
  const steps = isInitializing ? [wait("producer-id", [node], "was in initTransactions")] : [];
  const brokers = state.recorded.facts.brokerIds.map(brokerName);
  if (brokers.every((broker) => state.isStopped(broker)))
    return { waits: steps, root: allRoots(brokers.map((broker) => state.nodeFault(broker))) };
  const client = new WaitingClient(state, node);
  const requests = [...client.forCoordinators(null), ...client.forMetadata()];
  return through(steps, firstExplained(requests));
}

/** Adds the faults without which a producer that still waits for a former leader would have got through. */
function besidesFormerLeader(chain: WaitChain, stall: Stall, state: PastState): WaitChain {
  const { partition, client } = stall;
  const [step] = chain.waits;
  const former = step?.nodes[0];
  if (step?.on !== "former-leader" || former === undefined) return chain;
  const awaitsIsr = state.recorded.facts.producers.some(
    ({ name, acks }) => name === client && acks === -1,
  );
  const missing = missingLeader(state, partition);
  const blocked = missing ?? (awaitsIsr ? tooFewInSync(state, partition) : null);
  // Until a successor takes over, a former leader that runs goes on with the ISR that it knew.
  const isr = state
    .statesOf(partition)
    .findLast(({ leader }) => brokerName(leader) === former)?.isr;
  const followers =
    missing && awaitsIsr && !state.isStopped(former) ? (isr ?? []).map(brokerName) : [];
  const stopped = followers
    .filter((node) => state.isStopped(node))
    .map((node) => state.nodeFault(node));
  const root = allRoots([chain.root, ...[blocked?.root ?? null, ...stopped].map(inForce)]);
  const isNews = faultsOf([root]).length > faultsOf([chain.root]).length;
  if (!isNews || inForce(chain.root) === null) return chain;
  return {
    ...chain,
    root,
    waits: [step],
    statement: `no other broker could take the writes to ${partition}`,
  };
}

/** Yields what the client was seen to wait for, starting with what the partition needs most directly. */
function* obstaclesOf(
  stall: Stall,
  node: string,
  lastTried: Micros,
  state: PastState,
  circumstances: Circumstances,
): Generator<WaitChain | null> {
  const { watch, recorder, faults } = circumstances;
  const { of, partition } = stall;
  const { at } = state;
  const {
    group = null,
    delay,
    application,
    commitsSynchronously,
  } = recorder.clients.find(({ name }) => name === node) ?? {};
  const error = errorsOf(stall, circumstances).find(
    ({ from, to }) => from <= at && lastTried < to + ASKS_AGAIN,
  )?.error;
  const setting = CAUSED_BY_SETTINGS[error ?? ""];
  if (error !== undefined && setting !== undefined) {
    const clocks = error === "INVALID_TIMESTAMP" ? [node, state.leaderOf(partition) ?? node] : [];
    yield { ...stated(setting), error, root: wrongClock(clocks, stall.from, faults) };
  }
  const client = new WaitingClient(state, node, lastTried - RETRIED_WITHIN);
  if (of === "reads") yield restoration(stall, node, state, recorder);
  yield onlyStoppedBrokers(node, partition, state, recorder);
  const own = [...client.forPartition(partition)];
  // A member follows no new leader while `commitSync`, or a classic `poll`, looks for the coordinator.
  const needsCoordinator =
    of === "reads" &&
    group !== null &&
    (commitsSynchronously || !watch.groups.usesConsumerProtocol(group, at));
  const pending = own.filter((chain) => !chain?.isPast);
  if (needsCoordinator && firstExplained(pending)?.waits[0]?.on === "former-leader")
    yield missingLeader(state, watch.homeOf(OFFSETS_TOPIC, group) ?? "");
  yield* pending;
  if (of === "reads") {
    yield client.emptyFetches(partition);
    yield openTransaction(stall, node, state, recorder);
  }
  // A client that has been told that there is no leader sends nothing.
  yield missingLeader(state, partition);
  yield* client.forCoordinators(group);
  yield* client.forTransaction(partition);
  yield* own.filter((chain) => chain?.isPast);
  if (delay !== undefined) yield stated(delay);
  const starved = circumstances.noWrites.find(
    (writes) =>
      of === "reads" && writes.partition === partition && writes.from <= at && at < writes.to,
  );
  if (starved !== undefined) yield explainWait(starved, at, circumstances);
  if (of === "reads") yield* unconfirmedWrites(partition, state);
  yield* client.forOtherWrites(partition);
  yield* client.forMetadata();
  yield sendToDeleted(stall, state, circumstances);
  if (circumstances.facts.clientLibrary !== undefined || application !== undefined)
    yield* obstaclesOfLibrary(stall, node, state);
  if (error !== undefined) yield { ...stated(""), error };
  // A slow client may not get to send anything.
  const machine = watch.hasNode(node) ? state.during(at).nodeFault(node) : null;
  if (machine?.faults?.some((fault) => effectsOf(fault).node?.eventCost)) yield rootOnly(machine);
}

function* obstaclesOfLibrary(
  { of, partition, from }: Stall,
  node: string,
  state: PastState,
): Generator<WaitChain | null> {
  const { libraries, traffic } = state.recorded.watch;
  const fatal = libraries.fatalSince([node], from).find((error) => error.from <= state.at);
  if (fatal !== undefined)
    yield { ...stated("its library had reported a fatal error"), error: fatal.code };
  // A real library may back off for much longer than the model's clients.
  yield* new WaitingClient(state, node, Math.max(from, state.at - LIBRARY_BACKOFF)).forPartition(
    partition,
  );
  // On its connections to real brokers, the trial sees hindered messages, but not single requests.
  if (traffic.routesOf(node, partition).length === 0)
    yield (of === "writes" ? unwritable : unreachable)(state, partition, node);
}

/** With acks=0, a record counts as acknowledged while it is still on its way to the leader's log. */
function* unconfirmedWrites(partition: string, state: PastState): Generator<WaitChain> {
  const leader = state.leaderOf(partition);
  const { watch, facts } = state.recorded;
  for (const { name, acks } of facts.producers) {
    if (
      acks !== 0 ||
      leader === null ||
      !watch.traffic.routedTo(name, leader, state.at).includes(partition)
    )
      continue;
    const now = state.during(state.at);
    const root = joinRoots([now.connectionFault(name, leader), now.nodeFault(leader)]);
    const description = `waited for records that ${name} had sent to ${leader} with acks=0`;
    if (root !== null) yield { root, waits: [wait("leader", [leader], description)] };
  }
}

/** A client cannot find the new leader if every broker in its metadata has stopped. */
function onlyStoppedBrokers(
  node: string,
  partition: string,
  state: PastState,
  recorder: HistoryRecorder,
): WaitChain | null {
  const known = recorder.knownBrokers(node, state.at).map(brokerName);
  if (known.length === 0 || !known.every((broker) => state.isStopped(broker))) return null;
  if (missingLeader(state, partition) !== null) return null;
  const root = joinRoots(known.map((broker) => state.nodeFault(broker)));
  return { root, waits: [wait("broker", known, `knew only ${known.join(", ")}`)] };
}

/** A send to a partition that no longer exists blocks its producer's other sends too. */
function sendToDeleted(
  { client }: Stall,
  state: PastState,
  { noWrites, watch }: Circumstances,
): WaitChain | null {
  const { at } = state;
  const blocked = noWrites.find(
    (other) =>
      other.client === client &&
      other.from <= at &&
      at < other.to &&
      watch.isDeleted(other.partition, at),
  );
  if (blocked === undefined) return null;
  return through(
    [wait("broker", [client], `also needed ${blocked.partition}`)],
    deleted(blocked.partition, state),
  );
}

function deleted(partition: string, state: PastState): WaitChain {
  const hasReplicas = state.statesOf(partition).at(-1)?.isr.length !== 0;
  const isLeftOut =
    !hasReplicas && !state.recorded.watch.isDeleted(`${topicOfKey(partition)}-0`, state.at);
  const operation = state.recorded.watch.operator.last(
    state.at,
    (action) => action.kind === "delete-topic" && action.topic === topicOfKey(partition),
  );
  const after = isLeftOut ? ", and was created again without this partition" : "";
  return { ...stated(`the topic had been deleted${after}`), ...(operation && { operation }) };
}

/** A member of a stream application processes a partition only after it has read that partition's changelog. */
function restoration(
  stall: Stall,
  node: string,
  state: PastState,
  recorder: HistoryRecorder,
): WaitChain | null {
  const changelog = state.recorded.watch.groups.restoringAt(
    stall.client,
    stall.partition,
    state.at,
  );
  if (changelog === null) return null;
  const cause = firstExplained([
    missingLeader(state, changelog),
    openTransaction({ ...stall, partition: changelog }, node, state, recorder),
    ...new WaitingClient(state, node).forPartition(changelog),
  ]);
  return through([wait("group", [node], `was restoring its state from ${changelog}`)], cause);
}

/** An open transaction holds either a consumer's offsets or its records. */
function openTransaction(
  stall: Stall,
  node: string,
  state: PastState,
  recorder: HistoryRecorder,
): WaitChain | null {
  const { watch } = state.recorded;
  const { at } = state;
  const claim = watch.groups.claimAt(stall.client, stall.partition, at);
  const withheld = watch.groups
    .withheldFrom(node)
    .find(({ from, to }) => from <= at && at < to + ASKS_AGAIN);
  const error = withheld && { error: "UNSTABLE_OFFSET_COMMIT" };
  const isReadCommitted =
    claim === undefined || recorder.clients.find(({ name }) => name === node)?.readCommitted;
  if (withheld === undefined && !isReadCommitted) return null;
  const partition = withheld ? (watch.homeOf(OFFSETS_TOPIC, stall.client) ?? "") : stall.partition;
  const [transaction] = watch.transactions
    .of(partition)
    .filter(
      ({ from, to, producerId }) =>
        from <= at && at < to && producerId === (withheld?.producerId ?? producerId),
    )
    .sort((a, b) => a.from - b.from);
  if (transaction === undefined)
    return withheld ? { ...stated("a commit of its offsets was in flight"), ...error } : null;
  const { transactionalId: id } = transaction;
  const isHanging = watch.transactions.isHanging(transaction, at);
  const description = withheld
    ? `waited for offsets that an open transaction of ${id} held${isHanging ? "" : " (transaction.timeout.ms)"}`
    : `waited for an open transaction of ${id}`;
  const cause = isHanging
    ? stated("that transaction was hanging, because its coordinator had already ended it")
    : behindTransaction(state, transaction);
  const chain = through(
    [wait("transaction", [id], description)],
    cause?.root || isExplained(cause) ? cause : null,
  );
  return { ...chain, error: error?.error, transaction, isOrdinary: true };
}
