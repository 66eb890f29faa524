import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { FetchRequest, FetchResponse } from "../../../protocol/messages/data.ts";
import { fetchRequest, TestCluster, wordsOf } from "./testing/cluster.ts";

const PARTITIONS = 3;

function running(options: ConstructorParameters<typeof TestCluster>[0] = {}): TestCluster {
  const cluster = new TestCluster({ partitions: PARTITIONS, ...options });
  cluster.elect(1);
  cluster.run(100);
  return cluster;
}

interface Asked {
  readonly sessionId?: number;
  readonly sessionEpoch?: number;
  /** Partition and offset. */
  readonly asks?: readonly (readonly [number, number])[];
  readonly forgets?: readonly number[];
  readonly maxWaitMs?: number;
  readonly topicId?: string;
  /** The topic id for `forgets`, if different. */
  readonly forgottenId?: string;
}

/** A consumer's fetch at broker 1; null while it is parked. */
function query(cluster: TestCluster, requested: Asked): { response: FetchResponse | null } {
  const { sessionId = 0, sessionEpoch = 0, asks = [], forgets = [], maxWaitMs = 0 } = requested;
  const { topicId = "", forgottenId = topicId } = requested;
  const partitions = asks.map(
    ([partition, fetchOffset]) =>
      fetchRequest({ partition, fetchOffset }, -1, 0).topics[0]!.partitions[0]!,
  );
  const request: FetchRequest = {
    ...fetchRequest({}, -1, maxWaitMs),
    sessionId,
    sessionEpoch,
    topics: partitions.length === 0 ? [] : [{ topic: "t", topicId, partitions }],
    forgottenTopicsData:
      forgets.length === 0 ? [] : [{ topic: "t", topicId: forgottenId, partitions: forgets }],
  };
  const sent: { response: FetchResponse | null } = { response: null };
  cluster.manager(1).fetch(request, (response) => {
    sent.response = response;
  });
  return sent;
}

const onResponse = (cluster: TestCluster, requested: Asked): FetchResponse =>
  query(cluster, requested).response as FetchResponse;

/** "partition:words" or "partition!error" for each partition in the response. */
function said({ responses }: FetchResponse): string[] {
  return responses.flatMap(({ partitions }) =>
    partitions.map(({ partitionIndex, errorCode, records }) =>
      errorCode === 0 ? `${partitionIndex}:${wordsOf(records)}` : `${partitionIndex}!${errorCode}`,
    ),
  );
}

const ALL = [0, 1, 2].map((partition) => [partition, 0] as const);

/** Opens a session for all partitions at offset 0. */
function opened(cluster: TestCluster): number {
  const response = onResponse(cluster, { asks: ALL });
  expect(said(response)).toEqual(["0:", "1:", "2:"]);
  expect(response.sessionId).toBeGreaterThan(0);
  return response.sessionId;
}

