/** The producer against scripted brokers: retries, their order, duplicates. */
import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { ProduceRequest } from "../../../protocol/messages/data.ts";
import { type FakeCluster, produceError } from "../testing/fake-cluster.ts";
import {
  errorOf,
  producerHarness as harness,
  PLAIN,
  QUICK,
  reject,
} from "../testing/producer-harness.ts";

describe("retries", () => {
  test("[PRD-6] a retriable error is retried with growing backoff [CLI-3]", () => {
    const { cluster, send } = harness();
    reject(cluster, ErrorCode.NOT_ENOUGH_REPLICAS, 3);
    const completion = send("a");
    cluster.run(5000);
    expect(completion.value?.offset).toBe(0);
    const times = cluster.seen.filter((seen) => seen.api === "Produce").map((seen) => seen.at);
    const gaps = times.slice(1).map((at, i) => (at - (times[i] as number)) / 1000);
    expect(gaps).toHaveLength(3);
    for (const [i, base] of [100, 200, 400].entries()) {
      expect(gaps[i]).toBeGreaterThanOrEqual(base * 0.8);
      expect(gaps[i]).toBeLessThanOrEqual(base * 1.2 + 5);
    }
  });

  test("NOT_LEADER_OR_FOLLOWER refreshes metadata and moves to the new leader [CLI-10]", () => {
    const { cluster, send } = harness({}, { brokers: 3 });
    send("a");
    cluster.run(200);
    cluster.partition("t").elect(2);
    const completion = send("b");
    cluster.run(500);
    expect(completion.value?.offset).toBe(1);
    expect(
      cluster.seen.filter((seen) => seen.api === "Produce").map((seen) => seen.broker),
    ).toEqual([0, 0, 2]);
  });

  test("a current-leader hint in a Produce response is used without backoff (KIP-951) [REP-35]", () => {
    const { cluster, send } = harness({}, { brokers: 2 });
    send("a");
    cluster.run(200);
    cluster.partition("t").elect(1);
    // The brokers' metadata still names the old leader, but its older epoch is ignored [CLI-4].
    cluster.staleMetadata = () => ({ leader: 0, epoch: 0 });
    cluster.script = (api, body, broker) => {
      if (api !== "Produce" || broker !== 0) return undefined;
      const error = produceError(body as ProduceRequest, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      const currentLeader = { leaderId: 1, leaderEpoch: 1 };
      return {
        body: {
          responses: error.responses.map((topic) => ({
            ...topic,
            partitionResponses: topic.partitionResponses.map((p) => ({ ...p, currentLeader })),
          })),
        },
      };
    };
    const completion = send("b");
    cluster.run(50);
    expect(completion.value?.offset).toBe(1);
    cluster.run(2000);
    send("c");
    cluster.run(50);
    const leaders = cluster.seen.filter((seen) => seen.api === "Produce").map((o) => o.broker);
    expect(leaders).toEqual([0, 0, 1, 1]);
  });

  test("[C-24] [A.10] without idempotence a retry lands after a later batch", () => {
    const { cluster, send } = harness(PLAIN);
    send("warm");
    cluster.run(200);
    reject(cluster, ErrorCode.NOT_ENOUGH_REPLICAS, 1);
    send("1");
    cluster.run(0);
    send("2");
    cluster.run(1000);
    expect(cluster.partition("t").values).toEqual(["warm", "2", "1"]);
  });

  test("[PRD-8] several batches on a lost connection are re-queued in reverse", () => {
    const { cluster, send } = harness({ ...PLAIN, ...QUICK, "batch.size": 0 });
    send("warm");
    cluster.run(200);
    let lost = false;
    cluster.script = (api) => {
      if (api !== "Produce" || lost) return undefined;
      return { ignored: true };
    };
    send("1");
    cluster.run(0);
    send("2");
    cluster.run(900);
    lost = true;
    cluster.run(3000);
    expect(cluster.partition("t").values).toEqual(["warm", "2", "1"]);
  });

  test("[PRD-4] with one request in flight order is kept without idempotence", () => {
    const { cluster, send } = harness({ ...PLAIN, "max.in.flight.requests.per.connection": 1 });
    send("warm");
    cluster.run(200);
    reject(cluster, ErrorCode.NOT_ENOUGH_REPLICAS, 1);
    send("1");
    cluster.run(0);
    send("2");
    cluster.run(1000);
    expect(cluster.partition("t").values).toEqual(["warm", "1", "2"]);
  });

  test("[PRD-12] [A.10] with idempotence batch 2 is rejected and follows batch 1", () => {
    const { cluster, send } = harness();
    send("warm");
    cluster.run(200);
    reject(cluster, ErrorCode.NOT_ENOUGH_REPLICAS, 1);
    const first = send("1");
    cluster.run(0);
    const second = send("2");
    cluster.run(2000);
    expect(cluster.partition("t").values).toEqual(["warm", "1", "2"]);
    expect([first.value?.offset, second.value?.offset]).toEqual([1, 2]);
    expect(cluster.observed("ProducerIdAssigned")).toHaveLength(1);
  });

  test("[PRD-11] a partition that waits for its sequences holds up those behind it", () => {
    const { cluster, send } = harness({}, { topics: { t: 2 } });
    send("warm");
    cluster.run(200);
    let requests = 0;
    cluster.script = (api, body) => {
      if (api !== "Produce") return undefined;
      requests++;
      // "1" is rejected, so "2" is too. The response to the retry of "1" is then delayed.
      if (requests === 3) return { delayMs: 1000 };
      const rejected = produceError(body as ProduceRequest, ErrorCode.NOT_ENOUGH_REPLICAS);
      return requests === 1 ? { body: rejected } : undefined;
    };
    send("1");
    cluster.run(0);
    send("2");
    cluster.run(400);
    send("other", 1);
    cluster.run(400);
    expect(cluster.partition("t", 1).values).toEqual([]);
    cluster.run(1500);
    expect(cluster.partition("t", 1).values).toEqual(["other"]);
    expect(cluster.partition("t").values).toEqual(["warm", "1", "2"]);
  });

  test("[A.10] [PID-2] the very first batches: the second is accepted, the first times out", () => {
    const { cluster, send } = harness(QUICK);
    cluster.run(0);
    reject(cluster, ErrorCode.NOT_ENOUGH_REPLICAS, 1);
    const first = send("1");
    const second = send(`2${"x".repeat(20_000)}`);
    cluster.run(8000);
    expect(second.value?.offset).toBe(0);
    expect(errorOf(first)).toMatchObject({ code: "TIMEOUT", definite: false });
    expect(cluster.partition("t").values.map((value) => value?.[0])).toEqual(["2"]);
  });

  test("variant retry-reorders: the retry takes a fresh sequence after batch 2", () => {
    const { cluster, send } = harness({}, { variant: "retry-reorders" });
    send("warm");
    cluster.run(200);
    reject(cluster, ErrorCode.NOT_ENOUGH_REPLICAS, 1);
    send("1");
    cluster.run(0);
    send("2");
    cluster.run(3000);
    expect(cluster.partition("t").values).toEqual(["warm", "2", "1"]);
  });

  test("[PRD-6] (known weakness) a batch that is too large for the topic is retried until it expires", () => {
    const { cluster, send } = harness(QUICK);
    send("warm");
    cluster.run(200);
    cluster.script = (api, body) => {
      if (api !== "Produce") return undefined;
      const records = (body as ProduceRequest).topicData[0]?.partitionData[0]?.records.records;
      if (records === undefined || records.length <= 2) return undefined;
      return { body: produceError(body as ProduceRequest, ErrorCode.MESSAGE_TOO_LARGE) };
    };
    const sends = ["1", "2", "3", "4", "5"].map((value) => send(value));
    cluster.run(4900);
    expect(sends.some(({ settled }) => settled)).toBe(false);
    cluster.run(200);
    expect(sends.map((completion) => errorOf(completion).code)).toEqual(Array(5).fill("TIMEOUT"));
    expect(cluster.partition("t").values).toEqual(["warm"]);
  });

  test.each([{}, PLAIN])("[PRD-6] since 4.2 it is halved until it fits, in order: %o", (config) => {
    const { cluster, send } = harness({ ...config, "feature.halvesBatches": true });
    send("warm");
    cluster.run(200);
    cluster.script = (api, body) => {
      if (api !== "Produce") return undefined;
      const records = (body as ProduceRequest).topicData[0]?.partitionData[0]?.records.records;
      if (records === undefined || records.length <= 2) return undefined;
      return { body: produceError(body as ProduceRequest, ErrorCode.MESSAGE_TOO_LARGE) };
    };
    const values = ["1", "2", "3", "4", "5"].map((digit) => digit.repeat(100));
    const sends = values.map((value) => send(value));
    cluster.run(1000);
    const last = send("last");
    cluster.run(200);
    expect([...sends, last].map(({ value }) => value?.offset)).toEqual([1, 2, 3, 4, 5, 6]);
    expect(cluster.partition("t").values).toEqual(["warm", ...values, "last"]);
  });
});

describe("duplicates [A.11]", () => {
  /** The first Produce is appended, but its response is lost with the connection. */
  function loseOneResponse(cluster: FakeCluster): void {
    let lost = false;
    cluster.script = (api) => {
      if (api !== "Produce" || lost) return undefined;
      lost = true;
      return { close: true };
    };
  }

  test("without idempotence the retry is a second copy", () => {
    const { cluster, send } = harness(PLAIN);
    loseOneResponse(cluster);
    const completion = send("a");
    cluster.run(3000);
    expect(cluster.partition("t").values).toEqual(["a", "a"]);
    expect(completion.value?.offset).toBe(1);
  });

  test("with idempotence the retry is deduplicated and gets the first copy's offset", () => {
    const { cluster, send } = harness();
    loseOneResponse(cluster);
    const completion = send("a");
    cluster.run(3000);
    expect(cluster.partition("t").values).toEqual(["a"]);
    expect(completion.value?.offset).toBe(0);
  });

  test("[PRD-13] (known weakness) a renumbered retry is duplicated if the broker's batch cache has shrunk", () => {
    const { cluster, send } = harness({ "batch.size": 0 });
    send("warm");
    cluster.run(200);
    let stage = 0;
    cluster.script = (api) => {
      if (api !== "Produce" || stage >= 2) return undefined;
      stage++;
      return stage < 2 ? { silent: true } : { close: true };
    };
    send("a");
    cluster.run(0);
    send("b");
    cluster.run(20);
    cluster.partition("t").shrinkWindow();
    cluster.run(5000);
    // "a" and "b" were appended, but only "b" is cached, so the retry of "a" is out of order.
    expect(cluster.partition("t").values).toEqual(["warm", "a", "b", "a", "b"]);
    expect(cluster.observed("ProducerIdAssigned").map((o) => o.producerEpoch)).toEqual([0, 1]);
  });
});
