/** Tells each action of the operator, and what became of it if it was retried. */
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { type Action, formatError, type OperatorLog } from "../outcome/operator-log.ts";
import { PRIORITY, type Sentence } from "./sentence.ts";

const priority = PRIORITY.input;

export function operatorSentences({ timeline, actions }: OperatorLog): Sentence[] {
  const requests = timeline.map((event): Sentence => ({ ...event, kind: "operation", priority }));
  return [...requests, ...actions.flatMap(retrySentences)];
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
