/** The step rules for what a node must do: each fires on the omission, and not in a similar situation. */
import { describe, expect, it } from "vitest";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";
import { emit, KRaftStory } from "../../waivers/testing/premises.ts";

function step(stream: Stream, kind: string, fields: object): Stream {
  stream.observers.emitStep({ kind, ...fields }, 0, stream.at);
  return stream;
}

describe("a leader", () => {
  const follower = (brokerId: number, logEndOffset: number, lastCaughtUpTime: number) => ({
    brokerId,
    logEndOffset,
    lastCaughtUpTime,
  });
  const review = (fields: object) =>
    step(new Stream(), "FollowersReviewed", {
      ...PLACE,
      broker: 1,
      isr: [1, 2, 3],
      leaving: [],
      followers: [follower(2, 10, 1), follower(3, 4, 50)],
      logEndOffset: 10,
      highWatermark: 4,
      minIsr: 2,
      now: 100,
      lagTimeMax: 30,
      ...fields,
    }).caught;

  it("removes a follower that lags, and no other", () => {
    const after = "lag check";
    expect(review({ after, leaving: [3] })).toEqual([]);
    expect(review({ after, now: 80 })).toEqual([]);
    expect(review({ after })).toEqual(["LaggingFollowersLeave"]);
    expect(review({ after, leaving: [2, 3] })).toEqual(["LaggingFollowersLeave"]);
  });

  it("commits what a smaller ISR has, unless it is too small or the removed follower keeps up", () => {
    const shrunk = { after: "ISR change", isr: [1, 2] };
    expect(review(shrunk)).toEqual(["HighWatermarkFollowsIsr"]);
    expect(review({ ...shrunk, highWatermark: 10 })).toEqual([]);
    expect(review({ ...shrunk, minIsr: 3 })).toEqual([]);
    expect(review({ ...shrunk, now: 80 })).toEqual([]);
  });
});

it("a transaction is aborted after its timeout, and not before", () => {
  const caught = (ageMs: number, isAborted: boolean) => {
    const fields = { broker: 1, transactionalId: "t", timeoutMs: 3000, ageMs, isAborted };
    return step(new Stream(), "TransactionTimeoutChecked", fields).caught;
  };
  expect([caught(3000, false), caught(3001, true)]).toEqual([[], []]);
  expect(caught(3001, false)).toEqual(["OverdueTransactionsAborted"]);
  expect(caught(3000, true)).toEqual(["OverdueTransactionsAborted"]);
});

it("a KRaft partition has no leader only while its whole ISR is fenced", () => {
  const caught = (isr: number[]) => {
    const story = new KRaftStory(new Stream());
    const heartbeat = { broker: 2, brokerEpoch: 1, metadataOffset: 5, committedOffset: 5 };
    step(story.stream, "HeartbeatAccepted", heartbeat);
    story.commit({ type: "BrokerRegistrationChange", brokerId: 2, brokerEpoch: 1, fenced: false });
    return story.change({ leader: -1, isr }).stream.caught;
  };
  expect(caught([2, 3])).toContain("FencedLeadersReplaced");
  expect(caught([3])).not.toContain("FencedLeadersReplaced");
});

it("a broker with a new disk need not lead, until it has registered again", () => {
  const caught = (wiped: string, registers: boolean) => {
    const story = new KRaftStory(new Stream());
    const unfence = (brokerEpoch: number) => {
      const heartbeat = { broker: 2, brokerEpoch, metadataOffset: 9, committedOffset: 9 };
      step(story.stream, "HeartbeatAccepted", heartbeat);
      story.commit({ type: "BrokerRegistrationChange", brokerId: 2, brokerEpoch, fenced: false });
    };
    unfence(1);
    emit(story.stream, "FaultStarted", { fault: { kind: "wipe-disk" }, targets: [wiped] });
    if (registers) {
      story.register(2, 1);
      unfence(6);
    }
    return story.change({ leader: -1, isr: [2] }).stream.caught;
  };
  expect(caught("b2", false)).not.toContain("FencedLeadersReplaced");
  expect(caught("b3", false)).toContain("FencedLeadersReplaced");
  expect(caught("b2", true)).toContain("FencedLeadersReplaced");
});

it("retention deletes a segment only for a reason that the topic's settings give", () => {
  const caught = (fields: object, settings: object = {}) => {
    const config = {
      "cleanup.policy": "delete",
      "retention.ms": 1000,
      "retention.bytes": 500,
      ...settings,
    };
    const log = {
      endOffset: 5,
      logStartOffset: 0,
      highWatermark: 5,
      ageMs: 1000,
      remainingBytes: 499,
    };
    return step(new Stream(), "SegmentExpired", { ...PLACE, broker: 1, ...log, config, ...fields })
      .caught.length;
  };
  expect(
    [{ ageMs: 1001 }, { remainingBytes: 500 }, { logStartOffset: 5 }].map((one) => caught(one)),
  ).toEqual([0, 0, 0]);
  expect([{}, { ageMs: 1001, highWatermark: 4 }].map((one) => caught(one))).toEqual([1, 1]);
  expect(caught({ ageMs: 1001 }, { "cleanup.policy": "compact" })).toBe(1);
});

it("the controller accepts a proposal with current broker epochs, or with none", () => {
  const caught = (proposedEpoch: number) => {
    const members = [{ broker: 2, proposedEpoch, registeredEpoch: 9 }];
    return step(new Stream(), "IsrProposalAccepted", { ...PLACE, members }).caught;
  };
  expect([9, -1, 8].map(caught)).toEqual([[], [], ["ProposalsNameCurrentEpochs"]]);
});

