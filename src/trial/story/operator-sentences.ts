/** Tells each action of the operator, and what became of it if it was retried. */
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { describePlan } from "../../workloads/admin.ts";
import {
  type Action,
  formatError,
  MOVES_LISTED,
  type OperatorLog,
} from "../outcome/health/operator-log.ts";
import { PRIORITY, type Sentence } from "./sentence.ts";

const priority = PRIORITY.input;

export function operatorSentences({ timeline, actions }: OperatorLog): Sentence[] {
  const plans = groupBy(actions, ({ at, request }) => (request?.kind === "reassign" ? at : null));
  const large = [...plans].flatMap(([at, moves]) =>
    at !== null && moves.length > MOVES_LISTED ? [moves] : [],
  );
  const summed = new Set(large.flat());
  const requests = timeline.map(
    (event, i): Sentence => ({
      ...event,
      kind: "operation",
      priority: summed.has(actions[i] as Action) ? PRIORITY.minor : priority,
    }),
  );
  return [...large.map(planSentence), ...requests, ...actions.flatMap(retrySentences)];
}

function planSentence(moves: readonly [Action, ...Action[]]): Sentence {
  const plan = describePlan(moves.flatMap(({ request }) => request ?? []));
  const { length } = moves.filter(({ error }) => error);
  const failed = length === 0 ? "" : ` (${plural(length, "request")} failed)`;
  return {
    at: moves[0].at,
    kind: "operation",
    description: `operator: ${plan}${failed}`,
    priority,
  };
}

function retrySentences({ operation, failures, error, endedAt = 0 }: Action): Sentence[] {
  if (failures.length <= (error ? 1 : 0)) return [];
  // The action's own sentence has its arguments.
  const name = `"${operation.split(",")[0]}"`;
  const rejections = [...groupBy(failures, (failure) => failure.error)].map(
    ([code, same]): Sentence => {
      const description = `${name} is ${formatError(code)} (${plural(same.length, "attempt")})`;
      return { at: same[0].at, kind: "rejection", description, priority };
    },
  );
  if (error !== null) return rejections;
  return [
    ...rejections,
    { at: endedAt, kind: "repair", description: `${name} succeeds on a retry`, priority },
  ];
}
