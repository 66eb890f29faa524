/**
 * `G1c`, `G0` and `G1c-ww`: cycles in the dependency graph.
 *
 * Cycles of wr edges alone are violations. Kafka does not isolate writes, so cycles with ww edges
 * are normal and are searched for only on request.
 *
 * Each strongly connected component yields one finding: a shortest cycle through its first op.
 * time-cycles.ts handles cycles that need real-time order.
 */

import type { AnomalyName } from "./anomaly.ts";
import { circularReads, dependencyGraph, describeStep, isRead } from "./dependencies.ts";
import { type Evidence, type FindingCollector, READS_UNCOMMITTED } from "./findings.ts";
import type { Digraph, Edge } from "./graph.ts";

export function findReadCycles(evidence: Evidence, collector: FindingCollector): void {
  const reported = new Set<number>();
  const graph = circularReads(evidence, "committed");
  reportCycles(evidence, collector, { graph, name: "G1c", reported });
  if (evidence.history.ops.uncommitted.size === 0) return;
  // Any remaining cycle involves a read_uncommitted reader, which has no such guarantee.
  const all = circularReads(evidence, "all");
  reportCycles(evidence, collector, {
    graph: all,
    name: "G1c",
    reported,
    outside: READS_UNCOMMITTED,
  });
}

export function findWriteCycles(evidence: Evidence, collector: FindingCollector): void {
  const writes = dependencyGraph(evidence, { wr: false, ww: true });
  reportCycles(evidence, collector, { graph: writes, name: "G0" });
  const both = dependencyGraph(evidence, { wr: true, ww: true });
  reportCycles(evidence, collector, { graph: both, name: "G1c-ww" });
}

/** The maximum number of a cycle's steps shown in a finding. */
const STEPS_AT_MOST = 16;

interface Search {
  readonly graph: Digraph;
  readonly name: AnomalyName;
  /** The ops in cycles that have already been reported. */
  readonly reported?: Set<number>;
  readonly outside?: string;
}

function reportCycles(
  evidence: Evidence,
  collector: FindingCollector,
  { graph, name, reported = new Set(), outside }: Search,
): void {
  for (const nodes of graph.cyclicComponents()) {
    if (nodes.some((node) => reported.has(node))) continue;
    for (const node of nodes) reported.add(node);
    const component = new Set(nodes);
    let cycle: Edge[];
    if (name === "G1c-ww") {
      const read = graph.findEdge(component, isRead);
      // A cycle without a wr edge is G0, and one without a ww edge is G1c. Both are reported
      // separately.
      if (read === null) continue;
      cycle = [read, ...graph.shortestPath(component, read.to, read.from)];
      if (cycle.every((edge) => isRead(edge.label))) continue;
    } else {
      cycle = graph.shortestPath(component, nodes[0]!, nodes[0]!);
    }
    collector.report(name, () => describePath(evidence, cycle), outside);
  }
}

/** Describes a path as a finding. `end` describes the step that closes the cycle, if no edge does. */
export function describePath(evidence: Evidence, path: readonly Edge[], end: string | null = null) {
  // A broken cluster can put all of its ops in one cycle.
  const shown = path.slice(0, STEPS_AT_MOST);
  const steps = shown.map((edge) => describeStep(evidence, edge));
  const reported = steps.map(({ observed }) => observed);
  if (shown.length < path.length) reported.push("...");
  if (end !== null) reported.push(end);
  const { ops } = evidence.history;
  const nodes = shown.map((edge) => edge.from);
  if (end !== null) nodes.push(path[path.length - 1]!.to);
  return {
    key: steps[0]!.key,
    ops: nodes.map((position) => ops.indexAt(position)),
    offsets: steps.flatMap(({ offsets }) => offsets),
    values: steps.flatMap(({ values }) => values),
    count: nodes.length + path.length - shown.length,
    observed: reported.join("; "),
  };
}
