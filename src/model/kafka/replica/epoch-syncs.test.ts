import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../protocol/errors.ts";
import { TestCluster } from "./testing/cluster.ts";

/** Kills the leader, elects broker 2, and writes one record to each partition. */
function failedOver(options = {}, prepare = (_cluster) => {}) {
  const cluster = new TestCluster(options);
  cluster.elect(1);
  cluster.run(100);
  prepare(cluster);
  cluster.kill(1);
  cluster.elect(2, [2, 3]);
  const partitions = Array.from({ length: options.partitions ?? 1 }, (_, index) => index);
  for (const index of partitions) cluster.produce(2, "a", -1, index);
  const committedAfter = (ms) => {
    cluster.run(ms);
    return partitions.map((index) => cluster.log(2, index).highWatermark);
  };
  return { cluster, committedAfter };
}

describe("a new leader syncs its leader epoch checkpoint [EPO-1]", () => {
  it.each([1000, 300])("its follower is rejected, and backs off for %i ms", (backoff) => {
    const { cluster, committedAfter } = failedOver({
      config: { "replica.fetch.backoff.ms": backoff },
    });
    expect(committedAfter(backoff - 10)).toEqual([0]);
    expect(committedAfter(30)).toEqual([1]);
    expect(cluster.factsOf("FetchRefused", 3)).toMatchObject([
      { leader: 2, errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH },
    ]);
  });

  it("a follower is served at once if the disk is quicker than the network", () => {
    const { committedAfter } = failedOver({}, (cluster) => {
      cluster.member(2).node.disk.syncLatency = 10;
    });
    expect(committedAfter(20)).toEqual([1]);
  });

  it("before Kafka 3.6, only the partitions after the one that is being synced are rejected", () => {
    const config = { "feature.rejectsFetchDuringSync": false };
    expect(failedOver({ config, partitions: 3 }).committedAfter(700)).toEqual([1, 0, 0]);
  });

  it("the followers of a new topic do not wait", () => {
    const cluster = new TestCluster();
    cluster.elect(1);
    cluster.produce(1, "a");
    cluster.run(20);
    expect(cluster.log(1).highWatermark).toBe(1);
  });
});
