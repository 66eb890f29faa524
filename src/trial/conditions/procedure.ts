/** The condition `procedure>30m`. */
import { withoutDuration } from "../../scenario/written-input.ts";
import { parseDuration } from "../../sim/index.ts";
import type { ProcedureTime } from "../outcome/actions/action-result.ts";
import type { Outcome } from "../outcome/outcome.ts";
import {
  formatProcedure,
  formatProcedureTime,
  procedureAmount,
} from "../outcome/procedure-time.ts";
import { type ConditionKind, type Lack, NO_NEEDS, type Trial } from "./kind.ts";
import { missingRate } from "./missing-rate.ts";

export const procedure: ConditionKind<"procedure"> = {
  forms: [
    {
      name: "procedure",
      failsIf: "a rolling restart, a plan of moves or a chain of waits takes longer than the limit",
      examples: ["procedure>30m"],
    },
  ],
  parse(of, bound = "") {
    const limit = parseDuration(bound);
    return of === "procedure" && limit !== null ? { of, limit } : null;
  },
  harm: null,
  aspects: ["health"],
  scopes: () => [],
  needs: () => ({ ...NO_NEEDS, written: "procedure", procedures: true }),
  lack: ({ limit }, trial) =>
    unmeasuredProcedure(trial) ?? missingRate(trial, limit, () => true, true),
  observe({ limit }, { outcome }) {
    const longest = longestOf(outcome);
    return longest && procedureAmount(longest) > limit ? formatProcedure(longest) : null;
  },
  amount(_, { outcome }) {
    const longest = longestOf(outcome);
    return longest ? procedureAmount(longest) : 0;
  },
  figure(_, { outcome }) {
    const longest = longestOf(outcome);
    return longest ? formatProcedureTime(longest) : null;
  },
  forbids: () => [],
  mayBeHidden: ({ outcome }) => unfinishedOf(outcome) !== undefined,
  remedies: [],
  samples: {
    condition: "procedure>1s",
    breaking: { faults: [{ "rolling-restart": "b1, b2", at: "1s", for: "1s", by: "1s" }] },
    unmeasured: {},
  },
};

function longestOf(outcome: Outcome | null): ProcedureTime | undefined {
  return outcome?.procedures?.reduce((a, b) => (procedureAmount(b) > procedureAmount(a) ? b : a));
}

function unfinishedOf({ procedures = [] }: Outcome): ProcedureTime | undefined {
  return procedures.find(({ state }) => state !== "ended");
}

function unmeasuredProcedure({ outcome, scenario, clientWork }: Trial): Lack | null {
  if (outcome.procedures === undefined)
    return {
      reason: "no rolling restart, plan of moves or chain of waits began",
      remedy: "Add a rolling-restart to faults, or a reassign to admin",
      isOnceEnough: true,
    };
  const unfinished = unfinishedOf(outcome);
  if (unfinished === undefined) return null;
  return {
    reason: formatProcedure(unfinished),
    remedy: clientWork.cutBy
      ? withoutDuration(clientWork.cutBy)
      : 'Give each fault that holds it up a "for"',
    ...(scenario.nemesis && { isOnceEnough: true }),
  };
}
