/** The steps in which followers fetch. No fetch reaches a leader at any other time. */
import { type HeldMessage, type Micros, SECOND } from "../../sim/index.ts";
import { REACTION_TIME, type Route, type Script } from "./message-gate.ts";
import type { Stage } from "./stage.ts";

const REQUEST = "Fetch.request";
const RESPONSE = "Fetch.response";

/** The leader that a broker follows, or -1, and the epoch that it knows. */
interface Following {
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly incarnation: number;
}

export class FetchSteps {
  readonly #stage: Stage;
  /** The last request that each follower sent to a former leader or before a crash, as `follower>leader`. */
  readonly #late = new Map<string, HeldMessage>();
  /** The functions that end the rules of `holdFetches`. */
  readonly #holds: (() => void)[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** Resets the followers' connections, because a leader may have parked a fetch already. */
  holdFetches(): void {
    const stage = this.#stage;
    const nodes = stage.replicas.map((id) => stage.node(id));
    for (const from of nodes) {
      for (const to of nodes.filter((node) => node !== from)) {
        for (const type of [REQUEST, RESPONSE]) this.#holds.push(stage.hold({ type, from, to }));
        if (from.id < to.id) stage.world.reset(from, to);
      }
    }
  }

  /** Lets the followers fetch for a while. The requests and responses that were held are lost. */
  *fetchFreely(duration: Micros): Script {
    const stage = this.#stage;
    for (const end of this.#holds.splice(0)) end();
    for (const id of stage.replicas) {
      stage.discard({ type: REQUEST, from: stage.node(id) });
      stage.discard(this.#responses(id));
    }
    this.#late.clear();
    yield duration;
    this.holdFetches();
  }

  /**
   * The follower copies or truncates with one fetch, and reports that with the next. The second response is
   * lost, because its high watermark would hide the bugs of a new leader whose own is stale (KAFKA-7128).
   */
  *fetch(follower: number): Script<boolean> {
    this.#stage.discard(this.#responses(follower));
    const response = yield* this.#exchange(follower);
    if (response === undefined) return false;
    yield* this.#deliver(response, follower);
    const report = yield* this.#sendRequest(follower);
    yield REACTION_TIME;
    report?.discard();
    return true;
  }

  *delayResponse(follower: number): Script<boolean> {
    this.#stage.discard(this.#responses(follower));
    return (yield* this.#exchange(follower)) !== undefined;
  }

  *lateResponse(follower: number): Script<boolean> {
    const response = this.#stage.pending(this.#responses(follower));
    if (response !== undefined) yield* this.#deliver(response, follower);
    return response !== undefined;
  }

  lateFetch(follower: number, leader: number): boolean {
    const request = this.#late.get(`${follower}>${leader}`);
    request?.release();
    return this.#late.delete(`${follower}>${leader}`);
  }

  /**
   * Runs a step that can change roles. Afterward, each follower's held request has its current epoch. With
   * `keepsLate`, the request to a former leader stays in flight.
   */
  *acrossRoles(step: Script<boolean>, keepsLate: boolean): Script<boolean> {
    const stage = this.#stage;
    if (keepsLate) yield* stage.until(() => this.#areAllFetching(), this.#backoff);
    const before = stage.replicas.map((id) => this.#following(id));
    const isPossible = yield* step;
    for (const [index, id] of stage.replicas.entries()) {
      const former = before[index] as Following;
      const { leader, leaderEpoch, incarnation } = this.#following(id);
      const hasMovedOn = leader !== former.leader || incarnation !== former.incarnation;
      if (keepsLate && former.leader >= 0 && hasMovedOn) this.#keepLate(id, former.leader);
      if (leader === former.leader && leaderEpoch === former.leaderEpoch) continue;
      this.replaceRequests(id);
    }
    return isPossible;
  }

  /** Discards a follower's held requests, except for the late ones, so that it sends a new one. */
  replaceRequests(follower: number): void {
    const kept = [...this.#late.values()];
    for (const request of this.#stage.held({ type: REQUEST, from: this.#stage.node(follower) })) {
      if (!kept.includes(request)) request.discard();
    }
  }

  /**
   * A real follower that has truncated, even only an epoch, repeats its last backoff. Its next request then
   * only removes the partition from the fetch session, and is discarded.
   */
  *#deliver(response: HeldMessage, follower: number): Script {
    const stage = this.#stage;
    const formerEnd = stage.replica(follower).logEndOffset;
    response.release();
    if (stage.parts.cluster.real === undefined) return;
    const request = yield* stage.arrival(
      { type: REQUEST, from: stage.node(follower) },
      this.#backoff,
    );
    if (stage.replica(follower).logEndOffset <= formerEnd) request?.discard();
  }

  #keepLate(follower: number, leader: number): void {
    const stage = this.#stage;
    const route = { type: REQUEST, from: stage.node(follower), to: stage.node(leader) };
    const last = stage.held(route).findLast((request) => request.isAbandoned());
    if (last !== undefined) this.#late.set(`${follower}>${leader}`, last);
  }

  #following(broker: number): Following {
    const { role, leader, leaderEpoch } = this.#stage.replica(broker);
    const { incarnation } = this.#stage.node(broker);
    return { leader: role === "follower" ? leader : -1, leaderEpoch, incarnation };
  }

  #areAllFetching(): boolean {
    const stage = this.#stage;
    return stage.replicas.every((id) => {
      const { leader } = this.#following(id);
      if (leader < 0 || !stage.node(leader).running) return true;
      const held = stage.pending({ type: REQUEST, from: stage.node(id) });
      return (held ?? stage.pending(this.#responses(id))) !== undefined;
    });
  }

  *#exchange(follower: number): Script<HeldMessage | undefined> {
    if ((yield* this.#sendRequest(follower)) === undefined) return undefined;
    const limit = this.#stage.time("replica.fetch.wait.max.ms") + SECOND;
    return yield* this.#stage.arrival(this.#responses(follower), limit);
  }

  *#sendRequest(follower: number): Script<HeldMessage | undefined> {
    const stage = this.#stage;
    const { leader } = this.#following(follower);
    if (leader < 0) return undefined;
    const route = { type: REQUEST, from: stage.node(follower), to: stage.node(leader) };
    const request = yield* stage.arrival(route, this.#backoff);
    request?.release();
    return request;
  }

  #responses(follower: number): Route {
    return { type: RESPONSE, to: this.#stage.node(follower) };
  }

  /** A follower waits for this long after a failure. Real Kafka may wait twice. */
  get #backoff(): Micros {
    return 2 * this.#stage.time("replica.fetch.backoff.ms") + SECOND;
  }
}
