/** Follows one request through the network to its broker, and on to whatever that broker waited for. */
import { TRANSACTIONS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { ErrorCode, errorName } from "../../../protocol/errors.ts";
import type { Micros } from "../../../sim/index.ts";
import type { PastState } from "../outages/past-state.ts";
import { faultsOf, joinRoots } from "../outages/root-causes.ts";
import {
  firstExplained,
  isExplained,
  rootOnly,
  through,
  type WaitChain,
  wait,
} from "../outages/wait-for.ts";
import { partitionOfKey, topicOfKey } from "../records/topic-incarnations.ts";
import type { Exchange } from "../traffic/connection-log.ts";
import { coordinatorKeyOf, errorsIn, partitionsIn } from "../traffic/frames.ts";
import { controlFault, isolatedLeader, outOfTouch } from "./control-plane.ts";
import {
  deposition,
  handover,
  leaderNotFound,
  missingLeader,
  waitForBroker,
} from "./leadership.ts";
import { tooFewInSync, uncommitted } from "./replication.ts";
import { heldForOthers } from "./shared-request.ts";

/** A failed request explains the time until its retry, which the default backoffs keep below this. */
export const RETRIED_WITHIN: Micros = 1_500_000;

/** Returns a node's pending requests, oldest first, and then the last of each kind that ended after `since`. */
export function exchangesAt(
  state: PastState,
  node: string,
  since = state.at - RETRIED_WITHIN,
): Exchange[] {
  const { at } = state;
  const all = state.recorded.watch.traffic.exchangesOf(node, { from: since, to: at });
  const pending = all.filter(({ to }) => to > at).sort((a, b) => a.from - b.from);
  const ended = all.filter(({ to }) => to <= at).reverse();
  const kinds = new Map<string, Exchange>();
  for (const exchange of [...pending, ...ended]) {
    const kind = `${exchange.connection.acceptor.name} ${exchange.request?.api} ${exchange.to > at}`;
    if (!kinds.has(kind)) kinds.set(kind, exchange);
  }
  return [...kinds.values()];
}

/** Returns the partition of an internal topic that a request needs, if it exists. */
export function homeOf({ recorded }: PastState, { request }: Exchange): string | null {
  const stored = request && coordinatorKeyOf(request);
  return stored && recorded.watch.homeOf(stored.topic, stored.key);
}

/** `partition` is the one for which the sender needs the response. */
export function followRequest(
  state: PastState,
  exchange: Exchange,
  partition: string | null,
): WaitChain | null {
  const chain = firstExplained(obstaclesOf(state, exchange, partition));
  if (isExplained(chain) || exchange.to > state.at) return chain;
  // The obstacle is gone, but the sender has not made up for the request that met it.
  const { connection, request, from, to } = exchange;
  const middle = Math.floor((from + to) / 2);
  const earlier = firstExplained(obstaclesOf(state.during(from, middle), exchange, partition));
  if (earlier === null || !isExplained(earlier)) return chain;
  const broker = connection.acceptor.name;
  const attempt = request === null ? "attempt to connect" : `${request.api} request`;
  const step = wait("broker", [broker], `had not yet recovered from its ${attempt} to ${broker}`);
  return { ...earlier, waits: [step], isPast: true };
}

function* obstaclesOf(
  state: PastState,
  exchange: Exchange,
  partition: string | null,
): Generator<WaitChain | null> {
  const { connection, request, rejection, from, to } = exchange;
  const broker = connection.acceptor.name;
  const isLookup = request?.api === "Metadata" || request?.api === "FindCoordinator";
  const isPending = to > state.at;
  const named = waitForBroker(state, isLookup ? null : partition, broker);
  const awaitsTimeout = named.on === "former-leader" && isPending && exchange.isAbandoned === true;
  const step = awaitsTimeout
    ? { ...named, description: `${named.description} (request.timeout.ms)` }
    : named;
  const isUnserved = named.on === "leader" || (!isPending && named.on === "former-leader");
  const leaderless = partition !== null && isUnserved ? missingLeader(state, partition) : null;
  // A broker that has answered a lookup is no longer needed, whatever becomes of it.
  const isAnswered = isLookup && to < connection.to && !isPending;
  if (state.isStopped(broker) && !isAnswered)
    yield leaderless ?? { waits: [step], root: state.nodeFault(broker) };
  const end = Math.min(to, state.at);
  const hindered = { waits: [step], root: state.faultOn(connection, { from: end - 1, to: end }) };
  yield named.on === "leader" && hindered.root ? isolatedLeader(state, broker, hindered) : hindered;
  yield leaderless;
  if (rejection !== null && (!isPending || to - from < RETRIED_WITHIN))
    yield rejected(state, exchange, partition);
  else if (request !== null && !isLookup)
    yield through([step], firstExplained(heldBy(state, exchange, partition)));
  const whole = state.during(from, end);
  const roots = [
    state.faultOn(connection, exchange),
    whole.nodeFault(broker),
    whole.nodeFault(connection.opener.name),
  ];
  yield { waits: [step], root: joinRoots(roots) };
  // A broker accepts no connection until it has registered.
  const startedAt = state.recorded.watch.restartedAt(broker, end);
  if (request === null && startedAt !== null)
    yield through([step], outOfTouch(state, broker, startedAt));
}

/** Yields what a broker needs before it can respond to a request that it has received. */
function* heldBy(
  state: PastState,
  exchange: Exchange,
  partition: string | null,
): Generator<WaitChain | null> {
  const { connection, request } = exchange;
  const broker = connection.acceptor.name;
  if (request === null) return;
  const own = state.during(state.at).nodeFault(broker);
  if (own?.isMild !== true) yield rootOnly(own);
  // A former leader that had finished its shutdown would have closed the connection.
  const isReplaced = partition !== null && ![null, broker].includes(state.leaderOf(partition));
  const closing = isReplaced ? state.diskFault(broker, ["shutdown"], null) : null;
  if (closing !== null) yield rootOnly({ ...closing, faults: faultsOf([closing, own]) });
  if (request.api === "InitProducerId" && partition === null) {
    const step = wait("producer-id", [broker], "waited for producer IDs from the controller");
    yield {
      waits: [step],
      root: controlFault(state.during(exchange.from - RETRIED_WITHIN), broker),
    };
  }
  if (partition === null) return;
  if (state.leaderOf(partition) !== broker) yield deposition(state, partition, broker);
  if (request.api === "Fetch" || (request.api === "Produce" && request.body.acks !== -1)) return;
  if (state.leaderOf(partition) === broker) yield uncommitted(state, partition);
  if (request.api !== "Produce" && request.api !== "TxnOffsetCommit") return;
  yield verification(state, broker, request.body.transactionalId);
  if (request.api === "Produce") yield heldForOthers(state, request, broker, partition);
}

/** A leader asks the coordinator before it appends the first record of a transaction (KIP-890). */
function verification(
  state: PastState,
  broker: string,
  transactionalId: string | null,
): WaitChain | null {
  const home = transactionalId && state.recorded.watch.homeOf(TRANSACTIONS_TOPIC, transactionalId);
  if (!home) return null;
  const sent = exchangesAt(state, broker).filter(
    ({ request }) => request?.api === "AddPartitionsToTxn",
  );
  const chains = sent.map((exchange) => followRequest(state, exchange, homeOf(state, exchange)));
  const unsent = unwritable(state, home, broker);
  return firstExplained([...chains, unsent?.root ? unsent : null]);
}

/** Returns what keeps a coordinator from completing the transactions that it has decided. */
export function completion(state: PastState, home: string): WaitChain | null {
  const coordinator = state.leaderOf(home);
  if (coordinator === null) return null;
  const decided = state.recorded.watch.transactions.awaitingMarkers(home, state.at);
  function* obstacles(broker: string): Generator<WaitChain | null> {
    yield uncommitted(state, home);
    yield tooFewInSync(state, home);
    const ofMarker = (name: string, rest: WaitChain | null): WaitChain => {
      const step = wait("transaction", [broker], `had a transaction marker to write to ${name}`);
      return { ...through([step], rest), unmarked: name };
    };
    // A marker that is rejected for good is not sent again.
    const since = Math.min(state.at - RETRIED_WITHIN, ...decided.map(({ from }) => from));
    for (const exchange of exchangesAt(state, broker, since)) {
      if (exchange.request?.api !== "WriteTxnMarkers") continue;
      for (const name of partitionsIn(exchange.request))
        yield ofMarker(name, followRequest(state, exchange, name));
    }
    // A marker is not sent while its partition has no leader.
    for (const { partition: name } of decided)
      yield ofMarker(name, unwritable(state, name, broker));
  }
  return firstExplained(obstacles(coordinator));
}

/** Returns what hindered a node's messages to a partition's leader. */
export function unreachable(state: PastState, partition: string, sender: string): WaitChain | null {
  const leader = state.leaderOf(partition);
  if (leader === null) return null;
  const root = state.during(state.at - RETRIED_WITHIN).connectionFault(sender, leader);
  return { waits: [waitForBroker(state, partition, leader)], root };
}

/** Follows a write whose request is not recorded, such as one between real brokers. */
export function unwritable(
  state: PastState,
  partition: string,
  sender: string | null,
): WaitChain | null {
  const leader = state.leaderOf(partition);
  const missing = missingLeader(state, partition);
  if (missing !== null || leader === null) return missing;
  const link = sender === null ? null : unreachable(state, partition, sender);
  const cause = firstExplained([
    rootOnly(link?.root ?? null),
    tooFewInSync(state, partition),
    uncommitted(state, partition),
  ]);
  return through([waitForBroker(state, partition, leader)], cause);
}

function rejected(
  state: PastState,
  exchange: Exchange,
  partition: string | null,
): WaitChain | null {
  const { connection, request, rejection } = exchange;
  if (request === null || rejection === null) return null;
  const broker = connection.acceptor.name;
  const isForCoordinator = coordinatorKeyOf(request) !== null;
  const places = [null, partition, partition && topicOfKey(partition)];
  const code = errorsIn(rejection).find(
    ({ place }) => isForCoordinator || places.includes(place),
  )?.code;
  const step = waitForBroker(state, partition, broker);
  if (code === undefined || partition === null)
    return through([step], firstExplained(heldBy(state, exchange, partition)));
  if (request.api === "Metadata" || request.api === "FindCoordinator")
    return leaderNotFound(state, partition, broker);
  const chain = through([step], firstExplained(reasonsFor(code, state, exchange, partition)));
  const error = errorName(
    code === ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND ? ErrorCode.NOT_ENOUGH_REPLICAS : code,
  );
  // These errors only repeat what the chain says.
  const isPlain = code === ErrorCode.REQUEST_TIMED_OUT || step.on === "former-leader";
  return isPlain ? chain : { ...chain, error };
}

/** Yields what makes a partition's leader, or a broker that was taken for it, respond with an error. */
function* reasonsFor(
  code: number,
  state: PastState,
  exchange: Exchange,
  partition: string,
): Generator<WaitChain | null> {
  const { connection, request } = exchange;
  const broker = connection.acceptor.name;
  const { watch } = state.recorded;
  if (state.leaderOf(partition) !== broker) {
    yield deposition(state, partition, broker);
    return;
  }
  const isVerified = request?.api === "Produce" || request?.api === "TxnOffsetCommit";
  const transactionalId = isVerified ? request.body.transactionalId : null;
  switch (code) {
    case ErrorCode.MESSAGE_TOO_LARGE:
      yield {
        root: { kind: "setting", nodes: [], description: "max.message.bytes was too small" },
        waits: [wait("broker", [broker], "had rejected the batch")],
      };
      break;
    case ErrorCode.CONCURRENT_TRANSACTIONS:
      if (topicOfKey(partition) === TRANSACTIONS_TOPIC) yield completion(state, partition);
      break;
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      // A failed verification has the same error, which then proves nothing about the ISR.
      yield tooFewInSync(state, partition, request?.api === "Produce" && transactionalId === null);
      if (watch.awaitsIsr(partition, broker, state.at))
        yield outOfTouch(state, broker, state.at - RETRIED_WITHIN);
      break;
    case ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER:
    case ErrorCode.INVALID_PRODUCER_EPOCH:
    case ErrorCode.TRANSACTION_ABORTABLE:
      // These errors follow from an earlier write, which came late or is no longer in the log.
      yield rootOnly(
        state
          .during(state.span.from - RETRIED_WITHIN)
          .connectionFault(connection.opener.name, broker),
      );
      if (code === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
        yield lostWrites(state, partition, broker);
      break;
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.UNKNOWN_LEADER_EPOCH:
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      yield handover(state, partition);
      yield outOfTouch(state, broker, state.at - RETRIED_WITHIN);
  }
  yield* heldBy(state, exchange, partition);
}

/** Returns the stop after which a broker reopened a log without offsets that had been acknowledged. */
function lostWrites(state: PastState, partition: string, broker: string): WaitChain | null {
  const { watch } = state.recorded;
  const load = watch.logs
    .of(partition)
    .findLast(
      (event) =>
        event.kind === "loaded" && brokerName(event.broker) === broker && event.at <= state.at,
    );
  if (load === undefined) return null;
  const accepted = watch.logs.acceptedIn(topicOfKey(partition), partitionOfKey(partition));
  const hasLost = accepted.some(
    (run) => run.broker === load.broker && run.from < load.at && run.lastOffset >= load.end,
  );
  const stop = watch.stopsOf(broker).findLast(({ at }) => at <= load.at);
  return hasLost && stop ? rootOnly(state.stopOf(broker, stop.at)) : null;
}
