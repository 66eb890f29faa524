/** Tests running trials on the main thread, on worker threads, and in verdict-only mode. */
import { expect, test } from "vitest";
import { findScenario } from "../library.ts";
import { FakeRunner, fakeTrial } from "../testing/fake-trial.ts";
import { beginningRunner, inlineRunner } from "./runners.ts";
import type { Batch } from "./task.ts";

const batch = (variant: string | null, seed: string): Batch => ({
  scenario: 0,
  source: findScenario("jepsen-2013", "."),
  variant,
  seeds: [{ seed, verify: true, known: false }],
});

test("in verdict-only mode, the first violation ends the trial", async () => {
  const runner = inlineRunner();
  const bug = batch("acknowledge-before-commit", "7");
  const [whole] = await runner.run(bug);
  const [short] = await runner.run({ ...bug, verdictOnly: true });
  expect(short?.verdict).toBe("violated");
  // One event can fail several checks.
  const firstAt = whole?.violations[0]?.at;
  expect(short?.violations).toEqual(whole?.violations.filter(({ at }) => at === firstAt));
  expect(short?.events).toBeLessThan((whole?.events ?? 0) / 2);
  expect(short?.secondFingerprint).toBe(short?.fingerprint);
  expect([short?.outcome, short?.failureFile]).toEqual([null, null]);
});

test("a passing trial has the same events in verdict-only mode", async () => {
  const runner = inlineRunner();
  const [whole] = await runner.run(batch(null, "7"));
  const [short] = await runner.run({ ...batch(null, "7"), verdictOnly: true });
  const { wallMs: _, ...same } = short ?? fakeTrial("", { seed: "" });
  expect(whole).toMatchObject(same);
});

test("an inconclusive trial leaves the same failure file in verdict-only mode", async () => {
  const runner = inlineRunner();
  const values = {
    "linger.ms": 60_000,
    "delivery.timeout.ms": 120_000,
    duration: "2s",
    converge: "5s",
  };
  const overrides = Object.entries(values).map(([key, value]) => ({ key, value: String(value) }));
  const blocked = { ...batch(null, "1"), source: findScenario("healthy", "."), overrides };
  const [whole] = await runner.run(blocked);
  const [short] = await runner.run({ ...blocked, verdictOnly: true });
  expect([short.status, typeof short.failureFile]).toEqual(["inconclusive", "string"]);
  expect(short.failureFile).toBe(whole.failureFile);
});

test("slow work starts a worker thread, and only one", async () => {
  let [spentMs, started] = [0, 0];
  const other = new FakeRunner(1, async ({ seeds }) => seeds.map((task) => fakeTrial("x", task)));
  const start = async () => {
    started++;
    return other;
  };
  const runner = beginningRunner(start, () => spentMs);
  await runner.run({ ...batch(null, "1"), seeds: [] });
  expect([started, other.batches.length]).toEqual([0, 0]);
  spentMs = 60_000;
  await Promise.all([runner.run(batch(null, "2")), runner.run(batch(null, "3"))]);
  expect([started, other.batches.length]).toEqual([1, 2]);
  await runner.close();
});
