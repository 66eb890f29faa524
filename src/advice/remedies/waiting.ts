/** The change that makes each step of a procedure wait until the cluster has recovered from the last. */

import type { Disturbance } from "../../analysis/twins/disturbances.ts";
import { type Arm, type Runner, runTimings } from "../../campaign/twins/counts.ts";
import type { Fault } from "../../faults/plan.ts";
import { DEFAULT_PATIENCE } from "../../faults/waiting.ts";
import { AFTER_PREVIOUS_IN_SYNC, IN_SYNC } from "../../faults/waits.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { formatDuration, type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import type { ProcedureStep } from "../procedure-steps.ts";
import { type ChangedScenario, listed, type ScenarioChange } from "./change.ts";

/** The guesses for the time to recover from a step, as multiples of the longest restart. */
const RECOVERY_FACTORS = [1, 3, 9];
const SHORTEST_RECOVERY: Micros = 5 * SECOND;
const ROUNDING: Micros = 10 * SECOND;

/** A step, with the entry that stands for it in a rerun. */
export type Step = ProcedureStep & Pick<Disturbance, "faults" | "admin">;

interface Wait {
  readonly step: Step;
  /** Absent if the step stays as it is. */
  readonly when?: typeof IN_SYNC | typeof AFTER_PREVIOUS_IN_SYNC;
  readonly at: Micros;
}

/**
 * Returns the change with a load that lasts until the procedure has finished. If it never does, the change
 * has an obstacle.
 */
export async function findWaiting(
  runner: Runner,
  base: Arm,
  steps: readonly Step[],
): Promise<ScenarioChange> {
  const longest = Math.max(...steps.map(({ length, parts }) => (length ?? 0) / parts));
  const first = Math.ceil(Math.max(SHORTEST_RECOVERY, longest) / SECOND) * SECOND;
  for (const factor of RECOVERY_FACTORS) {
    const change: ScenarioChange = {
      risk: "the procedure takes longer",
      movesHarm: true,
      movesFaults: true,
      apply: (scenario) => withWaits(scenario, steps, factor * first),
    };
    const twin = { ...base.twin, scenario: change.apply(base.twin.scenario).scenario };
    // The user will try the change with the trial's own timing.
    if ((await runner.run([twin]))[0]?.isUnfinished) continue;
    const results = await runTimings(runner, { ...base, twin });
    if (!results.some(({ isUnfinished }) => isUnfinished)) return change;
  }
  const obstacle =
    "the procedure did not finish, because the cluster stayed out of sync under the load";
  const settingsOf = (scenario: Scenario): ChangedScenario["settings"] =>
    withWaits(scenario, steps, first).settings.filter(({ setting }) => setting === "when");
  return { apply: (scenario) => ({ scenario, settings: settingsOf(scenario), obstacle }) };
}

/**
 * A step follows the entry above it if that is the step before. Any other waits from a time at which the one
 * before has had its turn, because entries that wait together also start together.
 */
function waitsFor(steps: readonly Step[], recovery: Micros): { waits: Wait[]; end: Micros } {
  const waits: Wait[] = [];
  let end = 0;
  let before: readonly Wait[] = [];
  for (const together of groupBy(steps, ({ at }) => at).values()) {
    const [{ at, list, index }] = together;
    const [last] = before;
    const isChained =
      together.length === 1 &&
      before.length === 1 &&
      last?.step.list === list &&
      last.step.index === index - 1 &&
      last.step.length !== null;
    const start = last?.when === undefined ? at : Math.max(at, end);
    before = together.map((step): Wait => {
      if (isChained && step.parts === 1) return { step, at, when: AFTER_PREVIOUS_IN_SYNC };
      return last || step.isHasty ? { step, at: start, when: IN_SYNC } : { step, at };
    });
    waits.push(...before);
    const times = together.map(({ length, parts }) => (length ?? 0) + parts * recovery);
    end = Math.max(at, end) + Math.max(...times);
  }
  return { waits, end };
}

function withWaits(scenario: Scenario, steps: readonly Step[], recovery: Micros): ChangedScenario {
  const { waits, end } = waitsFor(steps, recovery);
  const patience = 2 * recovery > DEFAULT_PATIENCE ? 2 * recovery : undefined;
  const fieldsOf = ({
    step,
    when,
    at,
  }: Wait): Partial<Record<"when" | "at" | "patience", string>> =>
    when === undefined
      ? {}
      : {
          when,
          ...(at !== step.at && { at: formatDuration(at) }),
          ...(patience && { patience: formatDuration(patience) }),
        };
  const faults = atEnd(
    scenario.faults,
    waits,
    ({ faults }) => faults,
    keyOfFault,
    (fault, { when, at }) => {
      const trigger = when && { moment: when, after: 0, repeat: 1, ...(patience && { patience }) };
      return { ...fault, at, ...(trigger && { when: trigger }) };
    },
  );
  const admin = atEnd(
    scenario.admin,
    waits,
    ({ admin }) => admin,
    keyOfAction,
    (entry, wait) => ({
      ...entry,
      ...(fieldsOf(wait) as Partial<AdminEntry>),
    }),
  );
  const isLonger = end > (parseDuration(scenario.duration) as Micros);
  const load = isLonger ? { duration: formatDuration(Math.ceil(end / ROUNDING) * ROUNDING) } : {};
  const settings = waits.flatMap((wait) =>
    listed("scenario", fieldsOf(wait), [`${wait.step.list}[${wait.step.index}]`]),
  );
  return {
    scenario: { ...scenario, faults, admin, ...load },
    settings: [...settings, ...listed("scenario", load)],
  };
}

/** Another change may have given an entry other targets or another throttle. */
function keyOfFault({ kind, at, duration }: Fault): string {
  return `${kind} ${at} ${duration}`;
}

function keyOfAction({ at, reassign, elect }: AdminEntry): string {
  return `${at} ${reassign} ${elect}`;
}

/** Changes the steps of one list and moves them to its end, so that each is below the one before it. */
function atEnd<Entry>(
  entries: readonly Entry[],
  waits: readonly Wait[],
  entriesOf: (step: Step) => readonly Entry[],
  keyOf: (entry: Entry) => string,
  change: (entry: Entry, wait: Wait) => Entry,
): Entry[] {
  const others = [...entries];
  const changed = waits.flatMap((wait) =>
    entriesOf(wait.step).flatMap((own) => {
      const i = others.findIndex((entry) => keyOf(entry) === keyOf(own));
      return i < 0 ? [] : others.splice(i, 1).map((entry) => change(entry, wait));
    }),
  );
  return [...others, ...changed];
}
