/** Faults and actions that wait, as the steps of an operator's procedure do. */
import type { Extras } from "./extra.ts";

export const PROCEDURE_EXTRA = "procedure";

export const PROCEDURES: Extras = {
  [PROCEDURE_EXTRA]: {
    oneIn: 10,
    description:
      "A rolling restart that waits until every partition is in sync, or two faults and two actions of which the second waits for the first",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      // Other faults may hold it up for any time, so it never gives up.
      const patience = `${10 * trial.millis}ms`;
      const at = trial.between(0, Math.floor(trial.millis / 4));
      const first = { when: "in sync", patience };
      const next = { when: "previous ends and in sync", patience };
      if (trial.oneIn(2)) {
        const pace = { for: trial.span(200, 1_500), by: trial.span(0, 500) };
        trial.fault(at, { "rolling-restart": "brokers", ...first, ...pace });
        return;
      }
      for (const wait of [first, trial.pick<object>(next, { when: "previous ends" })]) {
        const kind = trial.pick("stop", "kill");
        trial.fault(at, { [kind]: "any(brokers)", ...wait, for: trial.span(200, 1_500) });
      }
      trial.operate(trial.sometime(), { elect: "preferred", ...first });
      trial.operate(at, { elect: "preferred", ...next });
    },
  },
};
