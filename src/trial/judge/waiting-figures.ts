/** The figures of an outcome that are about waiting for the partitions to be in sync. */
import type { Micros } from "../../sim/index.ts";
import type { Assembly } from "../assembly.ts";
import type { Outcome } from "../outcome/outcome.ts";
import { stuckProcedures } from "./unfinished-procedures.ts";

export function waitingFigures(
  { phases, health, resyncs, procedures, unlimited }: Assembly,
  end: Micros,
): Pick<Outcome, "resync" | "unlimitedWork" | "stuckProcedures"> {
  const load = phases.find(({ name }) => name === "chaos") ?? { from: end, to: end };
  const resync = resyncs.slowest(health.measured({ from: load.from, to: end }), load.to);
  const stuck = stuckProcedures(procedures);
  const unlimitedWork = unlimited.summary();
  return {
    ...(resync && { resync }),
    ...(unlimitedWork.length > 0 && { unlimitedWork }),
    ...(stuck.length > 0 && { stuckProcedures: stuck }),
  };
}
