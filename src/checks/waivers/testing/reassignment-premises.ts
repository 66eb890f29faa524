/** For the waivers about canceled and replaced reassignments: the same situation with and without a premise. */

import { Stream } from "../../testing/stream.ts";
import { emit, type PremiseCases, stall } from "./premises.ts";

const cluster = (): Stream => new Stream().committed("a", "b");

/** A reassignment is replaced by one to brokers 1 and 2. */
function replaced(leader: number, isr: number[]): Stream {
  const lists = { replicas: [1, 2], addingReplicas: [2], removingReplicas: [], replaces: true };
  return emit(cluster().isr(leader, 1, isr), "ReassignmentStarted", lists);
}

/** Broker 3 leaves the assignment and stays in the ISR. A reassignment was adding these replicas. */
function canceled(adding: readonly number[]): Stream {
  const stream = cluster();
  const write = (
    replicas: readonly number[],
    added: readonly number[],
    version: number,
  ): Stream => {
    const lists = { partitions: { 0: replicas }, adding_replicas: { 0: added } };
    const data = JSON.stringify({ version: 3, ...lists, topic_id: stream.topicId });
    const fence = { type: "check", path: "/controller_epoch", version: 0 } as const;
    const change = { type: "setData", path: "/brokers/topics/orders", data, version } as const;
    return stream.txn({ type: "multi", txns: [fence, change] });
  };
  write([1, 2, 3], adding, 1);
  return write([1, 2], [], 2);
}

export const REASSIGNMENT_PREMISES: PremiseCases = {
  "nobody-left-to-elect": {
    "no remaining replica is in the ISR": (premise) => {
      const lists = { replicas: [1, 2], addingReplicas: [], removingReplicas: [], replaces: true };
      return stall(
        emit(cluster().isr(-1, 1, premise ? [3] : [2, 3]), "ReassignmentStarted", lists),
      );
    },
    "a removed replica is left alone in the ISR": (premise) =>
      stall(canceled([3]).isr(-1, 1, premise ? [3] : [2, 3])),
    "the reassignment had added that replica": (premise) =>
      stall(canceled(premise ? [3] : []).isr(-1, 1, [3])),
  },
  "leader-reassigned-away": {
    "the new replicas lack the leader": (premise) => stall(replaced(premise ? 3 : 1, [1, 3])),
    "a replica of the new target is not in sync": (premise) =>
      stall(replaced(3, premise ? [1, 3] : [1, 2, 3])),
    "no other leader has been elected": (premise) =>
      stall(replaced(3, [1, 3]).isr(premise ? -1 : 1, 2, [1])),
  },
};