describe("the broker's side of a fetch session (KIP-227) [REP-67]", () => {
  it("responds to a full request with all partitions, and to later ones with changes only", () => {
    const cluster = running();
    const sessionId = opened(cluster);
    expect(onResponse(cluster, { sessionId, sessionEpoch: 1 })).toEqual({
      errorCode: 0,
      sessionId,
      responses: [],
    });
    cluster.produce(1, "a", -1, 2);
    cluster.run(20);
    expect(said(onResponse(cluster, { sessionId, sessionEpoch: 2 }))).toEqual(["2:a"]);
    // The fetcher gets the same records until it advances.
    expect(said(onResponse(cluster, { sessionId, sessionEpoch: 3 }))).toEqual(["2:a"]);
    const moved = { sessionId, sessionEpoch: 4, asks: [[2, 1] as const] };
    expect(said(onResponse(cluster, moved))).toEqual([]);
  });

  it("wakes a parked fetch for any partition of the session [REP-65]", () => {
    const cluster = running();
    const sessionId = opened(cluster);
    const parked = query(cluster, { sessionId, sessionEpoch: 1, maxWaitMs: 5000 });
    cluster.run(1000);
    expect(parked.response).toBeNull();
    cluster.produce(1, "b", -1, 1);
    cluster.run(20);
    expect(said(parked.response as FetchResponse)).toEqual(["1:b"]);
  });

  it("reports an error on every fetch, and all offsets again once it clears", () => {
    const cluster = running();
    const sessionId = opened(cluster);
    const beyond = { sessionId, sessionEpoch: 1, asks: [[1, 9] as const] };
    expect(said(onResponse(cluster, beyond))).toEqual([`1!${ErrorCode.OFFSET_OUT_OF_RANGE}`]);
    expect(said(onResponse(cluster, { sessionId, sessionEpoch: 2 }))).toHaveLength(1);
    const back = { sessionId, sessionEpoch: 3, asks: [[1, 0] as const] };
    expect(said(onResponse(cluster, back))).toEqual(["1:"]);
    expect(said(onResponse(cluster, { sessionId, sessionEpoch: 4 }))).toEqual([]);
  });

  it("a consumer without an epoch keeps waiting at a deposed leader and is served [REP-63]", () => {
    const cluster = running();
    const sessionId = opened(cluster);
    const parked = query(cluster, { sessionId, sessionEpoch: 1, maxWaitMs: 5000 });
    cluster.elect(2);
    expect(parked.response).toBeNull();
    cluster.produce(2, "x", -1, 1);
    cluster.run(2000);
    expect(said(parked.response as unknown as FetchResponse)).toEqual(["1:x"]);
  });

  it("reports a new log start", () => {
    const cluster = running();
    const sessionId = opened(cluster);
    cluster.produce(1, "a b", -1, 0);
    cluster.run(20);
    expect(said(onResponse(cluster, { sessionId, sessionEpoch: 1, asks: [[0, 2]] }))).toEqual([
      "0:",
    ]);
    cluster.log(1).advanceLogStart(1, "retention");
    expect(
      onResponse(cluster, { sessionId, sessionEpoch: 2 }).responses[0]!.partitions,
    ).toMatchObject([{ partitionIndex: 0, logStartOffset: 1 }]);
  });

  it("forgets partitions, and ends with the last", () => {
    const cluster = running();
    const sessionId = opened(cluster);
    cluster.produce(1, "a", -1, 0);
    cluster.run(20);
    const some = { sessionId, sessionEpoch: 1, forgets: [0, 1] };
    expect(said(onResponse(cluster, some))).toEqual([]);
    const last = onResponse(cluster, { sessionId, sessionEpoch: 2, forgets: [2] });
    expect([last.errorCode, last.sessionId, last.responses]).toEqual([0, 0, []]);
    const { errorCode } = onResponse(cluster, { sessionId, sessionEpoch: 3 });
    expect(errorCode).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
  });

  it("switches to the partitions of a re-created topic and forgets the old id's (KIP-516)", () => {
    const cluster = running();
    const before = onResponse(cluster, { asks: ALL, topicId: cluster.topicId });
    expect(said(before)).toEqual(["0:", "1:", "2:"]);
    const { sessionId } = before;
    cluster.produce(1, "a", -1, 0);
    cluster.run(20);
    const other = { topicId: "topic-u", forgottenId: cluster.topicId, forgets: [0] };
    const replaced = { sessionId, sessionEpoch: 1, asks: [[0, 0] as const], ...other };
    expect(said(onResponse(cluster, replaced))).toEqual([`0!${ErrorCode.UNKNOWN_TOPIC_ID}`]);
    const back = { topicId: cluster.topicId, forgottenId: "topic-u", forgets: [0] };
    const again = { sessionId, sessionEpoch: 2, asks: [[0, 0] as const], ...back };
    expect(said(onResponse(cluster, again))).toEqual(["0:a"]);
    const gone = { sessionId, sessionEpoch: 3, topicId: cluster.topicId, forgets: [0] };
    expect(said(onResponse(cluster, gone))).toEqual([]);
  });

  it("rejects an unexpected session epoch", () => {
    const cluster = running();
    const sessionId = opened(cluster);
    const { INVALID_FETCH_SESSION_EPOCH } = ErrorCode;
    for (const sessionEpoch of [2, 7]) {
      const rejected = onResponse(cluster, { sessionId, sessionEpoch });
      expect(rejected).toEqual({
        errorCode: INVALID_FETCH_SESSION_EPOCH,
        sessionId: 0,
        responses: [],
      });
    }
    expect(onResponse(cluster, { sessionId, sessionEpoch: 1 }).errorCode).toBe(0);
    expect(onResponse(cluster, { sessionId, sessionEpoch: 1 }).errorCode).toBe(
      INVALID_FETCH_SESSION_EPOCH,
    );
  });

  it("a full request closes the session that it names", () => {
    const cluster = running();
    const sessionId = opened(cluster);
    const next = onResponse(cluster, { sessionId, sessionEpoch: 0, asks: ALL });
    expect(next.sessionId).not.toBe(sessionId);
    expect(onResponse(cluster, { sessionId, sessionEpoch: 1 }).errorCode).toBe(
      ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
    );
  });

  it("a restart loses all sessions, and followers open new ones", () => {
    const cluster = running();
    const sessionId = opened(cluster);
    cluster.kill(1);
    cluster.run(100);
    cluster.start(1);
    cluster.elect(1);
    cluster.run(3000);
    expect(onResponse(cluster, { sessionId, sessionEpoch: 1 }).errorCode).toBe(
      ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
    );
    cluster.produce(1, "a");
    cluster.run(2000);
    expect([cluster.words(2), cluster.words(3)]).toEqual(["a", "a"]);
  });

  it("creates no session when all slots hold sessions younger than two minutes", () => {
    const cluster = running({ config: { "max.incremental.fetch.session.cache.slots": 3 } });
    // The two followers get their sessions with their first responses.
    cluster.run(1000);
    opened(cluster);
    expect(onResponse(cluster, { asks: ALL }).sessionId).toBe(0);
    // The unused session is evicted. The followers' sessions are active and more valuable than a
    // consumer's.
    cluster.run(121_000);
    const late = onResponse(cluster, { asks: ALL });
    expect(late.sessionId).toBeGreaterThan(0);
    expect(onResponse(cluster, { asks: ALL }).sessionId).toBe(0);
  });

  it("behaves the same, with the same timing, when sessions are disabled", () => {
    const facts = [true, false].map((on) => {
      const cluster = running({ config: { "feature.fetchSessions": on } });
      if (!on) expect(onResponse(cluster, { asks: ALL }).sessionId).toBe(0);
      for (let round = 0; round < 20; round++) {
        cluster.produce(1, "a b", round % 2 === 0 ? -1 : 1, round % PARTITIONS);
        cluster.run(round * 37);
      }
      cluster.kill(3);
      cluster.run(50_000);
      cluster.produce(1, "c", -1, 1);
      cluster.run(700);
      // After a rejected fetch, only a session needs a further request, to forget the partitions.
      cluster.member(2).node.disk.syncLatency = 0;
      cluster.elect(2);
      cluster.run(2000);
      cluster.produce(2, "d e", -1, 2);
      cluster.run(2000);
      // The order of partitions within a request differs.
      const replica = ({ fact }: (typeof cluster.facts)[number]) => {
        const { broker, partition } = fact as { broker: number; partition?: number };
        return 10 * broker + (partition ?? 9);
      };
      return [...cluster.facts].sort((a, b) => replica(a) - replica(b));
    });
    expect(facts[0]!.length).toBeGreaterThan(100);
    expect(facts[0]).toEqual(facts[1]);
  });
});

