import { expectTrial } from "kafka-trial/testing";
import { expect, test } from "vitest";

test("retrying after a lost response pays twice", () => {
  const { violations } = expectTrial("examples/payments/twice.yaml", { seeds: 3 }).toViolate(
    "paid-once",
  );
  expect(violations[0]?.observed).toMatch(/^order-\w+ was paid 2 times$/);
}, 120_000);

test("retrying with an idempotency key pays once", () => {
  expectTrial("examples/payments/fixed.yaml", { seeds: 1 }).toHold();
}, 120_000);
