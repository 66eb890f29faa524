import { expect, test } from "vitest";
import { readFault, toWritten } from "../../faults/schema.ts";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

const load = (text: string) =>
  resolveScenario(parseScenarioFile(`topics: [{ name: orders }]\n${text}`, "s.yaml"), "1");
const FOLLOWS = "{ kill: b2, when: previous ends, for: 1s }";

test.each([
  [`faults: [${FOLLOWS}]`, /faults\[0\]\.when.*this is the first/s],
  [`faults: [{ kill: b1, at: 1s }, ${FOLLOWS}]`, /faults\[1\]\.when.*have a "for"/s],
  [
    `faults: [{ kill: b1, when: controller changes, repeat: 2, for: 1s }, ${FOLLOWS}]`,
    /no "repeat"/,
  ],
  ["faults: [{ kill: b1, when: in sync }]", /faults\[0\]\.at.*needs the time from which/s],
  ["faults: [{ kill: b1, at: 1s, when: in-sync }]", /Did you mean "?in sync/],
  ["faults: [{ kill: b1, at: 1s, when: in sync, repeat: 2 }]", /no field "repeat"/],
  ["faults: [{ kill: b1, at: 1s, patience: 1s }]", /needs when: in sync/],
  ["faults: [{ kill: b1, at: 1s, when: in sync, patience: 0s }]", /patience.*above zero/s],
  ["faults: [{ stop: b1, at: 1s, when: min isr }]", /only a rolling-restart can wait/],
  ["admin: [{ elect: preferred, at: 1s, when: min isr }]", /admin\[0\]\.when/],
  ["admin: [{ elect: preferred }]", /admin\[0\]\.at.*missing/s],
  ["admin: [{ elect: preferred, when: in sync }]", /needs the time from which/],
  ["admin: [{ elect: preferred, when: previous ends }]", /admin\[0\]\.when.*the first/s],
  ["admin: [{ elect: preferred, at: 1s, patience: 1s }]", /needs the field "when"/],
  ["admin: [{ elect: preferred, at: 1s, when: controller changes }]", /in sync/],
  [
    "rollout: { steps: [{ roll: brokers }] }\nfaults: [{ kill: b1, at: 1s, when: in sync }]",
    /a scenario with rollout cannot/,
  ],
])("%s is rejected", (text, message) => {
  expect(() => load(text)).toThrow(message);
  expect(() => load(text)).toThrow(/s\.yaml:\d/);
});

test.each([
  { "rolling-restart": "brokers", at: "0ms", when: "in sync", patience: "30s" },
  { kill: "b1", when: "previous ends and in sync", after: "1s" },
])("%o survives both notations", (written) => {
  const { fault } = readFault(written);
  expect(toWritten(fault)).toEqual(written);
  expect(readFault(JSON.parse(JSON.stringify(fault)))).toEqual({ fault });
});
