/** RebalancesEnd: a classic group's coordinator waits for its members no longer than they have asked. */
import { MILLISECOND, type Micros } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";
import { trackBrokers } from "./running-brokers.ts";

export const REBALANCE_DUTIES = {
  guarantees: {
    RebalancesEnd: stepRule(
      "The coordinator of a classic group ends the join phase and the sync phase of a rebalance within the rebalance timeout each.",
      "KIP-62, [GRP-36], [GRP-37], [GRP-42]",
      `${UNHINDERED}; the join phase only in a group without static members`,
    ),
  },
  watch: watchRebalances,
} satisfies Invariants;

/** What the members of a group have asked of any coordinator. A new one loads that from the log. */
interface Asked {
  rebalanceTimeoutMs: number;
  hasStaticMembers: boolean;
}

function trackRequests({ observers }: CheckContext): ReadonlyMap<string, Asked> {
  const groups = new Map<string, Asked>();
  observers.onStep("RequestHandled", ({ frame, isDone }) => {
    if (isDone || (frame.api !== "JoinGroup" && frame.api !== "ConsumerGroupHeartbeat")) return;
    const { groupId, rebalanceTimeoutMs } = frame.body;
    const instanceId =
      frame.api === "JoinGroup" ? frame.body.groupInstanceId : frame.body.instanceId;
    const asked = groups.get(groupId) ?? { rebalanceTimeoutMs, hasStaticMembers: false };
    groups.set(groupId, asked);
    asked.rebalanceTimeoutMs = Math.max(asked.rebalanceTimeoutMs, rebalanceTimeoutMs);
    asked.hasStaticMembers ||= instanceId !== null;
  });
  return groups;
}

function watchRebalances(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<string>(context, "RebalancesEnd");
  const brokers = trackBrokers(context, deadlines, ({ config }) => config);
  const groups = trackRequests(context);

  function begin(
    phase: "join" | "sync",
    { broker, group }: { readonly broker: number; readonly group: string },
    node: number,
    since: Micros,
  ): void {
    const [config, asked] = [brokers.get(node), groups.get(group)];
    deadlines.end(node, group, since);
    if (config === undefined || asked === undefined) return;
    // If only static members are left and none has joined, the phase starts over [GRP-37].
    if (phase === "join" && asked.hasStaticMembers) return;
    const extraMs =
      config[phase === "join" ? "group.initial.rebalance.delay.ms" : "offsets.commit.timeout.ms"];
    const omission = () => `broker ${broker} has kept ${group} in the ${phase} phase`;
    deadlines.begin(node, group, {
      since,
      within: (asked.rebalanceTimeoutMs + extraMs) * MILLISECOND,
      omission,
    });
  }

  observers.on("RebalanceBegan", (o, node, at) => {
    if (o.groupProtocol === undefined) begin("join", o, node, at);
  });
  observers.on("GenerationBegan", (o, node, at) => {
    if (o.groupProtocol === undefined && o.members.length > 0) begin("sync", o, node, at);
    else deadlines.end(node, o.group, at);
  });
  observers.on("GroupAssigned", ({ group }, node, at) => deadlines.end(node, group, at));
  // A group that is converted, unloaded or loaded again has no rebalance in progress [GRP-60].
  observers.onStep("ConsumerGroupUpdated", ({ group }, node, at) => deadlines.end(node, group, at));
  for (const kind of ["CoordinatorLoaded", "CoordinatorUnloaded"] as const) {
    observers.on(kind, (o, node, at) => {
      for (const group of o.groups) deadlines.end(node, group, at);
    });
  }
}
