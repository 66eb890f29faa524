/**
 * Since Kafka 4.3, a consumer group asks its classic members to rejoin only once it has a new target
 * assignment, which their heartbeats do not compute [CGP-61]. Nor do those heartbeats make it look for new
 * partitions, in any release.
 */
import { formatTime } from "../../sim/index.ts";
import type { Subject } from "../finding.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { beginsTopic, type PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import { UNFORMED_GROUP } from "./misconfigurations.ts";
import type { Cause, Waiver, WaiverRegistry } from "./registry.ts";
import type { WaiverId } from "./table.ts";

export function watchClassicOnlyGroups(shadow: KafkaShadow, registry: WaiverRegistry): void {
  const { stored } = shadow.view.groups;
  /** By group. */
  const open = new Map<string, Waiver[]>();
  const waive = (
    id: WaiverId,
    group: string,
    cause: Cause & { partition?: PartitionShadow },
  ): void => {
    const isReached = (_: unknown, finding?: Subject): boolean =>
      finding?.group === group && stored.classicOnly.has(group);
    const waiver = registry.open(id, { ...cause, checks: [UNFORMED_GROUP], isReached });
    open.set(group, [...(open.get(group) ?? []), waiver]);
  };
  shadow.onStateWritten((partition, write) => {
    if (!beginsTopic(write)) return;
    for (const group of stored.classicOnly) {
      const because =
        `the consumer group ${group} had only classic members when ${partition.name} was added at ` +
        `${formatTime(write.at)}, and has computed no assignment since`;
      waive("added-without-downgrade", group, { at: write.at, because, partition });
    }
  });
  stored.onRecord((record, at) => {
    const { type, group } = record;
    if (type === "targetEpoch")
      for (const waiver of open.get(group)?.splice(0) ?? []) waiver.close(at);
    if (type !== "epoch" || !record.hasLostMember || !stored.classicOnly.has(group)) return;
    const because =
      `the consumer group ${group} lost a member at ${formatTime(at)}, has only classic members left, ` +
      "and has computed no assignment since";
    waive("classic-members-not-told", group, { at, because });
  });
}
