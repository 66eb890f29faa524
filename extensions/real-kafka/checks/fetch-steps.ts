/** Derives steps from the Fetch requests that one real broker process receives. */
import type { FetchEpochChecked, FetchWithoutEpoch } from "../../../src/model/kafka/steps.ts";
import { WIRE_APIS } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { FetchRequest, FetchResponse } from "../../../src/protocol/messages/data.ts";
import type { ReplicaState } from "../decode/probe-reports.ts";
import type { Message } from "../network/broker-traffic.ts";
import { type Place, readRequest, readResponse } from "../network/fetch-exchanges.ts";

const { Fetch } = WIRE_APIS;

/** A partition that was requested in a leader epoch other than the broker's. */
interface Mismatch {
  readonly requested: number;
  readonly state: ReplicaState;
}

/** Called with the topics of a follower's request, and with none for its response. */
type FollowerListener = (follower: number, topics: FetchRequest["topics"]) => void;

export class FetchSteps {
  readonly #broker: number;
  readonly #replicas: ReadonlyMap<string, ReplicaState>;
  readonly #observe: (step: FetchEpochChecked | FetchWithoutEpoch) => void;
  /** The highest fetch offset, by follower, topic and partition. */
  readonly #fetched = new Map<string, number>();
  readonly #mismatches = new WeakMap<object, readonly Mismatch[]>();
  /** The follower that sent each request. */
  readonly #senders = new WeakMap<Message, number>();
  readonly #onFollower: FollowerListener;

  /** `replicas` has the last report of each replica, by a name such as `orders-0`. */
  constructor(
    broker: number,
    replicas: ReadonlyMap<string, ReplicaState>,
    observe: (step: FetchEpochChecked | FetchWithoutEpoch) => void,
    onFollower: FollowerListener,
  ) {
    this.#onFollower = onFollower;
    this.#broker = broker;
    this.#replicas = replicas;
    this.#observe = observe;
  }

  /** The leader may have rejected that fetch, so this is an upper bound of what it knows. */
  fetchedBy(follower: number, { topic, topicId, partition }: ReplicaState): number {
    const under = (name: string): number =>
      this.#fetched.get(`${follower} ${name} ${partition}`) ?? -1;
    return Math.max(under(topicId), under(topic));
  }

  /** Called with each message between this broker and another JVM that has connected to it. */
  served(message: Message, request?: Message): void {
    const sender = request && this.#senders.get(request);
    if (sender !== undefined) this.#onFollower(sender, []);
    if (message.type === "Fetch.request") {
      const { body } = readRequest(Fetch, message);
      const follower = Math.max(body.replicaId, body.replicaState.replicaId);
      this.requested(message, body.topics, follower);
      if (follower < 0) return;
      this.#senders.set(message, follower);
      this.#onFollower(follower, body.topics);
    } else if (request !== undefined && this.#mismatches.has(request)) {
      const body = readResponse(Fetch, readRequest(Fetch, request).version, message);
      this.responded(request, body as unknown as FetchResponse);
    }
  }

  /** `request` identifies the exchange. */
  requested(request: object, topics: FetchRequest["topics"], follower = -1): void {
    const mismatches: Mismatch[] = [];
    for (const topic of topics) {
      for (const { partition, currentLeaderEpoch: requested, fetchOffset } of topic.partitions) {
        const key = `${follower} ${topic.topic || topic.topicId} ${partition}`;
        if (follower >= 0 && fetchOffset > (this.#fetched.get(key) ?? -1))
          this.#fetched.set(key, fetchOffset);
        const state = findReplica(this.#replicas, { ...topic, partition });
        if (state === undefined || requested === state.leaderEpoch) continue;
        if (requested >= 0) mismatches.push({ requested, state });
        else if (follower >= 0 && state.leader === this.#broker) {
          const place = { broker: this.#broker, topic: state.topic, partition };
          this.#observe({ kind: "FetchWithoutEpoch", ...place, replicaId: follower, fetchOffset });
        }
      }
    }
    if (mismatches.length > 0) this.#mismatches.set(request, mismatches);
  }

  responded(request: object, { responses }: FetchResponse): void {
    for (const { requested, state: before } of this.#mismatches.get(request) ?? []) {
      const { topic, partition, topicId } = before;
      const state = this.#replicas.get(`${topic}-${partition}`);
      // The broker may have reached the requested epoch before it handled the request.
      if (state?.topicId !== topicId) continue;
      if (before.leaderEpoch < requested && requested <= state.leaderEpoch) continue;
      const result = responses
        .filter((one) => isTopicOf(state, one))
        .flatMap(({ partitions }) => partitions)
        .find(({ partitionIndex }) => partitionIndex === partition);
      // A broker refers a consumer to its preferred replica without checking the epoch.
      const isServed = result?.errorCode === ErrorCode.NONE && (result.records?.length ?? 0) > 0;
      this.#observe({
        kind: "FetchEpochChecked",
        broker: this.#broker,
        topic,
        partition,
        currentLeaderEpoch: requested,
        leaderEpoch: before.leaderEpoch,
        isServed,
      });
    }
  }
}

export function findReplica(
  replicas: ReadonlyMap<string, ReplicaState>,
  place: Place,
): ReplicaState | undefined {
  for (const state of replicas.values()) {
    if (state.partition === place.partition && isTopicOf(state, place)) return state;
  }
  return undefined;
}

function isTopicOf(state: ReplicaState, { topic, topicId }: Omit<Place, "partition">): boolean {
  return topic ? topic === state.topic : topicId === state.topicId;
}
