/** A ZooKeeper server that leads with znodes from transactions that it has truncated [ZAB-24]. */
import { describe, expect, it } from "vitest";
import { Stream } from "../testing/stream.ts";

/** An unknown session ends and deletes the registration of broker 1. */
function ending(facts: (stream: Stream) => void): string | null {
  const stream = new Stream().committed("a");
  facts(stream);
  stream.txn({ type: "closeSession", session: 77, paths: ["/brokers/ids/1"] });
  return stream.clause("EphemeralLifetime");
}

const kept = (stream: Stream) =>
  stream.state({ kind: "ZkUncommittedKept", server: 1, from: 1, upTo: 2 });
const leads = (stream: Stream, server: number) =>
  stream.state({ kind: "ZkLeaderServing", server, epoch: 1, lastZxid: 0, prefixHash: 0 });

describe("a snapshot that holds more than the log", () => {
  it("is waived once its server leads", () => {
    expect(ending((stream) => leads(kept(stream), 1))).toBe("C-1g");
  });

  it("is not waived before that, or under another leader", () => {
    expect(ending(kept)).toBe(null);
    expect(ending((stream) => leads(kept(stream), 2))).toBe(null);
  });
});
