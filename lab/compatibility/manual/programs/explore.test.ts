import { explore } from "kafka-trial/testing";
import { expect, test } from "vitest";

test("acks=1 loses a record to one fault", () => {
  const { verdict, answers } = explore({ set: { acks: 1 } });
  expect(verdict).toBe("violated");
  expect(answers[0]?.rows[0]?.counterexamples[0]).toMatchObject({ harm: "loss", faults: 1 });
}, 60_000);
