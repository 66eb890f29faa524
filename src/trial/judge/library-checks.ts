/** The checks that do not apply when a real client library replaces the model's clients. */
import { CLIENT_METADATA_STEPS } from "../../checks/invariants/steps/client-metadata.ts";
import { CONSUMER_STEPS } from "../../checks/invariants/steps/consumer.ts";

/** These would only test our own inferences from a library's traffic, so their findings are dropped. */
export const INFERRED_CHECKS: readonly string[] = ["TruncationIsReal", "ReadsFromReset"];

/** The checks that need to see inside a client. */
export const CHECKS_OF_MODEL_CLIENTS: readonly string[] = [
  ...INFERRED_CHECKS,
  "FencedByReplacement",
  "MembersKeepHeartbeating",
  ...[CONSUMER_STEPS, CLIENT_METADATA_STEPS].flatMap(({ guarantees }) => Object.keys(guarantees)),
];
