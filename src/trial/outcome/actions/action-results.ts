/** Sums up how long each action of the operator took, and what it waited for. */
import { isBeingReassigned } from "../../../model/kafka/controller/reassignment-lists.ts";
import { covered, type Span } from "../../../observe/spans.ts";
import type { Micros } from "../../../sim/index.ts";
import { groupBy } from "../../../util/group-by.ts";
import { sum } from "../../../util/numbers.ts";
import { type AdminOperation, describeOperation, describePlan } from "../../../workloads/admin.ts";
import type { CopyProgress } from "../../progress/copies.ts";
import { NO_ROOT } from "../outages/wait-for.ts";
import type { BlockedSpan } from "../outcome.ts";
import { HELD_UP_FROM } from "../procedure-time.ts";
import { type Evidence, type Instant, Period } from "../spans/instant.ts";
import { type ActionLog, isOfMove, partitionOfMove, type Request } from "./action-log.ts";
import type { ActionResult, ActionWait, MoveCounts } from "./action-result.ts";
import { controlPlaneTrouble, waitOfMove, waitOfRequest } from "./action-waits.ts";
import { courseOf, type MoveCourse } from "./move-course.ts";

/** One request, and for a move what followed it. `to` is Infinity until it has ended. */
export interface ActionPart extends Span {
  readonly request: Request;
  readonly course: MoveCourse | null;
}

export interface EndOfLoad {
  readonly at: Micros;
  /** How far each replica was that was out of sync. */
  readonly copies: readonly (CopyProgress & { partition: string; broker: number })[];
}

/** `end` is the end of the trial. */
export function actionResults(evidence: Evidence, end: Micros, load: EndOfLoad): ActionResult[] {
  const parts = partsIn(evidence.watch.actions).filter(({ from }) => from <= end);
  return plansAmong(parts).map((plan) => resultOf(plan, evidence, end, load));
}

export function partsIn(log: ActionLog): ActionPart[] {
  return log.requests.map((request) => {
    const course = isOfMove(request) ? courseOf(request, log.assignmentsSince(request)) : null;
    return { request, course, from: request.from, to: course?.to ?? endOf(request, log) };
  });
}

/** Finds the part of each of these operations, which is undefined if it has not begun. */
export function partsByEntry(
  log: ActionLog,
  operations: readonly (AdminOperation | null)[],
): (ActionPart | undefined)[] {
  const keyOf = (operation: AdminOperation): string =>
    `${operation.at} ${describeOperation(operation)}`;
  const parts = groupBy(partsIn(log), ({ request }) => keyOf(request.operation));
  return operations.map((operation) =>
    operation ? parts.get(keyOf(operation))?.shift() : undefined,
  );
}

/** The moves that have the same time are one plan. Any other action is alone in its list. */
export function plansAmong(parts: readonly ActionPart[]): [ActionPart, ...ActionPart[]][] {
  const plans = groupBy(parts, ({ request: { operation } }) =>
    operation.kind === "reassign" ? operation.at : operation,
  );
  return [...plans.values()];
}

export function describeParts(parts: readonly [ActionPart, ...ActionPart[]]): string {
  const operations = parts.map(({ request }) => request.operation);
  return parts.length > 1
    ? describePlan(operations)
    : describeOperation(parts[0].request.operation);
}

/** How far the moves among these parts were when the load ended, or undefined if none was copying. */
export function progressOfParts(
  parts: readonly ActionPart[],
  load: EndOfLoad,
): CopyProgress | undefined {
  const moved = new Set(
    parts.flatMap(({ request, to }) =>
      to > load.at && isOfMove(request) ? partitionOfMove(request.operation) : [],
    ),
  );
  const own = load.copies.filter(({ partition }) => moved.has(partition));
  const left = sum(own.map((copy) => copy.left));
  return left === 0 ? undefined : { copied: sum(own.map(({ copied }) => copied)), left };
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
  parts: readonly [ActionPart, ...ActionPart[]],
  evidence: Evidence,
  trialEnd: Micros,
  load: EndOfLoad,
): ActionResult {
  const [{ from, course, request }] = parts;
  const last = parts.reduce((latest, { to }) => Math.max(latest, to), from);
  // The end of the load does not shorten a request that takes a few round trips.
  const isSlow = course !== null || last - from >= HELD_UP_FROM;
  const isShortened = isSlow && from <= load.at && load.at < last && last <= trialEnd;
  const end = isShortened ? load.at : trialEnd;
  const to = last > end ? null : last;
  const duration = (to ?? end) - from;
  const isHeldUp = to === null || duration >= HELD_UP_FROM;
  const progress = progressOfParts(parts, load);
  return {
    kind: request.operation.kind.replace("-by-znode", ""),
    operation: describeParts(parts),
    from,
    to,
    duration,
    ...(isShortened && { endedAfterLoad: last }),
    ...(progress && { progress }),
    error: parts.find((part) => part.request.error !== null)?.request.error ?? null,
    ...(course && { moves: countMoves(parts, end) }),
    waits: isHeldUp ? waitsOf(parts, evidence, end) : [],
  };
}

function countMoves(parts: readonly ActionPart[], end: Micros): MoveCounts {
  const counts = { completed: 0, superseded: 0, failed: 0, unfinished: 0 };
  for (const { course, to } of parts)
    if (course !== null) counts[to > end ? "unfinished" : course.ending]++;
  return counts;
}

function waitsOf(parts: readonly ActionPart[], evidence: Evidence, end: Micros): ActionWait[] {
  const spans = parts.flatMap((part) =>
    new Period(evidence, { from: part.from, to: Math.min(part.to, end) })
      .divide((now) => ({
        state: "unknown",
        partition: "",
        description: waitOf(now, part) ?? NO_ROOT,
      }))
      .map((span): BlockedSpan & { readonly part: ActionPart } => ({ ...span, part })),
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

function waitOf(now: Instant, { request, course }: ActionPart): string | null {
  const { assignment = null } = now.latest(course?.assignments ?? []) ?? {};
  const isMoving = assignment !== null && isBeingReassigned(assignment);
  if (isMoving && isOfMove(request)) return waitOfMove(now, request.operation.of, assignment);
  if (course === null || now.isBefore(request.to)) return waitOfRequest(now, request);
  return controlPlaneTrouble(now) ?? "waiting for the controller to start the move";
}
