/** The figures about the user's plan, and about waiting for the partitions to be in sync. */
import type { Micros } from "../../sim/index.ts";
import type { Assembly } from "../assembly.ts";
import type { Outcome } from "../outcome/outcome.ts";
import { endlessCopyOf, isEndlessForbidden } from "./endless-copy.ts";
import { planSteps } from "./plan-steps.ts";
import { procedureTimes } from "./procedure-times.ts";
import { stuckProcedures } from "./unfinished-procedures.ts";

type Figures =
  | "resync"
  | "unlimitedWork"
  | "stuckProcedures"
  | "procedures"
  | "endlessCopy"
  | "unfinishedCopies"
  | "cutPlan";

export function waitingFigures(parts: Assembly, end: Micros): Pick<Outcome, Figures> {
  const { phases, health, resyncs, procedures, progress, unlimited } = parts;
  const load = phases.find(({ name }) => name === "chaos") ?? { from: end, to: end };
  const measured = health.measured({ from: load.from, to: end });
  const resync = resyncs.slowest(measured, load.to, progress.atEnd.copies);
  const endlessCopy = endlessCopyOf(parts);
  const stuck = [
    ...(endlessCopy && isEndlessForbidden(parts)
      ? [{ at: endlessCopy.at, description: endlessCopy.description }]
      : []),
    ...stuckProcedures(procedures),
  ];
  const times = procedureTimes(parts);
  const cutPlan = cutPlanOf(parts);
  const unlimitedWork = unlimited.summary(() => planSteps(parts, load));
  return {
    ...(resync && { resync }),
    ...(unlimitedWork.length > 0 && { unlimitedWork }),
    ...(stuck.length > 0 && { stuckProcedures: stuck }),
    ...(times.length > 0 && { procedures: times }),
    ...(endlessCopy && { endlessCopy }),
    ...(progress.atEnd.copying.length > 0 && { unfinishedCopies: progress.atEnd.copying }),
    ...(cutPlan && { cutPlan }),
  };
}

/** A trial that ended early has its own reason. */
function cutPlanOf({ progress, options, phases }: Assembly): Outcome["cutPlan"] {
  const { remaining } = progress.atEnd;
  const hasHealed = phases.some(({ name }) => name === "heal");
  if (remaining === null || !options.scenario.written?.duration || !hasHealed) return undefined;
  const { description, bearsOn } = remaining;
  return { reason: `the load ended ${description}`, ...(bearsOn && { bearsOn }) };
}
