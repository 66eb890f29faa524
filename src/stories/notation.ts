/** The notation that stories use for partitions, records and partition states. */
import type { KeyValue, Status } from "../cluster/driver/types.ts";
import type { TopicPartition } from "../model/clients/api.ts";
import type { Leadership } from "../model/kafka/zookeeper/znodes.ts";
import { StoryError } from "./arguments.ts";

export const NO_RESPONSE = "no response";
export const NO_RECORDS = "(no records)";

/** `orders` is short for `orders-0`. */
export function readPartition(text: string): TopicPartition & { readonly name: string } {
  const [, topic, number = "0"] = /^([A-Za-z0-9._]+)(?:-(\d+))?$/.exec(text) ?? [];
  if (topic === undefined) {
    throw new StoryError(`expected a partition such as orders-0, not "${text}"`);
  }
  return { topic, partition: Number(number), name: `${topic}-${Number(number)}` };
}

/** `1,2,3` */
export function readIds(text: string): number[] {
  return text.split(",").map(Number);
}

/** `a` is a value without a key, `k:a` has the key `k`, and `k:~` is a tombstone. */
export function readRecord(text: string): KeyValue {
  const colon = text.indexOf(":");
  if (colon < 0) return { key: null, value: text };
  const value = text.slice(colon + 1);
  return { key: text.slice(0, colon), value: value === "~" ? null : value };
}

/** The inverse of `readRecord`. */
export function formatRecord({ key, value }: KeyValue): string {
  return key === null ? (value ?? "null") : `${key}:${value ?? "~"}`;
}

/** `leader/leader epoch/partition epoch [ISR]` */
export function formatState({ leader, leaderEpoch, partitionEpoch, isr }: Leadership): string {
  return `${leader}/${leaderEpoch}/${partitionEpoch} [${isr.join(",")}]`;
}

/** `orders-0,1 payments-0`, or `nothing`. */
export function formatPartitions(partitions: readonly TopicPartition[]): string {
  const topics = [...new Set(partitions.map(({ topic }) => topic))].sort();
  const lists = topics.map((topic) => {
    const numbers = partitions.filter((one) => one.topic === topic).map((one) => one.partition);
    return `${topic}-${numbers.sort((a, b) => a - b).join(",")}`;
  });
  return lists.join(" ") || "nothing";
}

export function formatStatus(status: Status, success = "done"): string {
  return status === "NONE" ? success : (status ?? NO_RESPONSE);
}
