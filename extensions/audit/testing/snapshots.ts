/** Writes small snapshots for tests and benchmarks. */

import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import {
  DOWN,
  type Snapshot,
  type SnapshotTopic,
  snapshotText,
} from "../../settings-files/snapshot/snapshot.ts";

/** A partition is written as its replicas and its ISR, such as `123/21`. The first in the ISR leads. */
export function topicOf(
  name: string,
  partitions: string,
  config: { [name: string]: string } = {},
): SnapshotTopic {
  const lists = partitions
    .split(" ")
    .map((partition) => partition.split("/").map((ids) => [...ids].map(Number)));
  const isr = lists.map((own) => own.at(-1) ?? []);
  return {
    name,
    replicas: lists.map(([ids = []]) => ids),
    leaders: isr.map(([leader = -1]) => leader),
    isr,
    config,
  };
}

/** Each letter is a broker's rack, in upper case if the broker is down. A dash is a broker without a rack. */
export function snapshotOf(
  racks: string,
  topics: SnapshotTopic[],
  changes: Partial<Snapshot> = {},
): string {
  return snapshotText({
    clusterSnapshot: 1,
    kafka: "4.4",
    features: {
      "eligible.leader.replicas.version": 1,
      "group.version": 1,
      "kraft.version": 1,
      "transaction.version": 2,
    },
    quorum: { mode: "kraft", voters: [1, 2, 3] },
    clusterWide: [],
    hiddenTopics: 0,
    reassigning: 0,
    underReplicated: 0,
    brokers: [...racks].map((rack, i) => ({
      id: i + 1,
      rack: rack === "-" ? null : rack.toLowerCase(),
      config: /[A-Z]/.test(rack) ? DOWN : { [MIN_ISR]: "2", [UNCLEAN]: "false" },
    })),
    topics,
    ...changes,
  });
}
