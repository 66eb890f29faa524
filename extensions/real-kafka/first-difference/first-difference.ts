/**
 * Finds where a patched run parts from the unpatched one.
 *
 * The traces are compared for as long as their events come in the same order. A difference in content
 * outranks one in timing. Nothing is compared beyond that, because the runs then differ everywhere.
 */

import { isDeepStrictEqual } from "node:util";
import {
  EVENT_KINDS,
  type EventDifference,
  type FieldDifference,
} from "../../../src/campaign/results/patch-difference.ts";
import { abridged, differingFields } from "./fields.ts";
import type { TraceEvent } from "./trace.ts";

const MAX_FIELDS = 20;
/** Fields that follow the clock. */
const TIME_FIELD = /([tT]imestamp|Time|Ms|At|\bat)$/;

type Events = readonly TraceEvent[];

/** Returns null if the traces are the same. */
export function firstDifference(unpatched: Events, patched: Events): EventDifference | null {
  let shift: EventDifference | null = null;
  for (let i = 0; i < Math.max(unpatched.length, patched.length); i++) {
    const [left, right] = [unpatched[i], patched[i]];
    const isPair = left !== undefined && right !== undefined && streamOf(left) === streamOf(right);
    const fields = isPair ? fieldsOf(left, right) : [];
    if (shift === null) {
      if (isPair && fields.length === 0 && left.at === right.at) continue;
      shift = bestAtStart(unpatched.slice(i), patched.slice(i));
      if (shift.kind !== "timing") return shift;
    }
    if (!isPair) break;
    if (fields.some(isContent)) {
      return { ...describe("content", left, right, fields.filter(isContent)), shiftedAt: shift.at };
    }
  }
  return shift;
}

/** Ranks the events of the first instant. Each is paired with the other run's next event of its stream. */
function bestAtStart(unpatched: Events, patched: Events): EventDifference {
  const now = Math.min(unpatched[0]?.at ?? Infinity, patched[0]?.at ?? Infinity);
  const streams = new Set([...patched, ...unpatched].filter(({ at }) => at === now).map(streamOf));
  const found: EventDifference[] = [];
  for (const stream of streams) {
    const lefts = unpatched.filter((event) => streamOf(event) === stream);
    const rights = patched.filter((event) => streamOf(event) === stream);
    for (let i = 0; lefts[i]?.at === now || rights[i]?.at === now; i++) {
      found.push(compare(lefts[i], rights[i]));
    }
  }
  return found.reduce((best, next) => (rankOf(next) < rankOf(best) ? next : best));
}

/** An event that has at most changed its place within the instant comes last. */
function rankOf({ kind, unpatched, patched }: EventDifference): number {
  return EVENT_KINDS.indexOf(kind) + Number(kind === "timing" && unpatched?.at === patched?.at);
}

function compare(left: TraceEvent | undefined, right: TraceEvent | undefined): EventDifference {
  if (left === undefined || right === undefined)
    return describe(left ? "missing" : "added", left, right);
  const fields = fieldsOf(left, right);
  if (left.at === right.at && fields.length > 0) return describe("content", left, right, fields);
  if (!fields.some(isContent)) return describe("timing", left, right);
  return left.at < right.at ? compare(left, undefined) : compare(undefined, right);
}

function describe(
  kind: EventDifference["kind"],
  left: TraceEvent | undefined,
  right: TraceEvent | undefined,
  fields: readonly FieldDifference[] = [],
): EventDifference {
  const { at, name, node, to } = (right ?? left) as TraceEvent;
  const side = (event?: TraceEvent) =>
    event ? { at: event.at, value: abridged(decoded(event)) } : null;
  return {
    ...{ kind, at: Math.min(at, left?.at ?? at), name, node, ...(to && { to }) },
    ...{ fields: fields.slice(0, MAX_FIELDS), unpatched: side(left), patched: side(right) },
  };
}

function fieldsOf(left: TraceEvent, right: TraceEvent): FieldDifference[] {
  if (isDeepStrictEqual(left.value, right.value)) return [];
  const fields = differingFields(decoded(left), decoded(right));
  // The difference may be in a part that is not decoded.
  return fields.length > 0 ? fields : differingFields(left.value, right.value);
}

function decoded({ value, decode }: TraceEvent): unknown {
  return decode?.() ?? value;
}

function isContent({ path }: FieldDifference): boolean {
  return !TIME_FIELD.test(path);
}

function streamOf({ name, node, to }: TraceEvent): string {
  return `${name} ${node} ${to}`;
}
