/** RequestsValidated: each of the operator's probes has the outcome that the protocol prescribes. */
import type { Invariants } from "./invariant.ts";

/** After a fault, any request can get these from a server that is deposed, cut off or behind. */
const TRANSIENT: readonly string[] = [
  "NOT_CONTROLLER",
  "NOT_LEADER_OR_FOLLOWER",
  "UNKNOWN_TOPIC_OR_PARTITION",
  "REQUEST_TIMED_OUT",
  "KAFKA_STORAGE_ERROR",
  "UNKNOWN_SERVER_ERROR",
];

export const VALIDATION = {
  guarantees: {
    RequestsValidated: {
      description:
        "An invalid request is rejected with the right error, and neither it nor a dry run changes anything.",
      source: "KIP-4, KIP-195, KIP-226, KIP-339, KIP-455, [LOG-10], [ZOP-2]",
      promisedWhen: "ZooKeeper has lost no committed transaction",
      clauses: [],
      modelOnly: "for requests to ZooKeeper",
    },
  },
  watch({ observers, zooKeeper, check }) {
    const validated = check("RequestsValidated");
    observers.onStep("ProbeAnswered", ({ request, outcome, expected }, _node, at) => {
      if (zooKeeper.forgotten.length > 0 || TRANSIENT.includes(outcome)) return;
      validated.evaluated++;
      if (expected.includes(outcome)) return;
      validated.fail(at, `${request} returned ${outcome} instead of ${expected.join(" or ")}`);
    });
  },
} satisfies Invariants;
