/** Records the operator's actions and how each one ended. */

import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { adminOperations } from "../../scenario/validation/admin-operations.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import {
  type AdminObservation,
  type AdminOperation,
  describeOperation,
} from "../../workloads/admin.ts";
import type { TimelineEvent } from "../events.ts";

export interface Action {
  readonly at: Micros;
  readonly operation: string;
  /** Kafka's name for the error, null on success, and undefined while the action is in progress. */
  error?: string | null;
  endedAt?: Micros;
  /** The attempts that failed. */
  readonly failures: { readonly at: Micros; readonly error: string }[];
}

/** After these errors, the operator does not know whether the action took effect. */
const INDEFINITE = /TIMED_OUT|TIMEOUT|NETWORK_EXCEPTION|DISCONNECT/;

export class OperatorLog {
  readonly actions: Action[] = [];
  /** The attempts that did not fail. */
  #attempts: {
    readonly operation: AdminOperation;
    readonly event: TimelineEvent;
    endedAt: Micros;
  }[] = [];
  /** When each broker last started. */
  readonly #started = new Map<number, Micros>();

  constructor(observers: Observers) {
    observers.on("BrokerStarting", ({ broker }, _node, at) => void this.#started.set(broker, at));
    observers.on("AdminRequested", ({ operation }, _node, at) => {
      this.actions.push({ at, operation, failures: [] });
    });
    observers.onStep("OperationAttempted", ({ operation, description, outcome }, _node, at) => {
      const attempt = this.#attempts.findLast((one) => one.operation === operation);
      const action = this.actions.findLast((one) => one.operation === description);
      if (outcome !== null && outcome !== "NONE") action?.failures.push({ at, error: outcome });
      if (outcome === null) {
        const event = { at: action?.at ?? at, description: `operator: ${description}` };
        this.#attempts.push({ operation: operation as AdminOperation, event, endedAt: Infinity });
      } else if (attempt && (outcome === "NONE" || INDEFINITE.test(outcome))) attempt.endedAt = at;
      else this.#attempts = this.#attempts.filter((one) => one !== attempt);
    });
    observers.on<AdminObservation & { readonly kind: "AdminEnded" }>(
      "AdminEnded",
      (ended, _node, at) => {
        const action = this.actions.find(
          ({ operation, error }) => operation === ended.operation && error === undefined,
        );
        if (action === undefined) return;
        action.error = ended.error;
        action.endedAt = at;
      },
    );
  }

  get timeline(): TimelineEvent[] {
    return this.actions.map(({ at, operation, error }) => ({
      at,
      description: `operator: ${operation}${error ? ` (${formatError(error)})` : ""}`,
    }));
  }

  /** Returns the last matching operation that had been requested by then. */
  last(at: Micros, matches: (operation: AdminOperation) => boolean): TimelineEvent | undefined {
    return this.#attempts.findLast((one) => one.event.at <= at && matches(one.operation))?.event;
  }

  /** Returns the requests to start or cancel a reassignment of the partition. */
  reassigning(name: string): TimelineEvent[] {
    return this.#attempts.flatMap(({ operation, event }) => {
      const moves =
        operation.kind === "reassign" ||
        operation.kind === "reassign-by-znode" ||
        operation.kind === "cancel-reassignment";
      return moves && `${operation.of.topic}-${operation.of.partition}` === name ? [event] : [];
    });
  }

  /** Returns the request for an election in the partition that was in progress at that time. */
  electing(name: string, at: Micros): TimelineEvent | undefined {
    return this.#attempts.findLast(
      ({ operation, event, endedAt }) =>
        operation.kind === "elect" &&
        event.at <= at &&
        at <= endedAt &&
        (operation.of?.some(({ topic, partition }) => `${topic}-${partition}` === name) ?? true),
    )?.event;
  }

  /** For each of a scenario's `admin` entries, describes why it did not succeed, or gives null. */
  problemsOf(entries: readonly AdminEntry[]): (string | null)[] {
    const problems = entries.map((): string | null => null);
    const unmatched = [...this.actions];
    const planned = entries
      .flatMap((entry, index) =>
        adminOperations([entry]).map((operation) => ({ operation, index })),
      )
      .sort((a, b) => a.operation.at - b.operation.at);
    for (const { operation, index } of planned) {
      const name = describeOperation(operation);
      const position = unmatched.findIndex((action) => action.operation === name);
      const [action] = position < 0 ? [] : unmatched.splice(position, 1);
      if (action === undefined)
        problems[index] ??= `"${name}" never ran: the load had already ended`;
      else if (action.error) problems[index] ??= `"${name}" was ${formatError(action.error)}`;
      else if (
        operation.kind === "reconfigure" &&
        (this.#started.get(operation.broker) ?? 0) < action.at
      )
        problems[index] ??= `"${name}" never took effect: the broker did not start again`;
    }
    return problems;
  }
}

export function formatError(error: string): string {
  return `${INDEFINITE.test(error) ? "not confirmed" : "rejected"}: ${error}`;
}
