/**
 * `G1c-process`, `G1c-realtime` and their ww variants: cycles that need process or real-time order.
 *
 * An op cannot depend on one that started after it completed. Every such cycle contains a
 * dependency path that runs backward in time, so it is enough to check each op against its
 * latest-starting dependency. The `-process` suffix marks the case in which both ops belong to one
 * process. There is one finding per op that was observed too early.
 *
 * Elle also looks for these cycles, and Jepsen allows those with ww edges.
 */

import type { AnomalyName } from "./anomaly.ts";
import { describePath } from "./cycles.ts";
import { dependencyGraph, isRead, writerOfRead } from "./dependencies.ts";
import { type Evidence, type FindingCollector, READS_UNCOMMITTED } from "./findings.ts";
import type { Digraph } from "./graph.ts";
import { INFO } from "./indexed-history.ts";
import { beginnings, completedBefore } from "./spans.ts";

/** Bit flags for the two kinds of edge. */
const READ = 1;
const WRITE = 2;

export function findReadsAheadOfTime(evidence: Evidence, collector: FindingCollector): void {
  const began = beginnings(evidence.history.ops);
  if (!mayRunBackwards(evidence, began)) return;
  const reads = { wr: true, ww: false };
  const search = { began, kind: "G1c", marks: READ, reported: new Set<number>() } as const;
  const graph = dependencyGraph(evidence, reads, "committed");
  reportBackwards(evidence, collector, { ...search, graph });
  if (evidence.history.ops.uncommitted.size === 0) return;
  const all = dependencyGraph(evidence, reads, "all");
  reportBackwards(evidence, collector, { ...search, graph: all, outside: READS_UNCOMMITTED });
}

export function findWritesAheadOfTime(evidence: Evidence, collector: FindingCollector): void {
  const began = beginnings(evidence.history.ops);
  const writes = dependencyGraph(evidence, { wr: false, ww: true });
  reportBackwards(evidence, collector, { graph: writes, began, kind: "G0", marks: WRITE });
  const graph = dependencyGraph(evidence, { wr: true, ww: true });
  reportBackwards(evidence, collector, { graph, began, kind: "G1c-ww", marks: READ | WRITE });
}

/**
 * A cheap test that avoids building the graph for most histories. If no op both polls and sends,
 * every path has one edge.
 */
function mayRunBackwards(evidence: Evidence, began: Int32Array): boolean {
  const { ops, reads, sends } = evidence.history;
  for (let row = 0; row < reads.op.length; row++) {
    const reader = reads.op[row]!;
    if (sends.start[reader]! < sends.start[reader + 1]!) return true;
    const writer = writerOfRead(evidence, row);
    if (writer >= 0 && completedBefore(ops, began, { first: reader, next: writer })) return true;
  }
  return false;
}

interface Search {
  readonly graph: Digraph;
  readonly began: Int32Array;
  readonly kind: "G0" | "G1c" | "G1c-ww";
  /** The kinds of edge that a path must have. Other paths are reported under another name. */
  readonly marks: number;
  /** The source ops that have already been reported. */
  readonly reported?: Set<number>;
  readonly outside?: string;
}

function reportBackwards(
  evidence: Evidence,
  collector: FindingCollector,
  { graph, began, kind, marks, reported = new Set(), outside }: Search,
): void {
  const { ops, outcome } = evidence.history;
  const markOf = (label: number) => (isRead(label) ? READ : WRITE);
  const found = graph.firstSources(youngestFirst(evidence, began), markOf);
  for (let position = 0; position < ops.length; position++) {
    const source = found.of[position]!;
    if (source < 0 || found.marks[position] !== marks || reported.has(source)) continue;
    if (!completedBefore(ops, began, { first: position, next: source })) continue;
    const edges = found.path(position);
    // An indeterminate op's sends may be stored after it completes.
    if (outcome[position] === INFO && !isRead(edges[edges.length - 1]!.label)) continue;
    reported.add(source);
    const isOneProcess = ops.process[position] === ops.process[source];
    const name: AnomalyName = `${kind}-${isOneProcess ? "process" : "realtime"}`;
    const describe = () => {
      const [first, then] = [position, source].map((at) => ops.indexAt(at));
      return describePath(evidence, edges, `op ${first} completed before op ${then} started`);
    };
    collector.report(name, describe, outside);
  }
}

/** Yields the ops that sent something, latest start first. */
function* youngestFirst({ history }: Evidence, began: Int32Array): Iterable<number> {
  const { ops, sends } = history;
  /** The op that was invoked at each position, or -1. */
  const opOf = new Int32Array(ops.length).fill(-1);
  for (let position = 0; position < ops.length; position++) {
    if (sends.start[position] === sends.start[position + 1]) continue;
    if (began[position]! >= 0) opOf[began[position]!] = position;
  }
  for (let at = ops.length - 1; at >= 0; at--) if (opOf[at]! >= 0) yield opOf[at]!;
}
