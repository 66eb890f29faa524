/** Runs several jobs on one thread. */

import type { Problem } from "../../scenario/scenario-error.ts";
import { VariantError } from "../../trial/variant/variant.ts";
import { type Job, type JobEvent, turnOf } from "../engine/inquiry.ts";
import { isAllocationFailure, isHeapNearlyFull } from "./memory-limit.ts";

/** Errors lose their class when they cross threads, so a mistake in a variant also travels as data. */
export interface JobFailure {
  readonly kind: "failed";
  readonly error: unknown;
  readonly inVariant: Pick<VariantError, "file" | "problems"> | null;
}

export interface JobMessage {
  /** The job's index among those of all inquiries. */
  readonly job: number;
  readonly event:
    | JobEvent
    | JobFailure
    | { readonly kind: "finished" | "out-of-memory" | "not-loaded" };
}

/** Every job gets to each turn before any goes further. `own` has the indexes of those to run. */
export function* interleave(
  jobs: readonly Job[],
  own: readonly number[],
  isCanceled: (job: number) => boolean,
): Generator<JobMessage, void, void> {
  const running = new Set(own.map((job) => ({ job, turn: 0, events: (jobs[job] as Job).run() })));
  while (running.size > 0) {
    const next = [...running].reduce((best, other) => (other.turn < best.turn ? other : best));
    const event = isCanceled(next.job) ? null : advance(next.events);
    if (event?.kind === "progress") next.turn = turnOf(event);
    else if (event?.kind !== "report") running.delete(next);
    if (event !== null) yield { job: next.job, event };
  }
}

function advance(events: Iterator<JobEvent, void>): JobMessage["event"] {
  if (isHeapNearlyFull()) return { kind: "out-of-memory" };
  try {
    const next = events.next();
    return next.done ? { kind: "finished" } : next.value;
  } catch (error) {
    return isAllocationFailure(error) ? { kind: "out-of-memory" } : failureOf(error);
  }
}

export function failureOf(error: unknown): JobFailure {
  const inVariant =
    error instanceof VariantError ? { file: error.file, problems: error.problems } : null;
  return { kind: "failed", error, inVariant };
}

export function errorOf({ error, inVariant }: JobFailure): unknown {
  if (inVariant === null || error instanceof VariantError) return error;
  const [{ line, field, message }, ...others] = inVariant.problems as [Problem, ...Problem[]];
  return new VariantError(inVariant.file, line, field, message, others);
}
