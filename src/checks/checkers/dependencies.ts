/**
 * The dependency graph between ops, derived from their sends and polls.
 *
 * A wr edge means that the next op polled a value that this one sent. A ww edge means that the next
 * op's value follows this one's in a log. There are no rw edges: consumers read a log
 * incrementally, so not polling a record proves nothing.
 */

import type { Evidence } from "./findings.ts";
import { Digraph, type Edge } from "./graph.ts";

/**
 * An edge label encodes a row: in `reads` for a wr edge, and the later row in `sends` for a ww
 * edge.
 */
const readLabel = (row: number) => row * 2;
const writeLabel = (row: number) => row * 2 + 1;
const rowOf = (label: number) => Math.floor(label / 2);
export const isRead = (label: number) => label % 2 === 0;

/** Which polls count: only read_committed ones, or all. */
export type Readers = "committed" | "all";

export function dependencyGraph(
  evidence: Evidence,
  reasons: { readonly wr: boolean; readonly ww: boolean },
  readers: Readers = "all",
): Digraph {
  const graph = new Digraph(evidence.history.ops.length);
  if (reasons.ww) linkWrites(evidence, graph);
  if (reasons.wr) linkReads(evidence, graph, { dropDeadEnds: false, readers });
  return graph;
}

/** Returns only the wr edges that could be part of a cycle. Most histories have none. */
export function circularReads(evidence: Evidence, readers: Readers): Digraph {
  const graph = new Digraph(evidence.history.ops.length);
  linkReads(evidence, graph, { dropDeadEnds: true, readers });
  return graph;
}

/** Returns the op that sent a polled value if that send must have committed, and otherwise -1. */
export function writerOfRead({ history, committed }: Evidence, row: number): number {
  const writerRow = history.writerOf[history.reads.value[row]!]!;
  return writerRow < 0 || committed[writerRow] !== 1 ? -1 : history.sends.op[writerRow]!;
}

/**
 * Adds an edge from writer to reader for each committed value. The reader's outcome does not
 * matter: polls are always valid, and an op whose sends did not commit has no outgoing edges.
 */
function linkReads(
  evidence: Evidence,
  graph: Digraph,
  options: { readonly dropDeadEnds: boolean; readonly readers: Readers },
): void {
  const { reads, sends, ops, readsUncommitted } = evidence.history;
  const leaveOut = options.readers === "committed" && ops.uncommitted.size > 0;
  for (let row = 0; row < reads.op.length; row++) {
    const reader = reads.op[row]!;
    if (leaveOut && readsUncommitted(reader)) continue;
    const writer = writerOfRead(evidence, row);
    if (writer < 0 || writer === reader) continue;
    // Every op in a wr cycle both polls and sends. Most histories have no such op.
    const readerSends = sends.start[reader]! < sends.start[reader + 1]!;
    const writerReads = reads.start[writer]! < reads.start[writer + 1]!;
    if (options.dropDeadEnds && !(readerSends && writerReads)) continue;
    graph.link(writer, reader, readLabel(row));
  }
}

/** Adds an edge between the writers of adjacent values, if both positions are unambiguous. */
function linkWrites(evidence: Evidence, graph: Digraph): void {
  const { history, orders } = evidence;
  const { sends } = history;
  for (let row = 0; row < sends.op.length; row++) {
    const key = sends.key[row]!;
    const index = orders.sendIndex[row]!;
    if (index < 1 || rowAt(evidence, key, index) !== row) continue;
    const earlierRow = rowAt(evidence, key, index - 1);
    if (earlierRow < 0 || sends.op[earlierRow] === sends.op[row]) continue;
    graph.link(sends.op[earlierRow]!, sends.op[row]!, writeLabel(row));
  }
}

/** Returns the row of `sends` that is unambiguously at a log index, or -1. */
export function rowAt({ history, committed, orders }: Evidence, key: number, index: number) {
  const order = orders.byKey[key]!;
  if (order.conflicts.has(index)) return -1;
  const row = history.writerOf[order.valueAt[index]!]!;
  if (row < 0 || committed[row] !== 1 || orders.sendIndex[row] !== index) return -1;
  return row;
}

/** A readable description of an edge. */
export interface Step {
  readonly key: string;
  readonly values: readonly string[];
  readonly offsets: readonly number[];
  readonly observed: string;
}

export function describeStep({ history, orders }: Evidence, edge: Edge): Step {
  const { ops, reads, sends, keys, values } = history;
  const [from, to] = [ops.indexAt(edge.from), ops.indexAt(edge.to)];
  const row = rowOf(edge.label);
  if (isRead(edge.label)) {
    const key = keys[reads.key[row]!]!;
    const value = values.textOf(reads.value[row]!);
    const observed = `op ${from} sent "${value}" to ${key}, which op ${to} polled`;
    return { key, values: [value], offsets: [reads.offset[row]!], observed };
  }
  const key = keys[sends.key[row]!]!;
  const order = orders.byKey[sends.key[row]!]!;
  const index = orders.sendIndex[row]!;
  const earlier = values.textOf(order.valueAt[index - 1]!);
  const later = values.textOf(sends.value[row]!);
  return {
    key,
    values: [earlier, later],
    offsets: [order.offsets[index - 1]!, order.offsets[index]!],
    observed: `op ${from} sent "${earlier}" to ${key} before "${later}" of op ${to}`,
  };
}
