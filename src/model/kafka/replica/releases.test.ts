/** Tests the fetches and quotas that changed in Kafka 3.8. */
import { describe, expect, it } from "vitest";
import { type BrokerConfig, brokerConfig, topicConfig } from "../config.ts";
import { kafkaDecisions } from "../releases.ts";
import { ReplicationQuota } from "./replication-quota.ts";
import { fetchRequest, TestCluster } from "./testing/cluster.ts";

describe("a consumer's fetch beyond the high watermark [REP-65]", () => {
  /** b3 is down, so the second record is not committed. */
  function waits(broker: number, fetchOffset: number, config = {}): boolean {
    const cluster = new TestCluster({ config });
    cluster.elect(1);
    cluster.produce(1, "a");
    cluster.run(1000);
    cluster.kill(3);
    cluster.produce(1, "b", 1);
    cluster.run(1000);
    expect([cluster.log(broker).highWatermark, cluster.log(broker).logEndOffset]).toEqual([1, 2]);
    let hasResponse = false;
    cluster.member(broker).node.context?.enter(() =>
      cluster.manager(broker).fetch(fetchRequest({ fetchOffset }, -1, 500), () => {
        hasResponse = true;
      }),
    );
    return !hasResponse;
  }

  it.each([1, 2])(
    "gets its response from b%d at once, unlike one at the high watermark",
    (broker) => {
      expect([waits(broker, 1), waits(broker, 2)]).toEqual([true, false]);
    },
  );

  it("waits before 3.8", () => {
    expect(waits(2, 2, { "feature.fetchBeyondEndReturns": false })).toBe(true);
  });
});

describe("a replication quota", () => {
  /** Returns the time in seconds from which a large transfer at 0.9 seconds no longer counts. */
  function forgottenAt(own: Partial<BrokerConfig>): number {
    const config = brokerConfig({ "leader.replication.throttled.rate": 1, ...own });
    let now = 0;
    const context = { wallMillis: () => now, assert: (holds: boolean) => expect(holds).toBe(true) };
    const topicConfigs = { get: () => topicConfig(config, {}), areRead: true };
    const decisions = kafkaDecisions(config, {}).replica;
    const quota = new ReplicationQuota(
      { context, brokerId: 1, config, topicConfigs, decisions },
      "leader",
    );
    quota.record(0);
    now = 900;
    quota.record(1_000_000);
    while (quota.isExceeded()) {
      now += 100;
      quota.record(0);
    }
    return now / 1000;
  }

  it.each([11, 3])("with %d windows expires a sample by its start only before 3.8", (windows) => {
    const config = { "replication.quota.window.num": windows };
    expect(forgottenAt(config)).toBe(windows + 0.9);
    expect(forgottenAt({ ...config, "feature.quotaKeepsOverlap": false })).toBe(windows);
  });
});
