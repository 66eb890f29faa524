/** Sums up how long each action of the operator took, and what it waited for. */
import { isBeingReassigned } from "../../../model/kafka/controller/reassignment-lists.ts";
import { covered, type Span } from "../../../observe/spans.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import { groupBy } from "../../../util/group-by.ts";
import { describeOperation, describePlan } from "../../../workloads/admin.ts";
import { NO_ROOT } from "../outages/wait-for.ts";
import type { BlockedSpan } from "../outcome.ts";
import { type Evidence, type Instant, Period } from "../spans/instant.ts";
import { type ActionLog, isOfMove, type Request } from "./action-log.ts";
import type { ActionResult, ActionWait, MoveCounts } from "./action-result.ts";
import { controlPlaneTrouble, waitOfMove, waitOfRequest } from "./action-waits.ts";
import { courseOf, type MoveCourse } from "./move-course.ts";

/** A healthy move can take a follower's backoff of one second. */
export const HELD_UP_FROM: Micros = 2 * SECOND;

/** One request, and for a move what followed it. */
interface Part extends Span {
  readonly request: Request;
  readonly course: MoveCourse | null;
}

/** `end` is the end of the trial. */
export function actionResults(evidence: Evidence, end: Micros): ActionResult[] {
  const { actions } = evidence.watch;
  const parts = actions.requests
    .filter(({ from }) => from <= end)
    .map((request): Part => {
      const course = isOfMove(request)
        ? courseOf(request, actions.assignmentsSince(request))
        : null;
      return { request, course, from: request.from, to: course?.to ?? endOf(request, actions) };
    });
  const plans = groupBy(parts, ({ request: { operation } }) =>
    operation.kind === "reassign" ? operation.at : operation,
  );
  return [...plans.values()].map((plan) => resultOf(plan, evidence, end));
}

/** With ZooKeeper, the response to a deletion can come long before the topic is gone. */
function endOf({ operation, from, to, error }: Request, log: ActionLog): Micros {
  if (operation.kind !== "delete-topic") return to;
  const states = log.deletionStatesOf(operation.topic).filter(({ at }) => at >= from);
  const [first] = states;
  if (first === undefined || (error !== null && first.at > to)) return to;
  return Math.max(to, states.find(({ state }) => state === "done")?.at ?? Infinity);
}

function resultOf(
  parts: readonly [Part, ...Part[]],
  evidence: Evidence,
  end: Micros,
): ActionResult {
  const [{ from, course, request }] = parts;
  const operations = parts.map((part) => part.request.operation);
  const last = parts.reduce((latest, { to }) => Math.max(latest, to), from);
  const to = last > end ? null : last;
  const duration = (to ?? end) - from;
  const isHeldUp = to === null || duration >= HELD_UP_FROM;
  return {
    kind: request.operation.kind.replace("-by-znode", ""),
    operation: parts.length > 1 ? describePlan(operations) : describeOperation(request.operation),
    from,
    to,
    duration,
    error: parts.find((part) => part.request.error !== null)?.request.error ?? null,
    ...(course && { moves: countMoves(parts) }),
    waits: isHeldUp ? waitsOf(parts, evidence, end) : [],
  };
}

function countMoves(parts: readonly Part[]): MoveCounts {
  const counts = { completed: 0, superseded: 0, failed: 0, unfinished: 0 };
  for (const { course } of parts) if (course !== null) counts[course.ending]++;
  return counts;
}

function waitsOf(parts: readonly Part[], evidence: Evidence, end: Micros): ActionWait[] {
  const spans = parts.flatMap((part) =>
    new Period(evidence, { from: part.from, to: Math.min(part.to, end) })
      .divide((now) => ({
        state: "unknown",
        partition: "",
        description: waitOf(now, part) ?? NO_ROOT,
      }))
      .map((span): BlockedSpan & { readonly part: Part } => ({ ...span, part })),
  );
  return [...groupBy(spans, ({ description }) => description)]
    .map(([description, alike]) => ({
      description,
      from: alike.reduce((first, { from }) => Math.min(first, from), Infinity),
      duration: covered(alike),
      ...(alike[0].part.course && { moves: new Set(alike.map(({ part }) => part)).size }),
    }))
    .sort((a, b) => b.duration - a.duration);
}

function waitOf(now: Instant, { request, course }: Part): string | null {
  const { assignment = null } = now.latest(course?.assignments ?? []) ?? {};
  const isMoving = assignment !== null && isBeingReassigned(assignment);
  if (isMoving && isOfMove(request)) return waitOfMove(now, request.operation.of, assignment);
  if (course === null || now.isBefore(request.to)) return waitOfRequest(now, request);
  return controlPlaneTrouble(now) ?? "waiting for the controller to start the move";
}
