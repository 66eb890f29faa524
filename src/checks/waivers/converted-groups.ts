/**
 * A classic group that becomes a consumer group keeps its assignment as the target, even if that lacks
 * some partitions. If the new member replaces a static one, no rebalance follows [CGP-60]. This reads
 * `__consumer_offsets`, so that it also works on real Kafka.
 */
import { textToBytes } from "../../protocol/bytes.ts";
import { Reader } from "../../protocol/reader.ts";
import type { Bytes, Record } from "../../protocol/records.ts";
import { array, int32, struct, uuid, wholeUuid } from "../../protocol/schema.ts";
import { formatTime, type Observers } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/kafka-shadow.ts";
import type { PartitionShadow } from "../invariants/partition-shadow.ts";
import { CLASSIC_GROUP, GROUP_EPOCH, groupOf, TARGET, valuesOf } from "./group-records.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

const TARGET_VALUE = array(struct({ topicId: uuid, partitions: array(int32) }));

/** A conversion writes one epoch, and a rebalance another. The replaced member's target is removed. */
function convertsWithoutRebalance(records: readonly Record[], group: string): boolean {
  return (
    valuesOf(records, CLASSIC_GROUP, group).includes(null) &&
    valuesOf(records, TARGET, group).includes(null) &&
    valuesOf(records, GROUP_EPOCH, group).length === 1
  );
}

function isIn(target: Bytes | null, { view, partition }: PartitionShadow): boolean {
  if (target === null) return false;
  const reader = new Reader(textToBytes(target));
  const topics = TARGET_VALUE.codec.read(reader, { number: reader.int16(), flexible: true });
  const id = wholeUuid(view.topicId ?? "");
  return topics.some(({ topicId, partitions }) => topicId === id && partitions.includes(partition));
}

export function watchConvertedGroups(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** By group. */
  const open = new Map<string, Waiver[]>();
  /** By group: the topics that its members have been assigned. */
  const topics = new Map<string, Set<string>>();
  observers.on("AssignmentChanged", ({ group, change, partitions }, _node, at) => {
    for (const { topic, partition } of change === "assigned" ? partitions : []) {
      topics.set(group, (topics.get(group) ?? new Set<string>()).add(topic));
      const taken = shadow.partition(topic, partition);
      open
        .get(group)
        ?.find(({ extent }) => extent.partition === taken)
        ?.close(at);
    }
  });
  observers.on("LogAppended", ({ topic, asLeader, broker, batch: { records } }, _node, at) => {
    if (!asLeader || topic !== "__consumer_offsets") return;
    for (const { key, value } of records) {
      if (value === null || !key?.startsWith(GROUP_EPOCH)) continue;
      const group = groupOf(key);
      for (const waiver of open.get(group) ?? []) waiver.close(at);
      open.delete(group);
      if (!convertsWithoutRebalance(records, group)) continue;
      const targets = valuesOf(records, TARGET, group);
      const all = [...(topics.get(group) ?? [])].flatMap((name) => shadow.partitionsOf(name));
      const waivers = all.flatMap((partition) => {
        if (partition?.assigned == null || targets.some((one) => isIn(one, partition))) return [];
        const because =
          `broker ${broker} converted ${group} to a consumer group at ${formatTime(at)} without a ` +
          `rebalance, although no member had ${partition.name}`;
        return registry.open("added-before-conversion", { at, because, partition });
      });
      open.set(group, waivers);
    }
  });
}
