/** Producer state depends only on the log and its snapshots, not on earlier replays [PID-11]. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { Disk } from "../../../sim/index.ts";
import { ProducerStates } from "./producer-state.ts";
import { LogWorld, letters } from "./testing/log-world.ts";

const PRODUCERS = [1, 2, 3];

const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ producer: fc.constantFrom(...PRODUCERS) }) },
  { weight: 1, arbitrary: fc.constantFrom("kill", "powerLoss", "restart") },
  { weight: 1, arbitrary: fc.record({ cut: fc.nat(6) }) },
);

it("a log that was replayed before gives the same state as a new one", () => {
  const steps = fc.array(step, { minLength: 5, maxLength: 60 });
  fc.assert(
    fc.property(steps, fc.constantFrom("300", "100000"), (all, segmentBytes) => {
      const world = new LogWorld({ "segment.bytes": segmentBytes });
      const next = new Map(PRODUCERS.map((id) => [id, 0]));
      for (const one of all) {
        const { log } = world;
        if (typeof one === "object" && "producer" in one) {
          const { producer: producerId } = one;
          const baseSequence = next.get(producerId) as number;
          next.set(producerId, baseSequence + 1);
          // Append as a follower, because a leader would reject the sequences after a truncation.
          const batch = letters("a", { producerId, baseSequence });
          log.appendAsFollower({ ...batch, baseOffset: log.logEndOffset }, 0);
          continue;
        }
        if (typeof one !== "string") {
          log.truncateTo(Math.max(0, log.logEndOffset - one.cut - 1), "divergence", 0);
          continue;
        }
        world[one]();
        const now = world.log;
        const reloaded = new ProducerStates(new Disk(), now.identity.directory);
        reloaded.reload({ segments: now.segments, logStart: 0, expiredAt: -1 }, now.logEndOffset);
        expect(now.producers.active).toEqual(reloaded.active);
      }
    }),
    { numRuns: 150, seed: 1 },
  );
});
