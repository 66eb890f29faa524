/** What a result says about the procedures that gave up, or that the end of the load cut short. */
import { PROCEDURE_EXTRA } from "../../scenario/extras/procedures.ts";
import { type Requirement, untested } from "../../scenario/requirement.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import { wholePlan } from "../../scenario/written-input.ts";
import { formatDuration, type Micros } from "../../sim/index.ts";
import type { TimelineEvent } from "../events.ts";
import type { StuckProcedure } from "../outcome/outcome.ts";
import type { Procedures, Unfinished } from "../procedures/procedures.ts";

export function stuckProcedures({ unfinished }: Procedures): StuckProcedure[] {
  return unfinished
    .filter(({ procedure }) => procedure.state === "gave-up")
    .map(({ procedure: { description, position, patience }, at, waiting }) => ({
      at,
      description: `"${description}" gave up${position ? ` ${position},` : ""} after waiting ${formatDuration(patience.limit)} ${waiting}`,
    }));
}

export function givingUpEvents({ unfinished }: Procedures): TimelineEvent[] {
  return unfinished
    .filter(({ procedure }) => procedure.state === "gave-up")
    .map(({ procedure, at }) => ({ at, description: `"${procedure.description}" gives up` }));
}

/** Unlike a fault that misses, a procedure that was cut short leaves a whole campaign inconclusive. */
export function cutShort(
  procedures: Procedures,
  resolved: ResolvedScenario,
  loadFrom: Micros,
): Requirement[] {
  const { scenario, written, drawn } = resolved;
  const hasExtras = drawn.some(
    ({ path, value }) => path === "extras" && [value].flat().includes(PROCEDURE_EXTRA),
  );
  return procedures.unfinished.flatMap((unfinished) => {
    const { procedure, at } = unfinished;
    if (procedure.state !== "running") return [];
    const [action] = [...procedures.actions].find(([, other]) => other === procedure) ?? [];
    const list = action === undefined ? "faults" : "admin";
    const index = action ?? scenario.faults.findIndex((fault) => procedures.isOf(procedure, fault));
    // Extras add their entries after the written ones, and what is generated may miss.
    if (hasExtras && written?.[list][index] === undefined) return [];
    // The faults of a replay are not those of its scenario.
    const name = index < 0 ? procedure.description : `${list}[${index}]`;
    return untested(
      { kind: action === undefined ? "fault" : "action", name },
      {
        reason: whyCutShort(unfinished),
        remedy: wholePlan(resolved, at - loadFrom + procedure.timeNeeded),
      },
    );
  });
}

function whyCutShort({ procedure, waiting }: Unfinished): string {
  const { description, position, isBehindPrevious } = procedure;
  const awaited = waiting ?? (isBehindPrevious ? "for the entry above it" : null);
  const place = position === null ? "before it began" : position;
  return `the end of the load cut "${description}" short ${place}${awaited ? `, while it waited ${awaited}` : ""}`;
}
