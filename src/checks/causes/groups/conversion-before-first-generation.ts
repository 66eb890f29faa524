/** Real coordinators that throw while they convert a classic group to a consumer group. */
import { defineCause, time } from "../cause.ts";

export const CONVERSION_BEFORE_FIRST_GENERATION = defineCause({
  name: "conversion-before-first-generation",
  clause: "C-52",
  reason: "a coordinator could not convert a classic group during a rebalance",
  fact: "a real coordinator threw while it converted a classic group that had no assignor yet, or a member without that assignor",
  reach: "the response to that heartbeat",
  waives: ["KafkaStaysUp"],
  bug: {
    summary:
      "A consumer-protocol member that joins a classic group during its first rebalance, or one that changes its assignor, gets UNKNOWN_SERVER_ERROR.",
    versions: { on: ["4.4"] },
    harm: "fails a member's heartbeat",
    scenario: "docs/finds/conversion-before-first-generation.yaml",
    evidence: "real",
    command: "trial run conversion-before-first-generation --seed 1 --real",
    needs: { has: ["mixed-protocols"] },
    isOnlyReal: true,
  },
  watch({ observers, waive }) {
    observers.onStep("GroupConversionFailed", ({ broker }, _node, at) => {
      const because = `broker ${broker} threw in ConsumerGroup.fromClassicGroup at ${time(at)}`;
      waive({ at, because, checks: ["failed-conversion"], until: at });
    });
  },
});
