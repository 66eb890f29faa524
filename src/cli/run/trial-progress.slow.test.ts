/** Tests when a running trial reports its progress. */
import { expect, test } from "vitest";
import { TrialProgress } from "./trial-progress.ts";

test("a trial whose applications take seconds for each event reports every ten seconds", () => {
  let now = 0;
  const lines = [];
  const world = { now: 0, events: 0, afterEvent: null };
  const io = { terminal: false, now: () => now, err: (line) => lines.push(line) };
  const scenario = { duration: "30s", apps: [{}] };
  const options = { seed: "1", scenario: { scenario } };
  new TrialProgress(io).attach({ world, scenario, options, cluster: {}, phases: [] });
  for (now = 1000; now <= 30_000; now += 1000) {
    world.now = now * 500;
    world.afterEvent(world);
  }
  expect(lines).toHaveLength(3);
  expect(lines[2]).toMatch(/^\[#{10}-{10}\] seed 1: 15s of 30s, about 30s left/);
});
