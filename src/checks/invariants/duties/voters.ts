/** VotersLeaveSilentLeader: a voter of the metadata quorum does not wait for a silent leader. */
import { controllerName } from "../../../observe/state/roles.ts";
import { MILLISECOND } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";

export const VOTER_DUTIES = {
  guarantees: {
    VotersLeaveSilentLeader: stepRule(
      "A voter that has had no Fetch response from the quorum leader for the fetch timeout stands for election or follows another leader.",
      "[KRA-8], [KRA-22]",
      `${UNHINDERED}, and no wall clock has been changed`,
    ),
  },
  watch: watchVoters,
} satisfies Invariants;

function watchVoters(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<number>(context, "VotersLeaveSilentLeader");
  /** By controller. In combined mode, a broker on the same node also follows the quorum. */
  const nodes = new Map<number, number>();
  const end = (controller: number, at: number): void =>
    deadlines.end(nodes.get(controller) ?? -1, controller, at);
  // The quorum's timers go by the wall clock [KRA-8].
  let isClockRight = true;
  const clockChanged = (at: number): void => {
    isClockRight = false;
    for (const controller of nodes.keys()) end(controller, at);
  };
  observers.on("QuorumClockSetBack", (_, _node, at) => clockChanged(at));
  // A node does not notice a step back that is shorter than its last sleep.
  observers.on("FaultStarted", ({ fault }, _node, at) => {
    if (fault.kind === "clock-offset" || fault.kind === "clock-jump") clockChanged(at);
  });
  observers.onStep("QuorumLeaderHeard", ({ controller, isVoter, fetchTimeoutMs }, node, since) => {
    if (!isVoter || !isClockRight) return end(controller, since);
    nodes.set(controller, node);
    const omission = () =>
      `${controllerName(controller)} has followed a leader that has been silent`;
    deadlines.begin(node, controller, { since, within: fetchTimeoutMs * MILLISECOND, omission });
  });
  // The last two can change the set of voters.
  for (const kind of [
    "QuorumRoleChanged",
    "MetadataSnapshotFetched",
    "MetadataTruncated",
  ] as const) {
    observers.on(kind, ({ controller }, _node, at) => end(controller, at));
  }
  observers.on("MetadataAppended", ({ controller, batches }, _node, at) => {
    const records = batches.flatMap((batch) => batch.records);
    if (records.some(({ type }) => type === "Voters")) end(controller, at);
  });
}
