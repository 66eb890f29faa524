import { expect, it } from "vitest";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { runTrial, type TrialOptions } from "../../../trial/trial.ts";
import { RunWatcher, recordTrial } from "./recorder.ts";
import { DEFAULT_WINDOW } from "./window-limits.ts";
import { WindowRun } from "./window-run.ts";

const REST = { tool: { version: "0", build: "0" }, overrides: [], commands: [] };
/** The window is full long before these faults end. */
const SHORT = { ...DEFAULT_WINDOW, itemsBefore: 200, itemsAfter: 200 };

function trialWith(fault: string, seed = "1"): TrialOptions {
  const text = `timeouts: fast
duration: 6s
cluster: { zookeeper: 1 }
topics: [{ name: orders, replicas: [[2, 3, 1]] }]
producers: [{ rate: 50 }]
consumers: [{}]
faults: [${fault}]`;
  return { scenario: resolveScenario(parseScenarioFile(text, "window.yaml"), seed), seed };
}

it.each([
  ["arrive late", "{ partition: b2, peers: brokers, at: 500ms, for: 2s }"],
  ["never arrive", "{ power-off: b2, at: 500ms, for: 2s }"],
])("two runs record the same as one, if some messages %s", (_, fault) => {
  const trial = trialWith(fault);
  const window = { ...SHORT, focus: runTrial(trial).plan.faults[0].at };
  const inTwo = recordTrial({ ...REST, trial, window });
  const inOne = recordTrial({ ...REST, trial, window, focus: inTwo.focus });
  expect(JSON.stringify(inTwo)).toBe(JSON.stringify(inOne));
  const { messages, to } = inTwo.window;
  expect(messages.some(([, arrivedAt]) => arrivedAt < 0 || arrivedAt > to + 500_000)).toBe(true);
});

it("stops the second run when the window is complete", () => {
  const trial = trialWith("");
  let windowRun: WindowRun;
  const { fingerprint, phases } = runTrial({
    ...trial,
    onWorld: ({ world }) => void (windowRun = new WindowRun(world)),
  });
  const load = phases.find(({ name }) => name === "chaos");
  // Only a run that reaches its end compares the fingerprint.
  const window = windowRun.record(trial, { ...SHORT, focus: load.from }, "no ending has this");
  expect(window?.isComplete).toBe(true);
  const late = { ...SHORT, focus: 100 * load.to };
  expect(windowRun.record(trial, late, "no ending has this")).toBeNull();
  expect(windowRun.record(trial, late, fingerprint)).not.toBeNull();
});

it("does not mix two runs that differ", () => {
  const watcher = new RunWatcher();
  const first = watcher.ended(runTrial(watcher.watching(trialWith("", "2"))));
  const trial = trialWith("");
  const recording = recordTrial({ ...REST, trial, first });
  expect(recording.trial.fingerprint).toBe(runTrial(trial).fingerprint);
  expect(recording.trial.fingerprint).not.toBe(first.result.fingerprint);
});
