/** The schema of a scenario's `steps`. */
import * as z from "zod";
import { brokerCount, formatStep, parseStep, STEP_KINDS } from "./steps.ts";

const FORMS = STEP_KINDS.map((kind) =>
  formatStep({ kind, brokers: [2, 1].slice(0, brokerCount(kind)) }),
);

export const stepsSchema = z
  .array(
    z.string().refine((text) => parseStep(text) !== null, `expected one of ${FORMS.join(", ")}`),
  )
  .describe(
    "The [steps of a counterexample](explore.md#steps), such as `kill b1`, which `trial explore` writes. The trial holds back fetches, writes and ISR proposals until a step lets them through, and its load lasts until the last step",
  );
