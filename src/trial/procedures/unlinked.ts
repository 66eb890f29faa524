/** Rewrites an entry that waited so that it means the same without the entry above it, as a twin needs. */
import type { Progress } from "../../faults/injector.ts";
import type { Fault } from "../../faults/plan.ts";
import { IN_SYNC, waitNamed, waitOf } from "../../faults/waits.ts";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { formatDuration, type Micros, type World } from "../../sim/index.ts";
import { actionAsRun, faultAsRun } from "./as-run.ts";
import { proceduresIn } from "./procedures.ts";

/** Returns the fault with an absolute time, or null if the entry above it never ended. */
export function unlinkedFault(world: World, progress: Readonly<Progress>): Fault | null {
  const whole = faultAsRun(world, progress.fault);
  const { when, ...fault } = whole;
  const wait = waitOf(whole);
  if (when === undefined || !wait?.followsPrevious) return whole;
  const at = proceduresIn(world)?.faults.find((one) => one.progress === progress)?.readyAt ?? null;
  if (at === null) return null;
  if (wait.needsSync) return { ...whole, at, when: { ...when, moment: IN_SYNC } };
  return { ...fault, at: at + Math.max(1, when.after) } as Fault;
}

/** `index` is the entry's position in `admin`. Returns null if the entry above it never ended. */
export function unlinkedAction(
  world: World,
  written: AdminEntry,
  index: number,
  loadFrom: Micros,
): AdminEntry | null {
  const entry = actionAsRun(world, written, index);
  const wait = waitNamed(entry.when);
  if (!wait?.followsPrevious) return entry;
  const action = proceduresIn(world)?.actions.get(index);
  if (action === undefined || action.readyAt === null) return null;
  if (wait.needsSync)
    return { ...entry, at: formatDuration(action.readyAt - loadFrom), when: IN_SYNC };
  const { when: _when, after: _after, patience: _patience, ...timed } = entry;
  return { ...timed, at: formatDuration(action.operation.at) };
}
