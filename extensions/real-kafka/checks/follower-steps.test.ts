/** The followers' step rules on real Kafka, driven by a fetcher's messages and the probe's lines. */
import { describe, expect, it } from "vitest";
import { PLACE } from "../../../src/checks/testing/cluster-stream.ts";
import { WIRE_APIS } from "../../../src/protocol/apis.ts";
import { writeRequest, writeResponse } from "../../../src/protocol/frame.ts";
import { readReport } from "../decode/probe-reports.ts";
import { FollowerSteps } from "./follower-steps.ts";
import { sharedRules } from "./testing/shared-rules.ts";

const topicId = "AAAAAAAAAAAAAAAAAAAAAQ";
const NAME = `${PLACE.topic}-0`;
const HEADER = { version: 17, correlationId: 1, clientId: "fetcher" };

/** Broker 1 wrote offsets 0 to 2 in epoch 0, and now follows broker 2 in epoch 1. */
function follower({ forgetsLastEpoch = false } = {}) {
  const { stream, steps, observe, take } = sharedRules();
  stream.lead(1, 0).write(1, "a").write(1, "b").write(1, "c");
  stream.boot(2).lead(2, 1).follow(1, 2, 1);
  const epochs = [{ epoch: 0, startOffset: 0 }];
  const offsets = { logStartOffset: 0, highWatermark: 0, logEndOffset: 3 };
  const log = { epochs, producers: [], aborted: [], expiredAt: 0, ...offsets };
  observe({ kind: "LogInspected", broker: 1, ...PLACE, after: "load", ...log });
  const replicas = new Map();
  const followers = new FollowerSteps({
    ...{ broker: 1, replicas, fencesResponses: true, observe },
    forgetsLastEpoch,
    brokerAt: (node) => node - 10,
    logOf: () => ({ batches: [] }),
  });
  const report = (epoch, end) => {
    const state = readReport(`replica ${NAME} ${topicId} 2 ${epoch} 9 [] 1 0 0 ${end} 0 0`);
    followers.changing(state);
    replicas.set(NAME, state);
  };
  followers.derived({ name: NAME, logEndOffset: 3, epochs });
  report(1, 3);
  const peer = { node: 12 };
  /** Without a partition, the request is an incremental fetch in which nothing has changed. */
  const request = (partition) => {
    const values = { currentLeaderEpoch: 1, fetchOffset: 3, lastFetchedEpoch: 0, ...partition };
    const topics = partition ? [{ topicId, partitions: [{ partition: 0, ...values }] }] : [];
    const bytes = writeRequest(WIRE_APIS.Fetch, HEADER, { topics });
    followers.heard({ type: "Fetch.request", bytes }, peer);
  };
  const respond = (result) => {
    const partitions = [{ partitionIndex: 0, errorCode: 0, logStartOffset: 0, ...result }];
    const bytes = writeResponse(WIRE_APIS.Fetch, 17, 1, { responses: [{ topicId, partitions }] });
    followers.heard({ type: "Fetch.response", bytes }, peer);
  };
  const truncate = (to) => {
    const cut = { from: 3, to, highWatermark: 0, prefixHash: 0, leaderEpoch: 1 };
    stream.state({ kind: "LogTruncated", broker: 1, ...PLACE, ...cut, reason: "divergence" }, 11);
  };
  take("observed");
  const found = () => take("observed");
  return { stream, steps, observe, followers, report, request, respond, truncate, found };
}

const DIVERGES = { divergingEpoch: { epoch: 0, endOffset: 2 } };
const RECORDS = { records: new Uint8Array(9) };

describe("a real follower", () => {
  it.each([
    [2, ""],
    [1, `${NAME}: broker 1 truncated from offset 3 to 1 instead of 2`],
  ])("that is told to truncate to offset 2 truncates to %i", (to, finding) => {
    const { request, respond, truncate, found } = follower();
    request({});
    respond(DIVERGES);
    truncate(to);
    expect(found()).toBe(finding);
  });

  it("need not apply a response once it has started its own epoch as the leader", () => {
    const { followers, request, respond, found } = follower();
    request({});
    const epochs = [
      { epoch: 0, startOffset: 0 },
      { epoch: 2, startOffset: 3 },
    ];
    followers.derived({ name: NAME, logEndOffset: 3, epochs });
    respond(RECORDS);
    expect(found()).toBe("");
  });

  it.each([RECORDS, DIVERGES])("must not keep fetching without that truncation (%#)", (next) => {
    const { request, respond, found } = follower();
    request({});
    respond(DIVERGES);
    request();
    respond(next);
    expect(found()).toMatch(/kept fetching without truncating to offset 2/);
  });

  it.each([
    [2, ""],
    [1, `${NAME}: broker 1 truncated from offset 3 to 1 instead of 2`],
  ])("that waits for a sync truncates to %i in the next epoch", (to, finding) => {
    const { stream, followers, report, request, respond, truncate, found } = follower();
    request({});
    respond(DIVERGES);
    report(2, 3);
    stream.follow(1, 2, 2);
    followers.turnEnded(true);
    report(2, to);
    truncate(to);
    expect(found()).toBe(finding);
  });

  it.each([
    [0, true, /^$/],
    [0, false, /before checking its log for divergence/],
    [-1, true, /before checking its log for divergence/],
  ])(
    "may omit its last epoch only on 3.5 and 3.6, once it is confirmed (%i, %s)",
    (first, forgetsLastEpoch, finding) => {
      const { steps, observe, request, respond, found } = follower({ forgetsLastEpoch });
      request({ lastFetchedEpoch: first });
      respond({});
      found();
      // A sync has delayed the inspection of the loaded log.
      observe(steps[0]);
      request({ lastFetchedEpoch: -1 });
      respond(RECORDS);
      expect(found()).toMatch(finding);
    },
  );

  it("must send the last epoch of its log", () => {
    const { request, respond, found } = follower();
    request({ lastFetchedEpoch: 1 });
    respond({});
    expect(found()).toMatch(/sent 1 as its last fetched epoch, but its log ends with epoch 0/);
  });

  describe("whose epoch changes while a fetch is in flight", () => {
    const overtaken = (isSyncing) => {
      const one = follower();
      one.request({});
      one.report(2, 3);
      one.stream.follow(1, 2, 2);
      one.followers.turnEnded(isSyncing);
      one.respond(RECORDS);
      return one;
    };

    it("discards the response", () => {
      const { steps, found } = overtaken(false);
      expect(steps.map(({ kind }) => kind)).toEqual(["LogInspected"]);
      expect(found()).toBe("");
    });

    it("must not append its records", () => {
      const { report, found } = overtaken(false);
      report(2, 4);
      expect(found()).toMatch(/with leader epoch 1 while in epoch 2/);
    });

    it("may append them while the change of roles waits for a sync", () => {
      const { report, found } = overtaken(true);
      report(2, 4);
      expect(found()).toBe("");
    });
  });
});
