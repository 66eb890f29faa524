import { describe, expect, it } from "vitest";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { newBatch, stampBatch } from "../../../src/protocol/records.ts";
import { sharedRules } from "../checks/testing/shared-rules.ts";
import { type Coordinators, OffsetsWatcher } from "./offsets-watcher.ts";

const TIMED_OUT = 7;

function group(coordinators: Partial<Coordinators> = {}) {
  const { stream, observe, take } = sharedRules();
  // Broker 1 coordinates the group in epoch 1, and its log has a write of an open transaction.
  const home = { broker: 1, topic: "__consumer_offsets", partition: 0, leaderEpoch: 1 };
  const log = { logEndOffset: 0, highWatermark: 0, prefixHash: 0 };
  const record = { timestamp: 0, key: null, value: "", headers: [] };
  const batch = stampBatch(
    newBatch({ records: [record], producerId: 7, isTransactional: true }),
    0,
    1,
  );
  stream.state({ kind: "BecameLeader", ...home, ...log, partitionEpoch: 0, isr: [1] });
  stream.state({
    kind: "LogAppended",
    ...home,
    batch,
    asLeader: true,
    prefixHashBefore: 0,
    prefixHash: 0,
  });
  take("check");
  const sound: Coordinators = {
    homeOf: () => 0,
    epochOf: () => 1,
    committedBy: () => () => true,
    lastWriteOf: () => () => 0,
    mayHaveExpired: () => false,
  };
  const watcher = new OffsetsWatcher({ ...sound, ...coordinators }, observe);
  /** Sends a request, and returns the function that responds to it. */
  const send = (api: string, body: object) => {
    const request = { api, body: { groupId: "billing", ...body } } as RequestFrame;
    watcher.requested(1, request);
    return (response: object) => watcher.responded(1, request, response as never);
  };
  const topics = (committedOffset: number, errorCode = 0) => ({
    errorCode: 0,
    topics: [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset, errorCode }] }],
  });
  const commit = (offset: number, api = "OffsetCommit") => {
    const producer = api === "TxnOffsetCommit" ? { producerId: 7 } : {};
    const respond = send(api, { ...topics(offset), ...producer });
    return (errorCode = 0) => respond(topics(offset, errorCode));
  };
  const fetch = () => {
    const respond = send("OffsetFetch", { requireStable: true });
    return (offset: number, errorCode = 0) => {
      respond(topics(offset, errorCode));
      return take("observed");
    };
  };
  commit(5)();
  commit(9)();
  return { watcher, send, commit, fetch };
}

describe("a committed offset", () => {
  it("must not go back or vanish", () => {
    const { fetch } = group();
    expect(fetch()(9)).toBe("");
    expect(fetch()(5)).toMatch(/got offset 5 for orders-0, although 9 had been committed/);
    expect(fetch()(-1)).toMatch(/got no offset/);
  });

  it("is not stable while a transaction that changes it is open", () => {
    const { commit, fetch } = group();
    const early = fetch();
    commit(12, "TxnOffsetCommit")();
    expect(early(9)).toBe("");
    expect(fetch()(-1, ErrorCode.UNSTABLE_OFFSET_COMMIT)).toBe("");
    expect(fetch()(9)).toMatch(/returned a stable offset of orders-0 for billing/);
    const ended = group({ lastWriteOf: () => () => null });
    ended.commit(12, "TxnOffsetCommit")();
    expect(ended.fetch()(9)).toBe("");
  });

  it("binds only after it is acknowledged, and only later requests", () => {
    const { commit, fetch } = group();
    commit(11)(TIMED_OUT);
    expect(fetch()(9)).toBe("");
    const early = fetch();
    commit(12)();
    expect(early(9)).toBe("");
    expect(fetch()(9)).not.toBe("");
  });

  it.each(["OffsetCommit", "TxnOffsetCommit"])("may go back to that of a pending %s", (api) => {
    const { commit, fetch } = group();
    commit(2, api);
    commit(12)();
    expect(fetch()(2)).toBe("");
    expect(fetch()(3)).not.toBe("");
  });

  it("may vanish, but not go back, after a deletion or its retention", () => {
    const [deleted, expired] = [group(), group({ mayHaveExpired: () => true })];
    deleted.send("DeleteGroups", { groupsNames: ["other"] });
    expect(deleted.fetch()(-1)).not.toBe("");
    deleted.send("DeleteTopics", { topics: [{ name: "orders" }] });
    for (const { fetch } of [deleted, expired]) {
      expect(fetch()(-1)).toBe("");
      expect(fetch()(5)).not.toBe("");
    }
  });

  it("is not expected of a former coordinator, or of one whose log lost it", () => {
    expect(group({ epochOf: () => null }).fetch()(5)).toBe("");
    expect(group({ committedBy: () => () => false }).fetch()(5)).toBe("");
  });

  it("is not checked once an application commits for the group", () => {
    const { watcher, fetch } = group();
    watcher.requestedByApplication("OffsetCommit.request", Buffer.from("..shipping.."));
    expect(fetch()(5)).not.toBe("");
    watcher.requestedByApplication("OffsetCommit.request", Buffer.from("..billing.."));
    expect(fetch()(5)).toBe("");
  });
});
