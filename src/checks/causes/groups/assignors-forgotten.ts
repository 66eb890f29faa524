/** A coordinator that loads a classic group knows only the selected assignor of each member. */
import { defineCause, type Subject, time, type Waiver } from "../cause.ts";

interface StoredGroup {
  readonly generation: number;
  readonly assignor: string;
  waiver?: Waiver;
}

export const ASSIGNORS_FORGOTTEN = defineCause({
  name: "assignors-forgotten",
  clause: "C-52",
  reason: "a new coordinator knew only the group's current assignor",
  fact: "a coordinator loaded a classic group, whose record has only the selected assignor",
  reach: "members of that group that lack this assignor, until its next generation",
  waives: ["Convergence"],
  bug: {
    summary:
      "A coordinator that has loaded a classic group knows only its current assignor, and rejects a member that shares another one.",
    versions: "4.4",
    harm: "locks a member out",
    scenario: "docs/finds/assignors-forgotten.yaml",
    evidence: "model",
    command: "trial run assignors-forgotten --seed 1",
    needs: { has: ["mixed-assignors"] },
  },
  watch({ observers, shadow, waive }) {
    /** The classic groups that have members. */
    const stored = new Map<string, StoredGroup>();
    shadow.view.groups.stored.onRecord((record, at) => {
      if (record.type !== "classicGroup") return;
      const { group, value: now } = record;
      const last = stored.get(group);
      if (now?.generation === last?.generation) return;
      last?.waiver?.close(at);
      if (now === null || now.assignor === "") stored.delete(group);
      else stored.set(group, { ...now });
    });
    observers.on("CoordinatorLoaded", ({ broker, groups }, _node, at) => {
      for (const group of groups) {
        const own = stored.get(group);
        if (own === undefined) continue;
        const isReached = (_: unknown, finding?: Subject): boolean =>
          finding?.group === group &&
          typeof finding.excusedAs === "object" &&
          finding.excusedAs.kind === "not-admitted" &&
          !finding.excusedAs.assignors.includes(own.assignor);
        const because = `broker ${broker} loaded ${group} at ${time(at)} with only the assignor ${own.assignor}, which the member lacks`;
        own.waiver ??= waive({ at, because, isReached });
      }
    });
  },
});
