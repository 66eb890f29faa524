/** This cause has no watcher, because the clients' history proves it. */
import { defineCause } from "../cause.ts";

export const KEY_MOVED = defineCause({
  name: "key-moved",
  clause: "C-41",
  reason: "Kafka keeps order only within a partition, and a key went to several",
  fact: "two records with the same key were sent to different partitions, because partitions were added or the producers partition differently",
  reach: "the order in which those two records are read",
  waives: ["OrderPerKey"],
});
