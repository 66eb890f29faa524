import { expect, it } from "vitest";
import { Stream } from "../testing/stream.ts";

it("a broker that read a new topic's configuration too early acknowledges alone until it changes [C-3]", () => {
  const read = { broker: 1, topic: "orders", minInsyncReplicas: 1 };
  const alone = (stream: Stream) =>
    stream.isr(1, 1, [1]).lead(1, 1, [1]).write(1, "b").commit(1, 2).answer(1, 1);
  const early = () => new Stream().committed("a").state({ kind: "TopicConfigUnseen", ...read });
  expect(alone(early()).clause("EnoughCopies")).toBe("C-3");
  expect(alone(new Stream().committed("a")).clause("EnoughCopies")).toBe(null);
  const changed = { ...read, minInsyncReplicas: 2, uncleanLeaderElection: false };
  const reported = early().state({ kind: "TopicConfigApplied", ...changed });
  expect(alone(reported).clause("EnoughCopies")).toBe(null);
});
