/** Finds the requests that a client was waiting for, and follows them. */
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import type { Micros } from "../../../sim/index.ts";
import type { OpenTransaction } from "../outages/open-transactions.ts";
import type { PastState } from "../outages/past-state.ts";
import { faultsOf, inForce, joinRoots } from "../outages/root-causes.ts";
import { firstExplained, rootOnly, through, type WaitChain, wait } from "../outages/wait-for.ts";
import type { Exchange } from "../traffic/connection-log.ts";
import { coordinatorKeyOf, errorsIn, partitionsIn } from "../traffic/frames.ts";
import type { Route } from "../traffic/routes.ts";
import { outOfTouch } from "./control-plane.ts";
import { deposedAt, deposition, missingLeader, waitForBroker } from "./leadership.ts";
import { uncommitted } from "./replication.ts";
import { completion, exchangesAt, followRequest, homeOf } from "./requests.ts";

type Chains = Generator<WaitChain | null>;

const TO_LEADERS: readonly string[] = ["Produce", "Fetch", "ListOffsets", "OffsetForLeaderEpoch"];
/** A record can reach the log this long after its producer has stopped. */
const IN_FLIGHT: Micros = 100_000;

export class WaitingClient {
  readonly #state: PastState;
  readonly #node: string;
  readonly #exchanges: readonly Exchange[];

  /** The requests that ended before `since` no longer count. */
  constructor(state: PastState, node: string, since?: Micros) {
    this.#state = state;
    this.#node = node;
    this.#exchanges = exchangesAt(state, node, since);
  }

  /** Returns the broker to which the client last sent a request for the partition. */
  #routeOf(partition: string): Route | undefined {
    const { recorded, at } = this.#state;
    return recorded.watch.traffic
      .routesOf(this.#node, partition)
      .findLast((route) => route.at <= at);
  }

