/** The documentation of `max.in.flight.requests.per.connection` promises order if retries are disabled. */
import { defineCause, ORDER } from "../cause.ts";
import { watchOvertaking } from "../shared/overtaking.ts";
import { TWO_LEADERS } from "./two-leaders.ts";

export const REORDERED_WITHOUT_RETRIES = defineCause({
  name: "reordered-without-retries",
  clause: "C-23",
  reason: "a request to a new leader overtook an earlier one, although retries are disabled",
  fact: "the leader changed while a producer with `retries=0` had several requests in flight",
  reach: TWO_LEADERS.reach,
  remedies: ["one-in-flight", "retries", "idempotence"],
  waives: ORDER,
  bug: {
    summary:
      "Kafka documents that a producer without retries keeps its records in order. A delayed request is still overtaken if leadership moves away and back.",
    versions: { on: ["4.4"] },
    harm: "reorders records",
    scenario: "docs/finds/reordered-without-retries.yaml",
    evidence: "real",
    command: "trial run reordered-without-retries --seed 1 --real",
    needs: { replicas: 2, has: ["no-retries"] },
  },
  watch: (context) => watchOvertaking(context, ({ retries }) => retries === 0),
});
