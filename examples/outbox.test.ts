import { expectTrial } from "kafka-trial/testing";
import { expect, test } from "vitest";

test("deleting from the outbox before publishing loses an order", () => {
  const forgets = expectTrial("examples/outbox/forgets.yaml", { seeds: [9] });
  const { violations } = forgets.toViolate("announced");
  expect(violations[0]?.observed).toMatch(/^order-\w+ is stored, but was never announced$/);
}, 120_000);

test("deleting after publishing may duplicate events but loses none", () => {
  expectTrial("examples/outbox/fixed.yaml", { seeds: [9] }).toHold();
}, 120_000);
