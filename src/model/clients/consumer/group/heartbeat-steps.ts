/** Reports the heartbeats of both group protocols to the invariants. */
import type { ProcessContext } from "../../../../sim/index.ts";
import type { MemberHeartbeatAccepted, MemberHeartbeatTried } from "../../steps.ts";

export function reportAccepted(
  context: ProcessContext,
  consumer: string,
  intervalMs: number,
): void {
  context.observeStep<MemberHeartbeatAccepted>({
    kind: "MemberHeartbeatAccepted",
    consumer,
    intervalMs,
  });
}

export function reportTried(context: ProcessContext, consumer: string): void {
  context.observeStep<MemberHeartbeatTried>({ kind: "MemberHeartbeatTried", consumer });
}
