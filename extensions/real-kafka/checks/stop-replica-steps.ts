/** Derives from a real broker's responses how it has fenced the requests to delete its replicas. */
import type { StopReplicaFenced } from "../../../src/model/kafka/controller/steps.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { controlRequestIn, stopErrorsIn } from "../decode/control-requests.ts";
import type { ReplicaState } from "../decode/probe-reports.ts";
import type { Message } from "../network/broker-traffic.ts";

/** The last report of each replica, by a name such as `orders-0`. */
type Replicas = ReadonlyMap<string, ReplicaState>;

export class StopReplicaSteps {
  readonly #broker: number;
  readonly #replicas: Replicas;
  /** The replicas as they were when each request arrived. */
  readonly #arrivals = new WeakMap<Message, Replicas>();

  constructor(broker: number, replicas: Replicas) {
    this.#broker = broker;
    this.#replicas = replicas;
  }

  *served(message: Message, request?: Message): Iterable<StopReplicaFenced> {
    if (message.type === "StopReplica.request")
      this.#arrivals.set(message, new Map(this.#replicas));
    const before = request && this.#arrivals.get(request);
    if (request === undefined || before === undefined) return;
    // Before 3.4.1, each controlled shutdown has a request that only stops a fetcher and is rejected.
    const deletions = controlRequestIn(request)?.stopped.filter(({ deletes }) => deletes) ?? [];
    if (deletions.length === 0) return;
    const errors = stopErrorsIn(message.bytes);
    for (const { topic, partition, leaderEpoch } of deletions) {
      const name = `${topic}-${partition}`;
      const isAccepted = errors.get(name) === ErrorCode.NONE;
      if (!isAccepted && errors.get(name) !== ErrorCode.FENCED_LEADER_EPOCH) continue;
      // The epoch may have risen while the request waited, so this is the one that favors the response.
      const currentLeaderEpoch = (isAccepted ? before : this.#replicas).get(name)?.leaderEpoch;
      if (currentLeaderEpoch === undefined) continue;
      yield {
        kind: "StopReplicaFenced",
        broker: this.#broker,
        topic,
        partition,
        leaderEpoch,
        currentLeaderEpoch,
        isAccepted,
      };
    }
  }
}
