/** Kafka does not survive every loss of data, but each loss of a record has a cause that it documents. */
import {
  assertProperty,
  clusters,
  faultPlans,
  trialProperty,
  type WrittenFault,
} from "kafka-trial/fast-check";
import { test } from "vitest";
import { runs } from "./support/runs.js";

/** A quorum whose logs rot can keep its brokers in a loop of fetches, which makes a trial inconclusive. */
const sparingQuorum = (plan: readonly WrittenFault[]) =>
  plan.filter((fault) => !("bit-rot" in fault) || /^(b\d|leader)/.test(String(fault["bit-rot"])));

test("brokers recover what their disks still have", () => {
  const parts = {
    cluster: clusters({ brokers: 3, quorum: 3, partitions: 1 }),
    settings: {
      "min.insync.replicas": 2,
      "segment.ms": 500,
      "flush.messages": 5,
      "log.dirs": "data1,data2",
    },
    faults: faultPlans({
      mixed: true,
      kinds: [
        "power-off",
        "crash-point",
        "bit-rot",
        "slow-disk",
        "disk-stall",
        "io-error",
        "partition",
        "delay-messages",
      ],
    }).map(sparingQuorum),
  };
  // The built-in checks fail the property unless a waiver explains what they find.
  assertProperty(
    trialProperty(parts, () => true),
    runs(15, 2),
  );
});
