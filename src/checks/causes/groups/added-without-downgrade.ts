/** The heartbeats of classic members do not make a consumer group look for new partitions [CGP-61]. */
import { beginsTopic, defineCause, time } from "../cause.ts";
import { untilNextTarget } from "./classic-members-not-told.ts";

export const ADDED_WITHOUT_DOWNGRADE = defineCause({
  name: "added-without-downgrade",
  clause: "C-52",
  reason: "a consumer group of classic members missed that partitions were added",
  fact: "partitions were added while a consumer group had only classic members",
  reach: "those partitions in that group, until its next target assignment",
  waives: ["Convergence"],
  bug: {
    summary:
      "A consumer group that has only classic members and may not be downgraded does not assign new partitions.",
    versions: { on: ["4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/added-without-downgrade.yaml",
    evidence: "real",
    command: "trial run added-without-downgrade --seed 1 --real",
    needs: { has: ["mixed-protocols", "no-downgrades"], actions: ["add-partitions"] },
  },
  watch(context) {
    const { shadow } = context;
    const { stored } = shadow.view.groups;
    const open = untilNextTarget(context);
    shadow.onStateWritten((partition, write) => {
      if (!beginsTopic(write)) return;
      for (const group of stored.classicOnly) {
        const because =
          `the consumer group ${group} had only classic members when ${partition.name} was added at ` +
          `${time(write.at)}, and has computed no assignment since`;
        open(group, { at: write.at, because, partition });
      }
    });
  },
});
