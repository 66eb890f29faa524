/** Validates a fault plan that a caller passes to a trial. */
import type { FaultPlan } from "../../faults/plan.ts";
import { readFault } from "../../faults/schema.ts";

/** Without this, a plan from untyped code could silently inject nothing. */
export function checkPlan({ faults }: FaultPlan): void {
  for (const [i, fault] of faults.entries()) {
    if (!("kind" in fault)) {
      throw new RangeError(
        `plan.faults[${i}]: expected a recorded fault; put written faults in the scenario`,
      );
    }
    const read = readFault(fault);
    const [problem] = "problems" in read ? read.problems : [];
    if (problem !== undefined)
      throw new RangeError(`plan.faults[${i}].${problem.field}: ${problem.message}`);
  }
}
