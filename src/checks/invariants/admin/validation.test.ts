import { expect, it } from "vitest";
import { SECOND } from "../../../sim/index.ts";
import { Stream } from "../../testing/stream.ts";

it.each([
  ["UNKNOWN_SERVER_ERROR", null, 0, true],
  ["UNKNOWN_SERVER_ERROR", "kill", 0, false],
  ["NOT_CONTROLLER", "kill", 600, true],
  ["KAFKA_STORAGE_ERROR", "kill", 0, true],
  ["KAFKA_STORAGE_ERROR", "io-error", 0, false],
])(
  "%s after the fault %s and %d s fails RequestsValidated: %s",
  (outcome, kind, seconds, fails) => {
    const stream = new Stream().committed("a");
    const fact = { fault: { kind, duration: SECOND }, targets: ["b1"] };
    for (const event of kind === null ? [] : ["FaultStarted", "FaultEnded"]) {
      stream.observers.emit({ kind: event, ...fact }, 0, stream.at);
    }
    const step = { kind: "ProbeAnswered", request: "A probe", outcome, expected: ["NONE"] };
    stream.observers.emitStep(step, 0, stream.at + seconds * SECOND);
    expect(stream.findings.some(({ check }) => check === "RequestsValidated")).toBe(fails);
  },
);
