/** Finds the start and the end of a move in its partition's committed assignments. */
import {
  isBeingReassigned,
  targetReplicas,
} from "../../../model/kafka/controller/reassignment-lists.ts";
import type { Micros } from "../../../sim/index.ts";
import { isIndefinite } from "../health/operator-log.ts";
import type { Assigned, MoveOperation, Request } from "./action-log.ts";
import type { MoveCounts } from "./action-result.ts";

export interface MoveCourse {
  readonly ending: keyof MoveCounts;
  /** Infinity if it is unfinished. */
  readonly to: Micros;
  /** The assignments from its start on. Empty if it never started. */
  readonly assignments: readonly Assigned[];
}

/** `history` starts with the assignment that the request found. */
export function courseOf(
  request: Request<MoveOperation>,
  history: readonly Assigned[],
): MoveCourse {
  const assignments = sinceStart(request, history);
  const [start] = assignments;
  if (start === undefined) {
    const ending = request.error === null ? "unfinished" : "failed";
    return { ending, to: ending === "failed" ? request.to : Infinity, assignments };
  }
  const target = targetOf(start);
  const end = assignments.find(
    (one) =>
      one.assignment === null || !isBeingReassigned(one.assignment) || targetOf(one) !== target,
  );
  if (end === undefined) return { ending: "unfinished", to: Infinity, assignments };
  // A request that timed out has still moved its partition.
  const to = Math.max(end.at, request.to === Infinity ? request.from : request.to);
  return { ending: targetOf(end) === target ? "completed" : "superseded", to, assignments };
}

function sinceStart(
  { operation, to, error }: Request<MoveOperation>,
  history: readonly Assigned[],
): Assigned[] {
  if (error !== null && !isIndefinite(error)) return [];
  // Only the controller acts on a znode, which it may do long after the response.
  const isDecided = error === null && operation.kind === "reassign";
  const wanted = membersOf(operation.to);
  const begins = (one: Assigned, index: number): boolean =>
    targetOf(one) === wanted &&
    (index === 0 || targetOf(history[index - 1] as Assigned) !== wanted);
  // While the request was on its way, another move to the same brokers may have come and gone.
  const latest = history.findLastIndex((one, index) => one.at <= to && begins(one, index));
  const start = isDecided && latest >= 0 ? latest : history.findIndex(begins);
  // KRaft can keep removing the replicas that a replaced move was to remove [QCT-40].
  if (isDecided && to < Infinity && (history[start]?.at ?? Infinity) > to) {
    const accepted = history.findLastIndex(({ at }) => at <= to);
    const { assignment = null } = history[accepted] ?? {};
    if (accepted > 0 && assignment !== null && membersOf(assignment.replicas) === wanted)
      return history.slice(accepted);
  }
  return start < 0 ? [] : history.slice(start);
}

function targetOf({ assignment }: Assigned): string | null {
  return assignment && membersOf(targetReplicas(assignment));
}

function membersOf(brokers: readonly number[]): string {
  return brokers.toSorted((a, b) => a - b).join();
}
