/** Passes the steps that a test derives from a real broker to the invariants. */
import { Stream } from "../../../../src/checks/testing/stream.ts";

export function sharedRules() {
  const stream = new Stream().boot(1);
  const steps = [];
  return {
    stream,
    steps,
    observe(step) {
      steps.push(step);
      stream.observers.emitStep(step, 11, stream.at);
    },
    /** Returns one field of each finding since the last call. */
    take: (field) => [...new Set(stream.findings.splice(0).map((one) => one[field]))].join(),
  };
}
