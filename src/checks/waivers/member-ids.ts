/**
 * Static members that are fenced by mistake. A member that joins during a rebalance gets its ID
 * before the group is stored [GRP-33, GRP-40]. If the coordinator fails in between, its successor
 * knows the member by its old ID and fences it. A stale coordinator does the same.
 */
import type { InstanceFenced } from "../../model/clients/observations.ts";
import type { GenerationBegan, GroupAssigned } from "../../model/kafka/coordinator/observations.ts";
import type { Observers } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { WaiverRegistry } from "./registry.ts";

export function watchMemberIds(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /**
   * By static member ID: the first generation that included it, or null once such a generation is
   * stored.
   */
  const unstored = new Map<
    string,
    Pick<GenerationBegan, "broker" | "generation" | "group"> | null
  >();
  const homes = new Map<string, number>();
  observers.on<GenerationBegan>("GenerationBegan", (o) => {
    homes.set(o.group, o.home);
    for (const { memberId, groupInstanceId } of o.members) {
      if (groupInstanceId !== null && !unstored.has(memberId)) unstored.set(memberId, o);
    }
  });
  observers.on<GroupAssigned>("GroupAssigned", ({ members }) => {
    for (const { memberId } of members) if (unstored.has(memberId)) unstored.set(memberId, null);
  });
  observers.onStep("StaticMemberStep", ({ broker, group, home, memberId, change }) => {
    homes.set(group, home);
    if (change.step === "given") unstored.set(memberId, { broker, group, ...change });
    else if (change.step === "stored") unstored.set(memberId, null);
  });
  observers.on<InstanceFenced>("InstanceFenced", ({ consumer, group, memberId }, _node, at) => {
    const { replicas, newestLeader } = shadow.partition(
      "__consumer_offsets",
      homes.get(group) ?? 0,
    );
    const deposed = replicas.find((one) => one?.role === "leader" && one !== newestLeader);
    if (deposed !== undefined) {
      const because = `broker ${deposed.broker} has not learned that it is no longer the coordinator of ${group}`;
      registry.open("deposed-coordinator", { at, because, until: at });
    }
    const given = unstored.get(memberId);
    if (given == null) return;
    const because =
      `${consumer} got its member ID from broker ${given.broker}, which never stored generation ` +
      `${given.generation} of ${given.group}`;
    registry.open("member-id-not-stored", { at, because, until: at });
  });
}
