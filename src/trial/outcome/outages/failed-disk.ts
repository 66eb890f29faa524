/** Finds the disk that made a server's process exit. */
import type { AppliedFault } from "../../../faults/injector.ts";
import { effectsOf } from "../../../faults/plan.ts";
import type { ClusterWatch, MachineChange } from "../health/cluster-watch.ts";
import { faultsOfStop } from "./blame.ts";

export interface FailedDisk {
  /** For example `disk`, or `disk data2` if a broker has several. */
  readonly disk: string;
  readonly state: "full" | "failing";
}

/** Returns null if the node stopped for another reason. */
export function diskBehindStop(
  { watch, faults }: { readonly watch: ClusterWatch; readonly faults: readonly AppliedFault[] },
  node: string,
  stop: MachineChange,
): FailedDisk | null {
  const [fault] = faultsOfStop(node, stop, stop.at, faults);
  if (fault !== undefined) {
    const state = effectsOf(fault).disk?.rejectsWrites;
    return state === undefined ? null : { disk: "disk", state };
  }
  const full = watch.traffic.fullDisks.at(node, stop.at);
  return full === undefined ? null : { disk: full.disk, state: "full" };
}
