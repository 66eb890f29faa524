import { expect, it } from "vitest";
import { Stream } from "../../testing/stream.ts";

it("a fenced producer may continue its sequence while a successor has the same name", () => {
  const caughtIfBumpedOn = (node: number) => {
    const identity = { producer: "t1", producerId: 7, producerEpoch: 0 };
    const record = { ...identity, topic: "orders", partition: 0, key: null, attempt: 1 };
    return new Stream()
      .committed()
      .state({ kind: "ProducerIdAssigned", ...identity }, 20)
      .state({ kind: "RecordSent", ...record, value: "a", sequence: 0 }, 20)
      .state({ kind: "RecordAcknowledged", ...record, value: "a", acks: 1, offset: 0 }, 20)
      .state({ kind: "ProducerIdAssigned", ...identity, producerEpoch: 1 }, node)
      .state({ kind: "RecordSent", ...record, value: "b", sequence: 1 }, 20).caught;
  };
  expect(caughtIfBumpedOn(21)).not.toContain("SequencesBeginAtZero");
  expect(caughtIfBumpedOn(20)).toContain("SequencesBeginAtZero");
});
