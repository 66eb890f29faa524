/** A ZooKeeper ensemble keeps its guarantees to clients, whatever happens to its servers. */
import {
  assertChecksHeld,
  assertProperty,
  clusters,
  faultPlans,
  trialProperty,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { counterexample, runs } from "./support/runs.js";

const cluster = clusters({ brokers: 0 });

test("ZooKeeper keeps its writes in order, and no session goes back in time", () => {
  const property = trialProperty({ cluster, faults: faultPlans({ mixed: true }) }, (result) =>
    assertChecksHeld(result, "ZnodeWritesPersist", "ZnodeWritesInOrder", "SingleSystemImage"),
  );
  assertProperty(property, runs(180, 4));
});

test("a read can be stale if links are clogged", () => {
  const parts = {
    cluster: clusters({ brokers: 0, quorum: 3 }),
    faults: faultPlans({ dense: true, kinds: ["clog"] }),
    workload: { duration: "4s", zookeeperClients: {} },
  };
  const found = counterexample(parts, ({ znodes }) => znodes?.staleReads === 0);
  expect(found.error).toContain("The predicate returned false");
});
