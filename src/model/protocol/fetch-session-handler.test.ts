import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../protocol/errors.ts";
import type { FetchPartition } from "./fetch-partition.ts";
import {
  FetchSessionHandler,
  type FetchSessionRequest,
  nextEpoch,
} from "./fetch-session-handler.ts";

const requested = (partition: number, fetchOffset = 0): FetchPartition => ({
  partition,
  currentLeaderEpoch: 0,
  fetchOffset,
  lastFetchedEpoch: -1,
  logStartOffset: 0,
  partitionMaxBytes: 100,
});

const response = (sessionId: number, errorCode: number = ErrorCode.NONE) => ({
  errorCode,
  sessionId,
  responses: [],
});

/** "id/epoch asked topic-partition@offset... forgotten topic-partition..." */
function words(request: FetchSessionRequest | null): string {
  if (request === null) return "nothing";
  const { sessionId, sessionEpoch, topics, forgottenTopicsData } = request;
  const wanted = topics.flatMap(({ topic, partitions }) =>
    partitions.map((p) => `${topic}-${p.partition}@${p.fetchOffset}`),
  );
  const forgotten = forgottenTopicsData.flatMap(({ topic, partitions }) =>
    partitions.map((p) => `-${topic}-${p}`),
  );
  return [`${sessionId}/${sessionEpoch}`, ...wanted, ...forgotten].join(" ");
}

/** A handler with t-0 and t-1 in session 7. */
function inSession(): FetchSessionHandler {
  const handler = new FetchSessionHandler(true);
  handler.set("t", "id-t", requested(0), 0);
  handler.set("t", "id-t", requested(1), 1);
  expect(words(handler.build())).toBe("0/0 t-0@0 t-1@0");
  expect(handler.onResponse(response(7))).toBe(true);
  return handler;
}

describe("the client side of a fetch session (KIP-227) [REP-67]", () => {
  it("carries what changed, after the full request that opened the session", () => {
    const handler = inSession();
    expect(words(handler.build())).toBe("7/1");
    handler.onResponse(response(7));
    handler.set("t", "id-t", requested(1, 5), 1);
    handler.set("t", "id-t", requested(0), 0);
    expect(words(handler.build())).toBe("7/2 t-1@5");
    expect(handler.sent("t", 1)?.fetchOffset).toBe(5);
  });

  it.each([false, true])(
    "lists the partitions in the fetcher's order (sessions: %s)",
    (enabled) => {
      const handler = new FetchSessionHandler(enabled);
      const listed = () => words(handler.build()).replace(/^\S+ /, "");
      handler.set("t", "id-t", requested(1), 3);
      handler.set("u", "id-u", requested(0), 2);
      handler.set("t", "id-t", requested(0), 1);
      expect(listed()).toBe("t-0@0 u-0@0 t-1@0");
      handler.onResponse(response(enabled ? 7 : 0));
      handler.set("t", "id-t", requested(3), 6);
      handler.set("u", "id-u", requested(1), 5);
      handler.set("t", "id-t", requested(2), 4);
      expect(listed()).toMatch(/t-2@0 u-1@0 t-3@0$/);
      handler.failed();
      handler.set("t", "id-t", requested(0), 7);
      expect(listed()).toBe("u-0@0 t-1@0 t-2@0 u-1@0 t-3@0 t-0@0");
    },
  );

  it("forgets removed partitions and adds new ones", () => {
    const handler = inSession();
    handler.remove("t", 0);
    handler.set("u", "id-u", requested(3), 13);
    expect(words(handler.build())).toBe("7/1 u-3@0 -t-0");
    expect([handler.size, handler.sent("t", 0)]).toEqual([2, null]);
  });

  it("a recreated topic is forgotten under its old id and added under the new one (KIP-516)", () => {
    const handler = inSession();
    handler.remove("t", 0);
    handler.set("t", "id-t2", requested(0), 0);
    const { topics, forgottenTopicsData } = handler.build() as FetchSessionRequest;
    expect(topics).toEqual([{ topic: "t", topicId: "id-t2", partitions: [requested(0)] }]);
    expect(forgottenTopicsData).toEqual([{ topic: "t", topicId: "id-t", partitions: [0] }]);
    handler.onResponse(response(7));
    expect(words(handler.build())).toBe("7/2");
    handler.failed();
    const full = handler.build() as FetchSessionRequest;
    expect(full.topics.map(({ topicId, partitions }) => [topicId, partitions.length])).toEqual([
      ["id-t2", 1],
      ["id-t", 1],
    ]);
  });

  it("omits a partition that was removed and re-added between two requests", () => {
    const handler = inSession();
    handler.remove("t", 0);
    handler.set("t", "id-t", requested(0), 0);
    handler.set("t", "id-t", requested(2), 2);
    handler.remove("t", 2);
    expect(words(handler.build())).toBe("7/1");
  });

  it("starts a new session with a full request if the broker does not know the old one", () => {
    const handler = inSession();
    handler.build();
    expect(handler.onResponse(response(0, ErrorCode.FETCH_SESSION_ID_NOT_FOUND))).toBe(false);
    expect(words(handler.build())).toBe("0/0 t-0@0 t-1@0");
  });

  it("closes the session and starts a new one after any other error or a lost response", () => {
    const handler = inSession();
    handler.build();
    expect(handler.onResponse(response(0, ErrorCode.INVALID_FETCH_SESSION_EPOCH))).toBe(false);
    expect(words(handler.build())).toBe("7/0 t-0@0 t-1@0");
    handler.onResponse(response(8));
    handler.set("t", "id-t", requested(0, 1), 0);
    expect(words(handler.build())).toBe("8/1 t-0@1");
    handler.failed();
    expect(words(handler.build())).toBe("8/0 t-0@1 t-1@0");
  });

  it("stays with full requests while the broker opens no session", () => {
    const handler = new FetchSessionHandler(true);
    handler.set("t", "id-t", requested(0), 0);
    const first = handler.build();
    handler.onResponse(response(0));
    const second = handler.build();
    expect([words(first), words(second)]).toEqual(["0/0 t-0@0", "0/0 t-0@0"]);
    expect(second?.topics).toBe(first?.topics);
    handler.onResponse(response(0));
    handler.set("t", "id-t", requested(0, 1), 0);
    expect(words(handler.build())).toBe("0/0 t-0@1");
  });

  it("before 1.1 no request asks for a session", () => {
    const handler = new FetchSessionHandler(false);
    handler.set("t", "id-t", requested(0), 0);
    expect(words(handler.build())).toBe("0/-1 t-0@0");
  });

  it("sends nothing without partitions, except to forget the last ones", () => {
    const handler = inSession();
    handler.remove("t", 0);
    handler.remove("t", 1);
    expect(words(handler.build())).toBe("7/1 -t-0 -t-1");
    handler.onResponse(response(0));
    expect(words(handler.build())).toBe("nothing");
  });

  it("epochs wrap around past the largest, without 0", () => {
    expect([nextEpoch(0), nextEpoch(5), nextEpoch(0x7fffffff)]).toEqual([1, 6, 1]);
  });
});
