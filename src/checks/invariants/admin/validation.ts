/** RequestsValidated: each of the operator's probes has the outcome that the protocol prescribes. */

import type { Micros } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { AFTER_METADATA_LOSS } from "../lost-metadata.ts";
import { onDisturbance, QuietPeriod } from "../quiet-period.ts";

/** After a fault, any request can get these from a server that is deposed, cut off or behind. */
const TRANSIENT: readonly string[] = [
  "NOT_CONTROLLER",
  "NOT_LEADER_OR_FOLLOWER",
  "UNKNOWN_TOPIC_OR_PARTITION",
  "REQUEST_TIMED_OUT",
  "UNKNOWN_SERVER_ERROR",
];

export const VALIDATION = {
  guarantees: {
    RequestsValidated: {
      description:
        "An invalid request is rejected with the right error, and neither it nor a dry run changes anything. Each request of a script gets the response that follows from the earlier ones.",
      source: "KIP-4, KIP-195, KIP-226, KIP-339, KIP-455, [LOG-10], [ZOP-2]",
      promisedWhen:
        "ZooKeeper has lost no committed transaction; near a fault or a failover, a request may get a transient error instead; scripts are checked until the first fault or operator action",
      clauses: [],
      modelOnly: "for requests to ZooKeeper",
    },
  },
  watch(context) {
    const { observers, zooKeeper, check } = context;
    const isExplained = watchDisturbances(context);
    const isCalm = watchCalm(context);
    const validated = check("RequestsValidated");
    zooKeeper.onForgotten(() => validated.suspend(AFTER_METADATA_LOSS));
    observers.onStep("ProbeAnswered", ({ request, outcome, expected, needsCalm }, _node, at) => {
      if (needsCalm && !isCalm()) return;
      if (zooKeeper.forgotten.length > 0 || isExplained(outcome, at)) return;
      if (validated.holds(expected.includes(outcome))) return;
      const observed = `${request} returned ${outcome} instead of ${expected.join(" or ")}`;
      // Whatever keeps the whole cluster from recovering also makes a transient error last.
      validated.fail(
        at,
        failure(outcome, observed),
        TRANSIENT.includes(outcome) ? { excusedAs: "Convergence" } : {},
      );
    });
  },
} satisfies Invariants;

/** Returns a test of whether the trial has had no fault yet, and no operator action that changes anything. */
function watchCalm({ observers }: CheckContext): () => boolean {
  let isCalm = true;
  onDisturbance(observers, () => {
    isCalm = false;
  });
  observers.onStep("OperationAttempted", ({ operation: { kind } }) => {
    isCalm &&= kind === "probe" || kind === "describe";
  });
  return () => isCalm;
}

/** Returns a test of whether something has happened recently that can cause an error. */
function watchDisturbances({
  observers,
  effectsOf,
  kafka,
  facts,
}: CheckContext): (error: string, at: Micros) => boolean {
  const recovery = Math.max(facts.patience.commit, facts.patience.election);
  const quiet = new QuietPeriod(observers);
  /** A log directory stays offline until its node restarts. */
  const offline = new Set<number>();
  let hasDiskFailed = false;
  let changedAt: Micros = 0;
  observers.on("FaultStarted", ({ fault }) => {
    hasDiskFailed ||= effectsOf(fault).disk?.rejectsWrites !== undefined;
  });
  observers.on("LogDirectoryFailed", (_, node) => {
    hasDiskFailed = true;
    offline.add(node);
  });
  observers.on("NodeStarted", (_, node, at) => {
    if (offline.delete(node)) changedAt = at;
  });
  // An operator can cause these without any fault.
  observers.on("ControllerResigned", (_, _node, at) => {
    changedAt = at;
  });
  kafka.view.onRegistration((_broker, isLive, at) => {
    if (!isLive) changedAt = at;
  });
  return (error, at) => {
    const since = Math.max(quiet.since, changedAt);
    const isNear = offline.size > 0 || (since > 0 && at - since < recovery);
    return isNear && (error === "KAFKA_STORAGE_ERROR" ? hasDiskFailed : TRANSIENT.includes(error));
  };
}
