/** Describes the moves that ran, although Kafka's own tool would not have started them as written. */
import { brokerName } from "../../../observe/state/roles.ts";
import { groupBy } from "../../../util/group-by.ts";
import { plural } from "../../../util/numbers.ts";
import { describeOperation, describePlan } from "../../../workloads/admin.ts";
import { isMove, throttleOfPlan } from "../../../workloads/plans.ts";
import { formatNodes } from "../spans/conditions.ts";
import { isOfMove, type MoveOperation, partitionOfMove, type Request } from "./action-log.ts";

type Plan = readonly Request<MoveOperation>[];

const TOOL = "kafka-reassign-partitions";

/** Plans with the same problem share a note. */
export function planNotes(requests: readonly Request[]): string[] {
  const moves = requests.filter(isOfMove).filter(({ operation }) => isMove(operation));
  const plans = [...groupBy(moves, ({ operation }) => operation.at).values()];
  const problems = plans
    .filter((plan) => plan.some(({ error, to }) => error === null && to < Infinity))
    .flatMap((plan) => problemsOf(plan).map((problem) => ({ plan, problem })));
  return [...groupBy(problems, ({ problem }) => problem)].map(([problem, alike]) => {
    const operations = alike[0].plan.map(({ operation }) => operation);
    const name =
      operations.length > 1
        ? describePlan(operations)
        : describeOperation(alike[0].plan[0].operation);
    const others = alike.length > 1 ? ` and ${plural(alike.length - 1, "other plan")}` : "";
    return `"${name}"${others} ran, but ${problem}`;
  });
}

function problemsOf(plan: Plan): string[] {
  const operations = plan.map(({ operation }) => operation);
  const throttled = operations.filter(isMove);
  const rates = new Set(throttled.flatMap(({ throttle }) => throttle ?? []));
  const failure = toolFailure(plan);
  return [
    ...(failure === null ? [] : [failure]),
    ...(rates.size > 1
      ? [
          `moves with the same at are one plan, so only the last throttle applies (${throttleOfPlan(throttled)} bytes/s)`,
        ]
      : []),
  ];
}

/** Says why Kafka's tool would start none of a plan's moves, or returns null. */
export function toolFailure(plan: Plan): string | null {
  const failure = whyToolFails(plan);
  return failure && `${TOOL} would ${failure}`;
}

/** Follows the order of the tool's own steps. */
function whyToolFails(plan: Plan): string | null {
  const partitions = groupBy(plan, ({ operation }) => partitionOfMove(operation));
  const repeated = [...partitions].find(([, moves]) => moves.length > 1);
  if (repeated !== undefined) return `reject a plan that has ${repeated[0]} twice`;
  const doubled = plan.find(({ operation: { to } }) => new Set(to).size < to.length);
  if (doubled !== undefined)
    return `reject the whole plan, because it names a replica of ${partitionOfMove(doubled.operation)} twice`;
  const absent = brokersOf(plan, "absent");
  if (absent !== null)
    return `fail with "Unknown broker id", because it moves replicas only to live brokers, and not to ${absent}`;
  const missing = plan.find(({ isMissing, error }) => isMissing && error !== null);
  if (missing !== undefined)
    return `reject the whole plan, because ${partitionOfMove(missing.operation)} does not exist`;
  const skipped = brokersOf(plan, "skipped");
  return (
    skipped &&
    `also set the throttle on ${skipped}. It waits for a broker that is down, and after a minute fails without starting a move`
  );
}

function brokersOf(plan: Plan, field: "absent" | "skipped"): string | null {
  const brokers = new Set(plan.flatMap((request) => request[field]));
  return brokers.size === 0 ? null : formatNodes([...brokers].map(brokerName));
}
