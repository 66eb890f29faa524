/** Finds the disk behind a wait, if that was full or at its rate. */

import type { AppliedFault } from "../../../faults/injector.ts";
import { effectsOf } from "../../../faults/plan.ts";
import { mainSaturation } from "../../../observe/saturation.ts";
import type { Span } from "../../../observe/spans.ts";
import type { ClusterWatch } from "../health/cluster-watch.ts";
import { blame, isActive } from "./blame.ts";
import type { RootCause } from "./root-causes.ts";

/** A disk is blamed if it held up work for this share of the wait. */
const MOST = 1 / 2;
/** The span of a wait begins this much earlier than the wait, so a short wait gets only a part of it. */
const LAST_PART = 100_000;

/** Returns null unless a disk of the running node held it up at the end of the span, or during most of it. */
export function limitedDisk(
  { watch, faults }: { readonly watch: ClusterWatch; readonly faults: readonly AppliedFault[] },
  node: string,
  span: Span,
  ofWrites: boolean,
): RootCause | null {
  const { traffic } = watch;
  const full = traffic.fullDisks.at(node, span.to);
  if (full !== undefined)
    return { kind: "machine", nodes: [node], description: `${node}'s ${full.disk} was full` };
  const saturations = traffic.diskSaturationsOf(node, ofWrites);
  if (saturations.length === 0) return null;
  const main =
    mainSaturation(saturations, span, MOST) ??
    mainSaturation(saturations, { from: span.to - LAST_PART, to: span.to }, MOST);
  if (main === null) return null;
  const lowering = faults.filter(
    (fault) =>
      effectsOf(fault).disk?.rate !== undefined &&
      fault.targets.includes(node) &&
      isActive(fault, span.from, span.to),
  );
  return {
    kind: "machine",
    nodes: [node],
    description: `${main.port} was saturated`,
    faults: lowering.map((fault) => blame(fault, faults)),
    isMild: true,
  };
}
