import { existsSync } from "node:fs";
import { expectTrial } from "kafka-trial/testing";
import { describe, expect, test } from "vitest";
import { sized } from "../../src/util/testing/samples.ts";

describe.each([
  ["examples/python/confluent", "examples/python/.venv"],
  ["examples/python/aiokafka", "examples/python/.venv"],
  ["examples/go/franz", "examples/go/bin"],
  ["examples/go/sarama", "examples/go/bin"],
])("%s", (scenario, installed) => {
  test.runIf(existsSync(installed))(
    "committing before processing loses an order",
    () => {
      const { violations } = expectTrial(`${scenario}.yaml`).toViolate("charged-once");
      expect(violations[0]?.observed).toMatch(/^order-\w+ was never charged$/);
    },
    120_000,
  );

  test.runIf(existsSync(installed))(
    "the fixed service charges each order once",
    () => {
      expectTrial(`${scenario}-fixed.yaml`, { seeds: sized(1, 3) }).toHold();
    },
    120_000,
  );
});
