import { expectTrial } from "kafka-trial/testing";
import { expect, test } from "vitest";

test("committing before processing loses an order", () => {
  const { violations } = expectTrial("examples/orders/commits-first.yaml").toViolate(
    "charged-once",
  );
  expect(violations[0]?.observed).toMatch(/^order-\w+ was never charged$/);
}, 120_000);

test("using a new idempotency key per attempt charges twice after a rebalance", () => {
  const { violations } = expectTrial("examples/orders/new-key.yaml").toViolate("charged-once");
  expect(violations[0]?.observed).toMatch(/^order-\w+ was charged 2 times$/);
}, 120_000);

test("the fixed service charges each order once", () => {
  expectTrial("examples/orders/fixed.yaml", { seeds: 2 }).toHold();
}, 120_000);
