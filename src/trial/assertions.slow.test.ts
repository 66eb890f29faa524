/** A trial with a variant ignores the model's assertions. These tests record the ones that would fail. */
import { afterEach, expect, it, vi } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { ProcessContext } from "../sim/process.ts";
import { runTrial } from "./trial.ts";

afterEach(() => void vi.restoreAllMocks());

function failedAssertions(mode: string, faults: string, variant: string | null): string[] {
  const failed = new Set<string>();
  vi.spyOn(ProcessContext.prototype, "assert").mockImplementation((holds, sentence) => {
    if (!holds) failed.add(sentence);
  });
  const text = `
name: assertions
description: A fault makes the nodes change their roles.
mode: ${mode}
timeouts: fast
duration: 5s
converge: 10s
cluster: { config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, replicas: [[2, 3, 1]] }]
producers: [{ rate: 20 }]
consumers: [{ group: billing }]
faults: [${faults}]`;
  const scenario = resolveScenario(parseScenarioFile(text, "assertions"), "1");
  runTrial({ scenario, seed: "1", variant });
  return [...failed];
}

const FOLLOWER_CUT_OFF = "{ partition: b3, peers: b2, at: 1s, for: 3s }";
const CONTROLLER_KILLED = "{ kill: controller, at: 1s, for: 100ms }";

it.each([
  ["follower-does-not-record-epochs", "kraft", "", "the last batch has the latest cached epoch"],
  ["producer-state-not-rebuilt", "kraft", "", "a producer's state has the epoch of its last batch"],
  [
    "high-watermark-ignores-isr",
    "kraft",
    "",
    "the whole maximal ISR has fetched what the leader commits",
  ],
  ["shrink-before-commit", "kraft", FOLLOWER_CUT_OFF, "the maximal ISR includes the committed ISR"],
  [
    "former-epochs-are-counted",
    "kraft",
    CONTROLLER_KILLED,
    "a commit includes a record of the leader's epoch",
  ],
  [
    "restarted-leader-goes-on",
    "kraft",
    CONTROLLER_KILLED,
    "only a candidate becomes leader of the quorum",
  ],
  [
    "registration-keeps-broker-epoch",
    "kraft",
    "{ kill: b3, at: 1s, for: 2s }",
    "a new broker epoch is the offset of its registration",
  ],
  [
    "expand-isr-without-catching-up",
    "zookeeper",
    "{ kill: b3, at: 1s, for: 3s }",
    "a proposed replica has reached the high watermark",
  ],
])("%s fails an assertion", (variant, mode, faults, sentence) => {
  expect(failedAssertions(mode, faults, null)).toEqual([]);
  expect(failedAssertions(mode, faults, variant)).toContain(sentence);
});
