/** For the waivers about throttled, canceled and replaced reassignments: the same situation with and without a premise. */

import { Stream } from "../../testing/stream.ts";
import { configured, emit, type PremiseCases, stall, waiverOf } from "./premises.ts";

const cluster = (): Stream => new Stream().committed("a", "b");

/** A reassignment is replaced by one to brokers 1 and 2. */
function replaced(leader: number, isr: number[]): Stream {
  const lists = { replicas: [1, 2], addingReplicas: [2], removingReplicas: [], replaces: true };
  return emit(cluster().isr(leader, 1, isr), "ReassignmentStarted", lists);
}

function assign(stream: Stream, version: number, replicas: number[], lists: object = {}): Stream {
  const node = { version: 3, partitions: { 0: replicas }, ...lists, topic_id: stream.topicId };
  const data = JSON.stringify(node);
  const fence = { type: "check", path: "/controller_epoch", version: 0 } as const;
  const change = { type: "setData", path: "/brokers/topics/orders", data, version } as const;
  return stream.txn({ type: "multi", txns: [fence, change] });
}

/** Broker 3 leaves the assignment and stays in the ISR. A reassignment was adding these replicas. */
function canceled(adding: readonly number[]): Stream {
  return assign(assign(cluster(), 1, [1, 2, 3], { adding_replicas: { 0: adding } }), 2, [1, 2]);
}

/**
 * A reassignment removes broker 3 while it is out of sync. It then joins the ISR, and is left alone in it.
 * The arguments are the leader epochs when the reassignment completes and when broker 3 joins. It starts in epoch 1.
 */
function addedLate(completedIn: number, addedIn: number): Stream {
  const stream = assign(cluster().isr(1, 1, [1, 2]), 1, [1, 2, 3], {
    removing_replicas: { 0: [3] },
  });
  assign(stream.isr(1, completedIn, [1, 2]), 2, [1, 2]);
  return stream.isr(1, addedIn, [1, 2, 3]).isr(-1, addedIn + 1, [3]);
}

/** Broker 3 is outside the ISR, and copies one batch. */
function throttled({
  list = "0:3",
  broker = "3",
  rate = "10",
  isr = [1, 2],
  idleFor = 0,
}): string | null {
  const stream = configured(cluster(), { "follower.replication.throttled.replicas": list });
  const rates = { "follower.replication.throttled.rate": rate };
  stream.invariants.shadow.view.settings.commit({ type: "broker", name: broker }, rates);
  stream.isr(1, 0, isr).write(1, "c").fetch(3, 1).write(1, "d");
  stream.at += idleFor;
  return waiverOf(stream, "Convergence");
}

export const REASSIGNMENT_PREMISES: PremiseCases = {
  throttled: {
    "the replica is listed": (holds) => throttled({ list: holds ? "*" : "0:2,1:3" }),
    "its broker has a rate": (holds) => throttled({ broker: holds ? "3" : "2" }),
    "it has used up that rate": (holds) => throttled({ rate: holds ? "10" : "100000" }),
    "it still copies records": (holds) => throttled({ idleFor: holds ? 0 : 60_000_000 }),
    "no other replica is out of sync": (holds) => throttled({ isr: holds ? [1, 2] : [1] }),
  },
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
    "a removed replica joins the ISR before the next leader epoch": (premise) =>
      stall(addedLate(1, premise ? 1 : 2)),
    "the completion did not bump the leader epoch": (premise) =>
      stall(premise ? addedLate(1, 1) : addedLate(2, 2)),
  },
  "leader-reassigned-away": {
    "the new replicas lack the leader": (premise) => stall(replaced(premise ? 3 : 1, [1, 3])),
    "a replica of the new target is not in sync": (premise) =>
      stall(replaced(3, premise ? [1, 3] : [1, 2, 3])),
    "no other leader has been elected": (premise) =>
      stall(replaced(3, [1, 3]).isr(premise ? -1 : 1, 2, [1])),
  },
};
