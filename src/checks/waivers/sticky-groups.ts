/** The sticky assignors fail on partitions that a recreated topic no longer has [GRP-75]. */
import { formatTime, type Micros, type Observers } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/kafka-shadow.ts";
import { UNFORMED_GROUP } from "./misconfigurations.ts";
import type { WaiverRegistry } from "./registry.ts";

interface Place {
  readonly topic: string;
  readonly partition: number;
}

interface Member {
  readonly group: string;
  readonly consumer: string;
  readonly held: Map<string, Place>;
  /** Its last assignment, which an eager member still claims after it has revoked it. */
  claimed: readonly Place[];
}

export function watchStickyGroups(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** By node. */
  const members = new Map<number, Member>();
  const open = new Set<Member>();
  const exists = (topic: string, partition: number): boolean =>
    shadow.partitionsOf(topic).some((one) => one.partition === partition && one.state !== null);
  const isGone = ({ topic, partition }: Place): boolean =>
    exists(topic, 0) && !exists(topic, partition);
  observers.on("NodeStarted", (_, node) => void members.delete(node));
  observers.on("AssignmentChanged", ({ group, consumer, change, partitions }, node) => {
    const member: Member = members.get(node) ?? { group, consumer, held: new Map(), claimed: [] };
    members.set(node, member);
    for (const one of partitions) {
      if (change === "assigned") member.held.set(`${one.topic}-${one.partition}`, one);
      else member.held.delete(`${one.topic}-${one.partition}`);
    }
    if (change === "assigned") member.claimed = [...member.held.values()];
  });
  const assigns = (group: string | undefined, protocol: string | null, at: Micros): void => {
    if (protocol?.endsWith("sticky") !== true) return;
    for (const [node, member] of members) {
      const gone = member.group === group ? member.claimed.find(isGone) : undefined;
      if (gone === undefined || open.has(member)) continue;
      const because =
        `group ${group} rebalanced with the ${protocol} assignor at ${formatTime(at)}, when ${member.consumer} ` +
        `claimed ${gone.topic}-${gone.partition}, which that topic no longer has`;
      const isReached = (): boolean => members.get(node)?.claimed.some(isGone) === true;
      open.add(member);
      registry.open("sticky-group", { at, because, isReached, checks: [UNFORMED_GROUP] });
    }
  };
  // Real brokers do not report the first, and real clients do not report the second.
  observers.on("GenerationBegan", ({ group, protocol }, _node, at) => assigns(group, protocol, at));
  observers.onStep("JoinRequestEnded", ({ protocols: [preferred] }, node, at) => {
    if (preferred !== undefined && "name" in preferred)
      assigns(members.get(node)?.group, String(preferred.name), at);
  });
}
