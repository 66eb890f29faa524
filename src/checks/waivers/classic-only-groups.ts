/**
 * Since Kafka 4.3, a consumer group asks its classic members to rejoin only once it has a new target
 * assignment, which their heartbeats do not compute [CGP-61]. This reads `__consumer_offsets`, so that it
 * also works on real Kafka.
 */
import { formatTime, type Observers } from "../../sim/index.ts";
import type { Finding } from "../finding.ts";
import {
  GROUP_EPOCH,
  groupOf,
  isClassicMember,
  MEMBER,
  TARGET_EPOCH,
  valuesOf,
} from "./group-records.ts";
import { UNFORMED_GROUP } from "./misconfigurations.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

export function watchClassicOnlyGroups(observers: Observers, registry: WaiverRegistry): void {
  /** By the key of each member's record: whether it uses the classic protocol. */
  const members = new Map<string, boolean>();
  /** By group. */
  const open = new Map<string, Waiver>();
  const isClassicOnly = (group: string): boolean => {
    const own = [...members].filter(([key]) => groupOf(key) === group);
    return own.length > 0 && own.every(([, isClassic]) => isClassic);
  };
  observers.on("LogAppended", ({ topic, asLeader, batch: { records } }, _node, at) => {
    if (!asLeader || topic !== "__consumer_offsets") return;
    for (const { key, value } of records) {
      if (key?.startsWith(MEMBER)) {
        if (value === null) members.delete(key);
        else members.set(key, isClassicMember(value));
      }
      if (key?.startsWith(TARGET_EPOCH)) open.get(groupOf(key))?.close(at);
      if (value === null || !key?.startsWith(GROUP_EPOCH)) continue;
      const group = groupOf(key);
      if (!valuesOf(records, MEMBER, group).includes(null) || !isClassicOnly(group)) continue;
      const because =
        `the consumer group ${group} lost a member at ${formatTime(at)}, has only classic members left, ` +
        "and has computed no assignment since";
      const extent = {
        at,
        because,
        checks: [UNFORMED_GROUP],
        isReached: (_: unknown, finding?: Finding) =>
          isClassicOnly(group) && finding?.group === group,
      };
      open.get(group)?.close(at);
      open.set(group, registry.open("classic-members-not-told", extent));
    }
  });
}