  /** Follows the requests for a partition, and the attempts to find and reach its leader. */
  *forPartition(partition: string): Chains {
    const state = this.#state;
    const brokers = [this.#routeOf(partition)?.broker, state.leaderOf(partition)];
    for (const exchange of this.#exchanges) {
      const { connection, request, rejection } = exchange;
      const isOnRoute = brokers.includes(connection.acceptor.name);
      const isNeeded =
        request === null || request.api === "Metadata"
          ? isOnRoute || rejection !== null
          : TO_LEADERS.includes(request.api) &&
            (isOnRoute || partitionsIn(request).includes(partition));
      if (!isNeeded) continue;
      const chain = followRequest(state, exchange, partition);
      const isMisled = request === null && chain?.waits[0]?.on === "former-leader";
      yield isMisled ? this.#throughMetadata(chain) : chain;
    }
  }

  /** A broker without a session hears of no elections, so it sends clients to the former leader. */
  #throughMetadata(chain: WaitChain): WaitChain {
    const state = this.#state;
    const { watch } = state.recorded;
    const source = watch.traffic.metadataSourceOf(this.#node, state.at);
    if (source === undefined || state.isStopped(source) || chain.root?.nodes.includes(source))
      return chain;
    const lostAt = watch.sessionLostAt(source, { from: state.at, to: state.at });
    if (lostAt === null) return chain;
    const cause = outOfTouch(state.withShortDelays(lostAt), source, lostAt);
    if (cause.root === null) return chain;
    const { delay: _delay, ...root } = cause.root;
    const step = wait("broker", [source], `got no working leader from ${source}`);
    return through([step], { ...cause, root: { ...root, faults: faultsOf([root, chain.root]) } });
  }

  /** Follows the fetches that a broker answers in time, but without the records. */
  emptyFetches(partition: string): WaitChain | null {
    const state = this.#state;
    const { broker, isPreferred } = this.#routeOf(partition) ?? {};
    if (broker === undefined) return null;
    const leader = state.leaderOf(partition);
    if (isPreferred && leader !== null && leader !== broker) {
      const root = joinRoots([state.nodeFault(broker), state.connectionFault(broker, leader)]);
      const waits = [wait("broker", [broker], `fetched from the follower ${broker}`)];
      return root === null ? through(waits, uncommitted(state, partition)) : { root, waits };
    }
    if (deposedAt(state, partition, broker) === null)
      return through([waitForBroker(state, partition, broker)], uncommitted(state, partition));
    if (!state.recorded.watch.actsAsLeader(partition, broker, state.at)) return null;
    const step = wait("former-leader", [broker], `still fetched from the former leader ${broker}`);
    return through([step], deposition(state, partition, broker));
  }

  /** Follows the requests to the client's coordinators, and the attempts to find and reach them. */
  *forCoordinators(group: string | null): Chains {
    const state = this.#state;
    const { watch } = state.recorded;
    const transactionalId = watch.transactions.idOf(this.#node);
    const homes = [
      group && watch.homeOf(OFFSETS_TOPIC, group),
      transactionalId && watch.homeOf(TRANSACTIONS_TOPIC, transactionalId),
    ].flatMap((home) => home || []);
    for (const exchange of this.#exchanges) {
      const { request, connection } = exchange;
      const broker = connection.acceptor.name;
      if (request === null) {
        const home = homes.find((name) => state.leaderOf(name) === broker);
        if (home !== undefined) yield followRequest(state, exchange, home);
      } else if (request.api === "InitProducerId" || coordinatorKeyOf(request) !== null)
        yield followRequest(state, exchange, homeOf(state, exchange));
    }
  }

  *forTransaction(own?: string): Chains {
    if (this.#state.recorded.watch.transactions.idOf(this.#node) !== undefined)
      yield* this.forOtherWrites(own);
  }

  /** A transaction, a flush or a full buffer makes a client wait for its writes to other partitions. */
  *forOtherWrites(own?: string): Chains {
    const state = this.#state;
    const needed = new Set(
      this.#exchanges.flatMap(({ request, rejection, connection }) => {
        if (request === null)
          return state.recorded.watch.traffic.routedTo(
            this.#node,
            connection.acceptor.name,
            state.at,
          );
        if (request.api === "Produce") return partitionsIn(request);
        return rejection?.api === "Metadata"
          ? errorsIn(rejection).flatMap(({ place }) => place ?? [])
          : [];
      }),
    );
    for (const partition of needed) {
      if (partition === own) continue;
      const step = wait("broker", [this.#node], `also needed ${partition}`);
      yield through([step], firstExplained(this.forPartition(partition)));
    }
  }

  /** Follows the requests for metadata, and the attempts to connect, which may go to any broker. */
  *forMetadata(): Chains {
    for (const exchange of this.#exchanges)
      if ((exchange.request?.api ?? "Metadata") === "Metadata")
        yield followRequest(this.#state, exchange, null);
  }
}

/** Follows an open transaction to its producer, or to its coordinator once that has decided it. */
export function behindTransaction(state: PastState, open: OpenTransaction): WaitChain | null {
  const { watch } = state.recorded;
  const { owner, transactionalId, from } = open;
  function* obstacles(): Chains {
    const home = watch.homeOf(TRANSACTIONS_TOPIC, transactionalId);
    const stop =
      owner && watch.stopsOf(owner).find(({ at }) => at >= from - IN_FLIGHT && at <= state.at);
    const root = stop ? state.stopOf(owner, stop.at) : null;
    yield rootOnly(root?.kind === "down" ? root : inForce(root));
    if (owner !== undefined) {
      const producer = new WaitingClient(state, owner);
      yield* producer.forCoordinators(null);
      yield* producer.forOtherWrites();
      yield* producer.forMetadata();
    }
    if (home === null || watch.transactions.awaitingMarkers(home, state.at).length === 0) return;
    yield missingLeader(state, home);
    const coordinator = state.leaderOf(home);
    if (coordinator !== null)
      yield through([waitForBroker(state, home, coordinator)], completion(state, home));
  }
  return firstExplained(obstacles());
}
