import { expect, it } from "vitest";
import { resolveScenario } from "../scenario.ts";
import { brokerCount, formatStep, parseStep, STEP_KINDS } from "./steps.ts";

const VALID = {
  cluster: { brokers: 3 },
  topics: [{ name: "orders", replicas: [[1, 2]] }],
  producers: [{ count: 3, sends: [] }],
  steps: ["write b1", "kill b1"],
};

const resolve = (change) =>
  resolveScenario({ file: "mine.yaml", value: { ...VALID, ...change }, lineOf: () => null }, "1");

it("reads every kind of step as it writes it", () => {
  for (const kind of STEP_KINDS) {
    const step = { kind, brokers: [3, 1].slice(0, brokerCount(kind)) };
    expect(parseStep(formatStep(step))).toEqual(step);
  }
  expect(resolve({}).scenario.steps).toEqual(VALID.steps);
});

it.each([
  [{ steps: ["kill"] }, "expected one of write b2"],
  [{ steps: ["stall b1"] }, "expected one of"],
  [{ steps: ["kill z1"] }, "expected one of"],
  [{ steps: ["write b1", "fetch b3"] }, "b3 has no replica"],
  [{ topics: [{ name: "orders" }] }, "one topic with one partition"],
  [{ topics: [{ name: "orders", replicas: [[3, 2]] }] }, "b1 has no replica"],
  [
    {
      cluster: { brokers: 4 },
      topics: [{ name: "orders", replicas: [[4, 1]] }],
      steps: ["reassign b1 b5"],
    },
    "the broker b5",
  ],
  [{ cluster: { brokers: 2 } }, "a further broker"],
  [{ producers: [{}] }, "one entry in producers"],
])("rejects %j", (change, message) => {
  expect(() => resolve(change)).toThrow(message);
});
