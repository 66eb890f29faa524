/** Every written fault either takes effect or is reported. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { faultPlans, trialProperty, workloads } from "../api/fast-check/index.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "../trial/trial.ts";
import { soakOnly } from "../util/testing/samples.ts";

function run(faults, plan = null, pace = "timeouts: fast\nscaleTcp: false") {
  const text = `name: t
description: t
kafka: "4.4"
duration: 3s
${pace}
topics: [{ name: orders }]
producers: [{ rate: 5 }]
consumers: [{}]
faults: [${faults}]
`;
  const scenario = resolveScenario(parseScenarioFile(text, "test.yaml"), "1", [], []);
  return runTrial({ scenario, seed: "1", plan });
}

const T = "at: 1s, for: 1s";
const DOWN = "{ kill: b1, at: 500ms, for: 2s }";
const NONE = "had no effect:";
const PART = "took effect only in part:";
const ROLL = "{ rolling-restart: brokers, at: 1s, for: 1s, by: 500ms }";

test.each([
  [`{ partition: all, ${T} }`, `${NONE} no node is left on the other side`],
  [`{ partition: p1, peers: c1, ${T} }`, `${NONE} clients do not connect`],
  [`{ loss: p1, peers: c1, rate: 5%, ${T} }`, `${NONE} clients do not connect`],
  ["{ reset: p1, peers: c1, at: 1s }", `${NONE} no connection was open`],
  [`{ latency: b1, by: 0ms, ${T} }`, `${NONE} by is 0`],
  [`{ clock-drift: b1, ppm: 0, ${T} }`, `${NONE} ppm is 0`],
  [`{ io-error: b1, directory: log, ${T} }`, `${NONE} b1 has no directory "log", only logs`],
  ["{ bit-rot: b1, directory: data, at: 1s }", `${NONE} b1 has no directory "data", only logs`],
  [`{ disk-full: p1, ${T} }`, `${NONE} p1 has no disk`],
  [`{ io-error: clients, ${T} }`, "has no disk"],
  [`{ slow-disk: c1, by: 1s, ${T} }`, `${NONE} c1 has no disk`],
  [`{ disk-stall: c1, ${T} }`, `${NONE} c1 has no disk`],
  [`{ lying-fsync: c1, ${T} }`, `${NONE} c1 has no disk`],
  [`{ crash-point: c1, ${T} }`, `${NONE} c1 has no disk`],
  ["{ bit-rot: p1, at: 1s }", `${NONE} p1 has no disk`],
  ["{ session-expiry: c1, at: 1s }", `${NONE} c1 is not a broker`],
  [`${DOWN}, { pause: b1, ${T} }`, `${NONE} b1 was not running`],
  [`${DOWN}, { kill: b1, ${T} }`, `${NONE} b1 was not running`],
  [`${DOWN}, { slow: b1, by: 5ms, ${T} }`, `${NONE} b1 was not running`],
  [`{ wipe-disk: c1, ${T} }`, `${PART} c1 has no disk`],
  [`{ disk-stall: "b1, p1", ${T} }`, `${PART} p1 has no disk`],
  [`{ session-expiry: ctl1, ${T} }`, `${PART} ctl1 is not a broker`],
  [`{ pause: "some(5, brokers)", ${T} }`, `${PART} it asks for 5 nodes, but found only b1, b2, b3`],
  [
    `{ drop-messages: b1, type: Fetch, ${T} }`,
    "never fired: it matched no Fetch message. Write Fetch.request or Fetch.response",
  ],
  [`{ pause: "b1, except(b2, b2)", ${T} }`, `${PART} entry 2 of its list matched no node`],
  [ROLL, `${PART} the load ended before it reached b3`],
])("%s is reported", (faults, warning) => {
  const { notes, requirements } = run(faults);
  expect(notes).toEqual([expect.stringContaining(warning)]);
  const isHarmless = /is 0|no connection was open/.test(warning);
  expect(requirements.at(-1).state).toBe(isHarmless ? "met" : "untested");
});

test.each([
  `{ partition: all, shape: halves, ${T} }, { partition: brokers, ${T} }, { loss: all, rate: 5%, ${T} }`,
  `{ io-error: b1, directory: logs, ${T} }, { slow-disk: all, by: 5ms, ${T} }, { reset: b2, at: 1s }`,
  `{ session-expiry: b1, ${T} }, { pause: "some(3, brokers)", ${T} }`,
  `{ kill: b1, ${T} }, { kill: b1, at: 1500ms, for: 1s }, { slow: b1, by: 1ms, at: 1200ms }`,
])("%s is not reported", (faults) => {
  const { notes, requirements } = run(faults);
  expect(notes).toBeUndefined();
  expect(requirements.filter(({ kind, state }) => kind === "fault" && state !== "met")).toEqual([]);
});

test("a recorded plan has only the steps that happened, and replays without new warnings", () => {
  const faults = `${ROLL}, { disk-full: p1, ${T} }`;
  const { plan, fingerprint } = run(faults);
  const stopped = plan.faults.filter(({ kind, target }) => kind === "stop" && target !== "none");
  expect(stopped.map(({ target }) => target)).toEqual(["b1", "b2"]);
  expect(run(faults, plan)).toMatchObject({ fingerprint, requirements: [] });
});

test.each([
  ["timeouts: fast", true],
  ["timeouts: medium", true],
  ["timeouts: fast\nscaleTcp: true", false],
  ["timeouts: default", false],
])("packet loss with %j is out of proportion: %s", (pace, isReported) => {
  const { notes = [] } = run(`{ loss: all, rate: 5%, ${T} }`, null, pace);
  expect(notes.join().includes("Set scaleTcp: true")).toBe(isReported);
});

function check(faults, numRuns) {
  const workload = workloads({ rate: 2, duration: "3s", producers: 1, consumers: 1 });
  const hasNoEffectWarning = ({ notes = [] }) => notes.some((one) => one.includes(NONE));
  const property = trialProperty({ workload, faults }, (result) => !hasNoEffectWarning(result));
  const { errorInstance } = fc.check(property, { seed: 1, numRuns, endOnFailure: true });
  return errorInstance?.message ?? null;
}

test("a property fails for a written fault without effect, and for a generator that never has one", () => {
  const on = (...targets) => faultPlans({ kinds: ["disk-full"], targets, triggers: false });
  expect(check([{ partition: "all", at: "1s", for: "1s" }], 1)).toContain(NONE);
  expect(check(on("clients", "any(brokers)"), 3)).toBeNull();
  expect(check(on("clients"), 3)).toContain("No fault fired");
});

test("a nemesis never strikes before its lead-in has passed", () => {
  const nemeses = fc.record({
    dense: fc.constantFrom(false, "quorum", "partition"),
    after: fc.integer({ min: 1, max: 6 }),
  });
  fc.assert(
    fc.property(nemeses, ({ dense, after }) => {
      const nemesis = `nemesis: { dense: ${dense}, kinds: [pause], after: ${after}s }`;
      const { plan } = run("", null, `timeouts: fast\n${nemesis}`);
      expect(plan.faults.filter(({ at }) => at < after * 1e6)).toEqual([]);
    }),
    { seed: 1, numRuns: 8, examples: [[{ dense: "quorum", after: 5 }]] },
  );
});

test.each([false, ...soakOnly(true)])(
  "no property passes on faults that never fire (dense: %s)",
  (dense) => {
    const faults = faultPlans({ dense, kinds: ["crash-point"], targets: ["clients"] });
    const cwd = mkdtempSync(join(tmpdir(), "unfired-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const workload = workloads({ duration: "1s" });
    const property = trialProperty({ faults, workload }, () => true, { cwd });
    const { errorInstance } = fc.check(property, { seed: 1, numRuns: 1, endOnFailure: true });
    expect(String(errorInstance)).toMatch(/No fault fired|never took effect/);
  },
);
