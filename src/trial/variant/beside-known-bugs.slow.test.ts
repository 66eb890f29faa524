/** A variant's harm is found although it looks like one of Kafka's known bugs. */
import { describe, expect, test } from "vitest";
import { runTrial } from "../trial.ts";
import { shortTrial } from "./testing/trials.ts";
import { defineVariant } from "./variant.ts";

describe.each([
  ["4.4", "stop"],
  ["3.9", "stop"],
  ["4.4", "kill"],
])("on Kafka %s, where a %s has duplicated some records", (kafka, restart) => {
  const cut = (at) => ({ partition: "p1", peers: "brokers", direction: "in", at, for: "2s" });
  const fields = {
    kafka,
    duration: "27s",
    topics: [{ name: "orders", replicationFactor: 1 }],
    producers: [{ rate: 20, config: { "request.timeout.ms": 1000 } }],
    faults: [
      { [restart]: "leader(orders-0)", at: "1500ms", for: "1s" },
      ...["1s", "7s", "12s", "17s", "22s"].map(cut),
    ],
  };
  const trial = shortTrial(fields);

  test("a variant that duplicates many more is violated", () => {
    const checkSequence = (_input, kafka) => (kafka() === "duplicate" ? "reject" : kafka());
    const variant = defineVariant({ name: "reject-retries", checkSequence });
    const { violations, variantReport } = runTrial({ ...trial, variant });
    expect(violations[0]?.check).toBe("duplicate");
    expect(variantReport.attributions[0].cause).not.toBe("kafka");
  });

  test("so is one that duplicates only a few more, in a later epoch of the producer", () => {
    const faults = fields.faults.slice(0, 3);
    const checkSequence = (_input, kafka) => (kafka() === "duplicate" ? "reject" : kafka());
    const variant = defineVariant({ name: "reject-retries", checkSequence });
    expect(runTrial({ ...shortTrial({ ...fields, faults }), variant }).status).toBe("violated");
  });

  test("a harmless variant is not", () => {
    const variant = defineVariant({ name: "flush", flush: () => true });
    expect(runTrial({ ...trial, variant }).status).not.toBe("violated");
  });
});

describe.each(["4.4", "3.9"])("on Kafka %s, a gap in the final leader's log", (kafka) => {
  const times = ["200ms", "1100ms", "1200ms", "1300ms", "2s", "8500ms"];
  const fields = {
    kafka,
    duration: "9s",
    producers: [
      {
        config: { acks: "all", "linger.ms": 0 },
        sends: times.map((at) => ({ at, to: "orders-0", key: "k" })),
      },
    ],
    consumers: [],
    faults: [
      { "slow-disk": "b1", by: "300ms", at: "1900ms", for: "200ms" },
      { "power-off": "b1", at: "2050ms", for: "2s", unsynced: "lost", torn: "never" },
    ],
    admin: [{ at: "7s", elect: "preferred" }],
  };

  test("violates the variant that causes it", () => {
    const trial = shortTrial(fields, { "segment.ms": 700, "flush.messages": 1 });
    const variant = defineVariant({ name: "never-flush", flush: () => false });
    expect(runTrial(trial).status).toBe("passed");
    expect(runTrial({ ...trial, variant }).violations[0]?.check).toBe("NoAcknowledgedWriteLost");
  });

  test("stays Kafka's loss under a variant that does not prevent it", () => {
    const trial = shortTrial(fields, { "segment.ms": 700 });
    const flush = ({ isLeader }, kafka) => !isLeader || kafka();
    const result = runTrial({
      ...trial,
      variant: defineVariant({ name: "followers-flush", flush }),
    });
    expect([result.status, result.outcome.lost]).toEqual(["known-bug", 3]);
  });
});
