import { expect, test } from "vitest";
import { LimitReached, SECOND, World } from "../sim/index.ts";
import { LivelockGuard } from "./livelock.ts";

test("a stalled cluster runs for three more seconds, and the result says why it ends", () => {
  const world = new World({ seed: "1" });
  const guard = new LivelockGuard(world, () => 0);
  world.runUntil(10 * SECOND);
  guard.stalled();
  expect(() => world.runUntil(500 * SECOND)).toThrow(LimitReached);
  expect(guard.warnings).toEqual([
    expect.stringMatching(/at 13\.0+s, because the cluster did not/),
  ]);
});
