/** Records the operator's actions and how each one ended. */

import type { AdminEntry } from "../../../scenario/schema/admin-schema.ts";
import { adminOperations } from "../../../scenario/validation/admin-operations.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { groupBy } from "../../../util/group-by.ts";
import { listOf } from "../../../util/maps.ts";
import { type AdminOperation, describeOperation, describePlan } from "../../../workloads/admin.ts";
import { isMove } from "../../../workloads/plans.ts";
import type { TimelineEvent } from "../../events.ts";

export interface Action {
  readonly at: Micros;
  readonly operation: string;
  /** The operation that it describes. */
  request?: AdminOperation;
  /** Kafka's name for the error, null on success, and undefined while the action is in progress. */
  error?: string | null;
  endedAt?: Micros;
  /** Set once an attempt has succeeded. */
  isAccepted?: true;
  /** The attempts that failed. */
  readonly failures: { readonly at: Micros; readonly error: string }[];
}

/** More moves than this are summed. */
export const MOVES_LISTED = 3;

/** An attempt that has not definitely failed. */
interface Attempt {
  readonly operation: AdminOperation;
  readonly event: TimelineEvent;
  endedAt: Micros;
}

/** Why an operation did not succeed, as a predicate. */
interface Problem {
  readonly operation: AdminOperation;
  /** The position of its entry in `admin`. */
  readonly index: number;
  readonly predicate: string;
  /** Undefined if it never ran. */
  readonly action: Action | undefined;
  /** Absent if Kafka has answered it, although with an error. */
  readonly kind?: "late" | "unanswered" | "needs-restart";
}

export class OperatorLog {
  readonly actions: Action[] = [];
  /** In the order of their start. */
  readonly #attempts = new Set<Attempt>();
  /** The attempts to start or cancel a reassignment, by partition, including those that failed. */
  readonly #moves = new Map<string, Attempt[]>();
  readonly #elections: Attempt[] = [];
  /** When each broker last started. */
  readonly #started = new Map<number, Micros>();

