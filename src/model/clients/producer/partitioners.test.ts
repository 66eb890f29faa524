import { describe, expect, test } from "vitest";
import type { Record } from "../../../protocol/records.ts";
import { RandomStream } from "../../../sim/index.ts";
import { PartitionMetadata } from "../network/metadata.ts";
import { producerHarness } from "../testing/producer-harness.ts";
import type { PartitionQueue } from "./partition-queue.ts";
import { type Partitioner, RoundRobinPartitioner, StickyPartition } from "./partitioners.ts";

function partitions(...leaders: number[]): PartitionMetadata[] {
  return leaders.map((leader, index) => {
    const partition = new PartitionMetadata("t", index);
    partition.leaderId = leader;
    return partition;
  });
}

const RECORD: Record = { timestamp: 0, key: null, value: null, headers: [] };

/** A queue of `waiting` batches whose last batch may have room. */
function queue(open: boolean, waiting = 1): PartitionQueue {
  const batch = { closed: !open, hasRoom: () => open };
  return {
    waiting: Array(waiting).fill(batch),
    isActive: waiting > 0,
  } as unknown as PartitionQueue;
}

describe("[PRD-22] sticky", () => {
  function choices(queues: readonly PartitionQueue[], bytes: number, count: number): number[] {
    const sticky = new StickyPartition(new RandomStream("sticky", "1"), 100);
    const list = partitions(0, -1, 0, 0);
    return Array.from({ length: count }, () => {
      const partition = sticky.choose(list, queues, RECORD);
      sticky.appended(list, queues, bytes);
      return partition;
    });
  }

  test("sticks for the given bytes, then picks another available partition", () => {
    const chosen = choices([], 25, 400);
    for (let i = 0; i < 400; i += 4) expect(new Set(chosen.slice(i, i + 4)).size).toBe(1);
    expect(new Set(chosen)).toEqual(new Set([0, 2, 3]));
  });

  test("stays while its last batch has room, for twice the bytes at most", () => {
    const open = Array.from({ length: 4 }, () => queue(true));
    const chosen = choices(open, 25, 400);
    for (let i = 0; i < 400; i += 8) expect(new Set(chosen.slice(i, i + 8)).size).toBe(1);
    expect(new Set(chosen)).toEqual(new Set([0, 2, 3]));
  });

  test("considers queue lengths only once every partition has a queue", () => {
    expect(choices([queue(false, 9)], 100, 50)).toEqual(choices([], 100, 50));
  });

  test("favors short queues", () => {
    const sticky = new StickyPartition(new RandomStream("sticky", "2"), 1);
    const list = partitions(0, 0);
    const queues = [queue(false, 9), queue(false, 0)];
    const counts = [0, 0];
    for (let i = 0; i < 1000; i++) {
      const partition = sticky.choose(list, queues, RECORD);
      counts[partition] = (counts[partition] ?? 0) + 1;
      sticky.appended(list, queues, 1);
    }
    expect(counts[0]).toBeLessThan(200);
    expect(counts[0]).toBeGreaterThan(30);
  });
});

describe("[PRD-23] round-robin", () => {
  test("takes available partitions in turn, all when none is available", () => {
    const partitioner = new RoundRobinPartitioner();
    const some = partitions(0, -1, 0);
    const taken = () => partitioner.partition("t", null, null, some);
    expect([taken(), taken(), taken(), taken()]).toEqual([0, 2, 0, 2]);
    const none = partitions(-1, -1);
    const other = () => partitioner.partition("u", null, null, none);
    expect([other(), other(), other()]).toEqual([0, 1, 0]);
  });

  test("with a batch for each record, half of the partitions stay empty before 3.9.2 (KAFKA-17632)", () => {
    const chosen = (config: object) => partitionsChosen(config, new RoundRobinPartitioner());
    expect(chosen({})).toEqual([0, 1, 2, 3, 0, 1, 2, 3]);
    expect(chosen({ "feature.roundRobinSkipsNone": false })).toEqual([1, 3, 1, 3, 1, 3, 1, 3]);
  });
});

test("records without a key change their partition with each batch before 3.3", () => {
  const switches = (config: object) =>
    partitionsChosen(config).filter((one, i, all) => i > 0 && one !== all[i - 1]).length;
  expect(switches({})).toBe(0);
  expect(switches({ "feature.sticksByBytes": false })).toBe(7);
  // The records share a batch.
  expect(switches({ "feature.sticksByBytes": false, "linger.ms": 5000 })).toBe(0);
});

/** The partitions of eight records without a key, sent 100 ms apart. */
function partitionsChosen(config: object, partitioner?: Partitioner) {
  const { cluster, client, producer } = producerHarness(config, { topics: { t: 4 }, partitioner });
  const chosen: number[] = [];
  const record = { topic: "t", key: null, value: "a record" };
  for (let i = 0; i < 8; i++) {
    client.do(() => producer.send(record, (partition) => chosen.push(partition)));
    cluster.run(100);
  }
  expect(chosen).toHaveLength(8);
  return chosen;
}
