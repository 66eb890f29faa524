/** RequestsAnswered: a request that waits in a broker is answered when its own timeout ends. */
import type { BrokerConfig } from "../../../model/kafka/config.ts";
import type { RequestFrame } from "../../../model/protocol/frame.ts";
import { MILLISECOND } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";
import { trackBrokers } from "./running-brokers.ts";

export const REQUEST_DUTIES = {
  guarantees: {
    RequestsAnswered: stepRule(
      "A broker answers each Fetch, DeleteRecords, non-transactional Produce and offset commit request within the timeout that applies to it.",
      "[REP-33], [REP-111], [GRP-51]",
      UNHINDERED,
    ),
  },
  watch: watchRequests,
} satisfies Invariants;

/** Returns null for a request that has no response, or whose wait no single timeout bounds. */
function timeoutMsOf(frame: RequestFrame, config: BrokerConfig): number | null {
  switch (frame.api) {
    case "Fetch":
      return frame.body.maxWaitMs;
    case "Produce":
      return frame.body.acks === 0 || frame.body.transactionalId ? null : frame.body.timeoutMs;
    case "DeleteRecords":
      return frame.body.timeoutMs;
    case "OffsetCommit":
    case "OffsetFetch":
    case "Heartbeat":
    case "ConsumerGroupHeartbeat":
    case "LeaveGroup":
      return config["offsets.commit.timeout.ms"];
    default:
      return null;
  }
}

function watchRequests(context: CheckContext): void {
  const deadlines = new Deadlines<RequestFrame>(context, "RequestsAnswered");
  const brokers = trackBrokers(context, deadlines, (broker) => broker);
  context.observers.onStep("RequestHandled", ({ frame, isDone }, node, since) => {
    if (isDone) return deadlines.end(node, frame, since);
    const state = brokers.get(node);
    const timeoutMs = state === undefined ? null : timeoutMsOf(frame, state.config);
    if (timeoutMs === null) return;
    const omission = () =>
      `broker ${state?.broker} has not answered a request (${frame.api}) from ${frame.clientId}`;
    deadlines.begin(node, frame, { since, within: timeoutMs * MILLISECOND, omission });
  });
}
