/** Rejects a question before its trials run, if the input alone shows that they could not answer it. */
import type { ResolvedScenario } from "../scenario/scenario.ts";
import { conditionsFor } from "../trial/failure/requirements.ts";
import { whyUntestable } from "../trial/gate/before-run.ts";
import { UsageError } from "../util/usage-error.ts";

/** `samples` are forms of one scenario. Throws UsageError if a requirement is untestable in all of them. */
export function rejectUntestable(
  failOn: readonly string[] | undefined,
  samples: readonly ResolvedScenario[],
): void {
  const [first = [], ...others] = samples.map((sample) =>
    whyUntestable(conditionsFor(sample.scenario, failOn), sample),
  );
  const lacking = first.find(({ name }) =>
    others.every((other) => other.some((requirement) => requirement.name === name)),
  );
  if (lacking !== undefined) throw new UsageError(`${lacking.reason}. ${lacking.remedy}`);
}