describe("a client", () => {
  it("commits its position", () => {
    const caught = (offset: number) =>
      step(new Stream(), "CommitOffsetChosen", { ...PLACE, consumer: "c1", offset, position: 4 })
        .caught;
    expect([4, 5].map(caught)).toEqual([[], ["CommitsAtPosition"]]);
  });

  it("that leads a group rejoins when a partition count changes", () => {
    const caught = (known: number, rejoins: boolean) => {
      const topics = [{ topic: "orders", assigned: 2, known }];
      return step(new Stream(), "PartitionCountsReviewed", { consumer: "c1", topics, rejoins })
        .caught;
    };
    expect([caught(2, false), caught(3, true), caught(3, false)]).toEqual([
      [],
      [],
      ["PartitionChangesRebalance"],
    ]);
  });

  it("takes an older leader epoch only from a recreated topic", () => {
    const caught = (isRecreated: boolean, cached: number) => {
      const epochs = { isRecreated, known: 3, received: 0, cached };
      return step(new Stream(), "OlderEpochReceived", { ...PLACE, client: "p1", ...epochs }).caught
        .length;
    };
    expect([caught(true, 0), caught(false, 3), caught(true, 3), caught(false, 0)]).toEqual([
      0, 0, 1, 1,
    ]);
  });
});

it("a controller accepts votes and fetches only for its own epoch", () => {
  const caught = (requestEpoch: number) =>
    step(new Stream(), "QuorumRequestAccepted", {
      api: "Fetch",
      controller: 3001,
      epoch: 4,
      requestEpoch,
    }).caught;
  expect([4, 3].map(caught)).toEqual([[], ["QuorumElectionsValid"]]);
});

it("a replica that leaves an ISR below the minimum becomes eligible, unless it has restarted", () => {
  const caught = (eligibleLeaderReplicas: number[], restarts = false) => {
    const story = new KRaftStory(new Stream());
    const unfence = (brokerId: number) => ({
      type: "BrokerRegistrationChange",
      brokerId,
      fenced: false,
    });
    story.commit({
      type: "FeatureLevel",
      name: "eligible.leader.replicas.version",
      featureLevel: 1,
    });
    story.commit(unfence(2), unfence(3)).change({ isr: [1, 2] });
    if (restarts) story.stream.restart(2, 2);
    return story.change({ isr: [1], eligibleLeaderReplicas }).stream.caught;
  };
  expect(caught([])).toContain("EligibleReplicasApart");
  expect([...caught([2]), ...caught([], true)]).not.toContain("EligibleReplicasApart");
});

describe("a follower", () => {
  const inspected = (stream: Stream, fields: object) => {
    const offsets = { logStartOffset: 0, highWatermark: 0, logEndOffset: 0 };
    const state = { epochs: [], producers: [], aborted: [], expiredAt: 0 };
    return step(stream, "LogInspected", {
      ...PLACE,
      broker: 2,
      after: "load",
      ...offsets,
      ...state,
      ...fields,
    });
  };

  it("takes the high watermark of a response whose records it appends", () => {
    const caught = (takes: boolean) => {
      const stream = inspected(new Stream().boot(1, 2), {}).lead(1, 0, [1]).follow(2, 1, 0);
      const applied = (fetchOffset: number) => {
        const request = { leader: 1, currentLeaderEpoch: 0, fetchOffset, lastFetchedEpoch: -1 };
        const response = { highWatermark: 1, logStartOffset: 0, epochs: [] };
        return step(stream, "FetchResponseApplied", {
          ...PLACE,
          broker: 2,
          ...request,
          ...response,
        });
      };
      stream.write(1, "a").commit(1, 1);
      applied(0).fetch(2, 1);
      if (takes) stream.commit(2, 1, false);
      return applied(1).caught;
    };
    expect(caught(false)).toContain("FollowerObeysCurrentLeader");
    expect(caught(true)).not.toContain("FollowerObeysCurrentLeader");
  });

  it.each([
    [4, 5, false],
    [5, 5, true],
    [4, 4, true],
  ])(
    "is checked if it remembers a batch with sequences 4 to 5 as %i to %i",
    (firstSequence, lastSequence, isWrong) => {
      const records = ["a", "b"].map((value) => ({ timestamp: 5, key: null, value, headers: [] }));
      const made = newBatch({ records, producerId: 7, producerEpoch: 0, baseSequence: 4 });
      const stream = new Stream().boot(2).append(2, stampBatch(made, 0, 0), false);
      const producer = { producerId: 7, producerEpoch: 0, firstSequence, lastSequence };
      const { caught } = inspected(stream, { logEndOffset: 2, producers: [producer] });
      expect(caught.includes("ProducerStateMatchesLog")).toBe(isWrong);
    },
  );

  it("needs an epoch cache for a recreated topic, whatever the deleted one had forgotten", () => {
    const start = { kind: "LogStartMoved", ...PLACE, broker: 2, logStartOffset: 2 };
    const stream = new Stream().committed("a", "b").state({ ...start, reason: "leader" });
    stream.recreated().write(1, "c").fetch(2, 1);
    expect(inspected(stream, { logEndOffset: 1 }).caught).toContain("EpochCacheMatchesLog");
  });

  it("forgets its producers when its log starts over", () => {
    const caught = (producers: object[]) => {
      const stream = new Stream().boot(2);
      stream.state({
        kind: "LogTruncated",
        ...PLACE,
        broker: 2,
        from: 0,
        to: 9,
        highWatermark: 9,
        reason: "reset",
      });
      const offsets = { logStartOffset: 9, highWatermark: 9, logEndOffset: 9 };
      return inspected(stream, { after: "truncation", ...offsets, producers }).caught;
    };
    expect(caught([{ producerId: 7 }])).toContain("ProducerStateMatchesLog");
    expect(caught([])).not.toContain("ProducerStateMatchesLog");
  });
});