  constructor(observers: Observers) {
    const byDescription = new Map<string, Action[]>();
    const latest = new Map<object, Attempt>();
    observers.on("BrokerStarting", ({ broker }, _node, at) => void this.#started.set(broker, at));
    observers.on("AdminRequested", ({ operation }, _node, at) => {
      const action = { at, operation, failures: [] };
      this.actions.push(action);
      listOf(byDescription, operation).push(action);
    });
    observers.onStep("OperationAttempted", ({ operation, description, outcome }, _node, at) => {
      const attempt = latest.get(operation);
      const action = byDescription.get(description)?.at(-1);
      if (outcome !== null && outcome !== "NONE") action?.failures.push({ at, error: outcome });
      if (outcome === "NONE" && action !== undefined) action.isAccepted = true;
      if (outcome === null) {
        const request = operation as AdminOperation;
        if (action !== undefined) action.request ??= request;
        const event = { at: action?.at ?? at, description: `operator: ${description}` };
        latest.set(operation, this.#add({ operation: request, event, endedAt: Infinity }));
      } else if (attempt && (outcome === "NONE" || isIndefinite(outcome))) attempt.endedAt = at;
      else if (attempt) this.#attempts.delete(attempt);
    });
    observers.on("AdminEnded", (ended, _node, at) => {
      const action = byDescription.get(ended.operation)?.find(({ error }) => error === undefined);
      if (action === undefined) return;
      action.error = ended.error;
      action.endedAt = at;
    });
  }

  #add(attempt: Attempt): Attempt {
    const { operation } = attempt;
    this.#attempts.add(attempt);
    if (operation.kind === "elect") this.#elections.push(attempt);
    if (
      operation.kind === "reassign" ||
      operation.kind === "reassign-by-znode" ||
      operation.kind === "cancel-reassignment"
    )
      listOf(this.#moves, `${operation.of.topic}-${operation.of.partition}`).push(attempt);
    return attempt;
  }

  get timeline(): TimelineEvent[] {
    return this.actions.map(({ at, operation, error }) => ({
      at,
      description: `operator: ${operation}${error ? ` (${formatError(error)})` : ""}`,
    }));
  }

  /** Returns the last matching operation that had been requested by then. */
  last(at: Micros, matches: (operation: AdminOperation) => boolean): TimelineEvent | undefined {
    return [...this.#attempts].findLast((one) => one.event.at <= at && matches(one.operation))
      ?.event;
  }

  /** Returns the requests to start or cancel a reassignment of the partition. */
  reassigning(name: string): TimelineEvent[] {
    const attempts = this.#moves.get(name) ?? [];
    return attempts.filter((attempt) => this.#attempts.has(attempt)).map(({ event }) => event);
  }

  /** Returns the request for an election in the partition that was in progress at that time. */
  electing(name: string, at: Micros): TimelineEvent | undefined {
    return this.#elections.findLast((attempt) => {
      const { operation, event, endedAt } = attempt;
      return (
        this.#attempts.has(attempt) &&
        operation.kind === "elect" &&
        event.at <= at &&
        at <= endedAt &&
        (operation.of?.some(({ topic, partition }) => `${topic}-${partition}` === name) ?? true)
      );
    })?.event;
  }

  /** For each of a scenario's `admin` entries, describes why it did not succeed, or gives null. */
  problemsOf(entries: readonly AdminEntry[]): (string | null)[] {
    const problems = entries.map((): string | null => null);
    for (const { operation, index, predicate, kind } of this.#problems(entries))
      if (kind !== undefined || !entries[index]?.mayFail)
        problems[index] = `"${describeOperation(operation)}" ${predicate}`;
    return problems;
  }

  /** Returns the operations of a scenario's `admin` entries that did not take place. */
  unanswered(
    entries: readonly AdminEntry[],
  ): (Required<Problem> & { readonly sentence: string })[] {
    return this.#problems(entries).flatMap(({ kind, ...problem }) => {
      const sentence = `"${describeOperation(problem.operation)}" ${problem.predicate}`;
      return kind === undefined ? [] : { ...problem, kind, sentence };
    });
  }

  /** Like `problemsOf`, but many moves with the same problem share a sentence. */
  notesOf(entries: readonly AdminEntry[]): string[] {
    const problems = this.#problems(entries).sort((a, b) => a.index - b.index);
    const groups = groupBy(problems, (problem) =>
      isMove(problem.operation) ? problem.predicate : problem,
    );
    return [...groups.values()].flatMap((alike) => {
      const operations = alike.map(({ operation }) => operation);
      const names =
        alike.length > MOVES_LISTED
          ? [describePlan(operations)]
          : operations.map(describeOperation);
      return names.map((name) => `"${name}" ${alike[0].predicate}`);
    });
  }

  #problems(entries: readonly AdminEntry[]): Problem[] {
    const unmatched = groupBy(this.actions, ({ operation }) => operation);
    return entries
      .flatMap((entry, index) =>
        adminOperations([entry]).map((operation) => ({ operation, index })),
      )
      .sort((a, b) => a.operation.at - b.operation.at)
      .flatMap(({ operation, index }) => {
        const action = unmatched.get(describeOperation(operation))?.shift();
        const why = this.#whyFailed(operation, action);
        return why === null ? [] : { operation, index, action, ...why };
      });
  }

  #whyFailed(
    operation: AdminOperation,
    action: Action | undefined,
  ): Pick<Problem, "predicate" | "kind"> | null {
    if (action === undefined)
      return { predicate: "never ran: the load had already ended", kind: "late" };
    const { error, failures, isAccepted } = action;
    const isAnswered = isAccepted || failures.some((failure) => isAnswer(failure.error));
    if (error === undefined && !isAnswered)
      return { predicate: "got no answer", kind: "unanswered" };
    if (error) {
      const predicate = `was ${formatError(error)}`;
      return !isAnswer(error) && !isAccepted ? { predicate, kind: "unanswered" } : { predicate };
    }
    const isPending =
      operation.kind === "reconfigure" && (this.#started.get(operation.broker) ?? 0) < action.at;
    const predicate = "never took effect: the broker did not start again";
    return isPending ? { predicate, kind: "needs-restart" } : null;
  }
}

/** After these errors, the operator does not know whether the action took effect. */
export function isIndefinite(error: string): boolean {
  return /TIMED_OUT|TIMEOUT|NETWORK_EXCEPTION|DISCONNECT/.test(error);
}

/** Kafka itself sends `REQUEST_TIMED_OUT`. The other indefinite errors are the client's. */
function isAnswer(error: string): boolean {
  return error === "REQUEST_TIMED_OUT" || !isIndefinite(error);
}

export function formatError(error: string): string {
  return `${isIndefinite(error) ? "not confirmed" : "rejected"}: ${error}`;
}
