/** Finds the actions that did not happen, because Kafka rejected them or its own tool would have. */
import { describeOperation } from "../../workloads/admin.ts";
import type { Assembly } from "../assembly.ts";
import { isOfMove } from "../outcome/actions/action-log.ts";
import {
  type ActionPart,
  describeParts,
  partsByEntry,
  plansAmong,
} from "../outcome/actions/action-results.ts";
import { toolFailure } from "../outcome/actions/plan-notes.ts";
import { isIndefinite } from "../outcome/health/operator-log.ts";

/** Returns a sentence for each of them, by the position of its entry in `admin`. */
export function rejectedActions({
  watch,
  procedures,
}: Pick<Assembly, "watch" | "procedures">): Map<number, string> {
  const byEntry = partsByEntry(watch.actions, procedures.operations);
  const reasons = new Map<ActionPart, string>();
  for (const plan of plansAmong(byEntry.filter((part) => part !== undefined))) {
    const moves = plan.map(({ request }) => request).filter(isOfMove);
    const refusal = moves[0]?.operation.kind === "reassign" ? toolFailure(moves) : null;
    for (const part of plan) {
      const reason =
        whyRejected(part) ?? (refusal && `"${describeParts(plan)}" would not start: ${refusal}`);
      if (reason !== null) reasons.set(part, reason);
    }
  }
  return new Map(
    byEntry.flatMap((part, index) => {
      const reason = part && reasons.get(part);
      return reason === undefined ? [] : [[index, reason] as const];
    }),
  );
}

/** An attempt without a result may have done what a later one is rejected for. */
function whyRejected({ request: { operation, error, failures } }: ActionPart): string | null {
  const errors = [error ?? "", ...failures.map((failure) => failure.error)];
  // The operator waits for enough brokers, but Kafka's tool does not.
  const rejection = error ?? errors.find((one) => one === "INVALID_REPLICATION_FACTOR");
  if (rejection === undefined || errors.some(isIndefinite)) return null;
  return `"${describeOperation(operation)}" was rejected: ${rejection}`;
}