describe("an incremental fetch, for the partitions that it omits [REP-50, REP-51]", () => {
  it("proves that the follower was caught up when it arrived", () => {
    const cluster = running({ config: { "replica.lag.time.max.ms": 2000 } });
    cluster.run(20_000);
    const stopped = cluster.world.now;
    cluster.kill(3);
    cluster.produce(1, "a", 1, 1);
    const replica = cluster.partition(1, 1).replica(3)!;
    expect(replica.lastCaughtUpTime).toBeGreaterThan(stopped - 600_000);
    expect(replica.lastCaughtUpTime).toBeLessThanOrEqual(stopped);
    cluster.run(1900);
    expect(cluster.factsOf("IsrProposed")).toEqual([]);
    cluster.run(1200);
    expect(cluster.factsOf("IsrProposed")).toMatchObject([{ partition: 1, proposed: [1, 2] }]);
  });

  it("corrects the progress from a late request of the same follower", () => {
    const cluster = running();
    cluster.produce(1, "a", -1, 1);
    cluster.run(2000);
    const replica = cluster.partition(1, 1).replica(3)!;
    expect(replica.logEndOffset).toBe(1);
    cluster.fetch(1, { partition: 1, fetchOffset: 0 }, 3);
    expect(replica.logEndOffset).toBe(0);
    cluster.run(600);
    expect(replica.logEndOffset).toBe(1);
  });

  it("proves nothing once the session has ended", () => {
    const cluster = running({ config: { "replica.lag.time.max.ms": 2000 } });
    cluster.kill(3);
    cluster.run(20_000);
    expect(cluster.factsOf("IsrProposed")).toEqual([]);
    cluster.produce(1, "a", 1, 2);
    cluster.run(1100);
    expect(cluster.factsOf("IsrProposed")).toMatchObject([{ partition: 2, proposed: [1, 2] }]);
  });
});
