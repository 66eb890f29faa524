/** The duties of a quorum voter: it waits neither for a silent leader nor for a lost election. */
import { controllerName } from "../../../observe/state/roles.ts";
import { MILLISECOND, type Micros } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";

const CLOCK_RIGHT = `${UNHINDERED}, and no wall clock has been changed`;

export const VOTER_DUTIES = {
  guarantees: {
    VotersLeaveSilentLeader: stepRule(
      "A voter that has had no Fetch response from the quorum leader for the fetch timeout stands for election or follows another leader.",
      "[KRA-8], [KRA-22]",
      CLOCK_RIGHT,
    ),
    ElectionsRepeated: stepRule(
      "A voter that knows no leader starts another election within the longest election timeout and backoff.",
      "KIP-595, [KRA-7]",
      CLOCK_RIGHT,
    ),
  },
  watch(context) {
    watchVoters(context);
    watchElections(context);
  },
} satisfies Invariants;

/** The quorum's timers go by the wall clock [KRA-8]. */
function onClockChanged(
  { observers, effectsOf }: CheckContext,
  listener: (at: Micros) => void,
): void {
  observers.on("QuorumClockSetBack", (_, _node, at) => listener(at));
  // A node does not notice a step back that is shorter than its last sleep.
  observers.on("FaultStarted", ({ fault }, _node, at) => {
    if (effectsOf(fault).clock?.shift) listener(at);
  });
}

function watchElections(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<number>(context, "ElectionsRepeated");
  /** By node. It is emptied for good when a clock is changed. */
  const limits = new Map<number, Micros>();
  let isClockRight = true;
  onClockChanged(context, (at) => {
    isClockRight = false;
    for (const node of limits.keys()) deadlines.endAll(node, at);
    limits.clear();
  });
  observers.onStep("ControllerConfigured", ({ config }, node) => {
    // An election timeout is drawn from between the setting and twice the setting.
    const timeoutMs = 2 * config["controller.quorum.election.timeout.ms"];
    const backoffMs = config["controller.quorum.election.backoff.max.ms"];
    if (isClockRight) limits.set(node, (timeoutMs + backoffMs) * MILLISECOND);
  });

  function begin(controller: number, node: number, since: Micros): void {
    const within = limits.get(node);
    const omission = () =>
      `${controllerName(controller)} has not started an election without a leader`;
    if (within !== undefined) deadlines.begin(node, controller, { since, within, omission });
  }

  observers.on("QuorumRoleChanged", ({ controller, role, isObserver }, node, at) => {
    if (role === "leader" || role === "follower" || isObserver) deadlines.end(node, controller, at);
    else begin(controller, node, at);
  });
  // A voter gives the candidate that it has voted for a whole timeout to win.
  observers.on("QuorumVoteGranted", ({ controller }, node, at) => {
    if (deadlines.has(node, controller)) begin(controller, node, at);
  });
}

function watchVoters(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<number>(context, "VotersLeaveSilentLeader");
  /** By controller. In combined mode, a broker on the same node also follows the quorum. */
  const nodes = new Map<number, number>();
  const end = (controller: number, at: number): void =>
    deadlines.end(nodes.get(controller) ?? -1, controller, at);
  let isClockRight = true;
  onClockChanged(context, (at) => {
    isClockRight = false;
    for (const [controller, node] of nodes) if (!deadlines.isMeasured(node)) end(controller, at);
  });
  observers.onStep("QuorumLeaderHeard", ({ controller, isVoter, fetchTimeoutMs }, node, since) => {
    if (!isVoter || !(isClockRight || deadlines.isMeasured(node))) return end(controller, since);
    nodes.set(controller, node);
    const omission = () =>
      `${controllerName(controller)} has followed a leader that has been silent`;
    const within = fetchTimeoutMs * MILLISECOND;
    deadlines.begin(node, controller, { since, within, omission, isByClock: true });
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
