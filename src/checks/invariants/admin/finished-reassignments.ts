/**
 * A KRaft controller completes a reassignment in the record that puts its last target replica in the ISR, or
 * in its first record if they are all in sync already [QCT-40].
 */

import { failure } from "../../problem.ts";
import type { CheckContext } from "../invariant.ts";
import { evaluate, list } from "../steps/step-rule.ts";

export function watchFinishedReassignments({ kafka, facts, check }: CheckContext): void {
  const rule = check("ReassignmentInSync");
  kafka.onStateWritten(({ name, view: { assignment } }, { state: { isr }, at }) => {
    if (facts.features.kraft !== true) return;
    // An election can replace the ISR with one replica after the controller has examined the reassignment.
    if (assignment === null || isr.length < 2) return;
    const { replicas, addingReplicas: adding, removingReplicas: removing } = assignment;
    // Kafka never completes a reassignment that adds and removes the same replica.
    if (adding.length + removing.length === 0 || adding.some((id) => removing.includes(id))) return;
    const target = replicas.filter((id) => !removing.includes(id));
    const problem = `the reassignment of ${name} to ${list(target)} did not complete, although the ISR is ${list(isr)}`;
    evaluate(
      rule,
      at,
      target.every((id) => isr.includes(id)) ? failure("not-completed", problem) : null,
    );
  });
}
