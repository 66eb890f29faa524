/** The schemas of a scenario's `steps` and `quorumSteps`. */
import * as z from "zod";
import { parseQuorumStep, QUORUMS, quorumStepKinds, serverName } from "./quorum-steps.ts";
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

export const stepCheckSchema = z
  .string()
  .describe(
    "The [claim](explore-claims.md) that the `steps` refute, which `trial explore` writes. It is `WritesRecover`, `ReadsRecover`, the name of a check that can be searched, or the path of a property from the working directory. With `quorumSteps`, it can only be `WritesRecover`. Without steps, it is a check or a property, which [an ordinary trial evaluates](explore-claims.md#a-property-in-an-ordinary-trial)",
  );

export const stepStatesSchema = z
  .array(z.string())
  .describe(
    "The states that the search has after the setup and after each of the `steps`, which [`trial explore --real`](explore.md#on-real-kafka) writes. The trial is inconclusive if its own state differs",
  );

const QUORUM_FORMS = QUORUMS.map(
  (quorum) => `${quorumStepKinds(quorum).join(", ")} with servers such as ${serverName(quorum, 1)}`,
);

export const quorumStepsSchema = z
  .array(
    z
      .string()
      .refine(
        (text) => parseQuorumStep(text) !== null,
        `expected one of ${QUORUM_FORMS.join(", or one of ")}`,
      ),
  )
  .describe(
    "The [steps of a quorum's counterexample](explore-quorums.md#steps), such as `elect zk2 zk1`, which `trial explore` writes. The trial holds back the messages between the servers until a step lets them through. It runs only on the model",
  );
