/** The time to copy a replica, against its bytes divided by the lowest rate on its way. */
import { describe, expect, it } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { RandomStreams, SECOND } from "../sim/index.ts";
import { seeds } from "../util/testing/samples.ts";
import { Trial } from "./trial.ts";

const MB = 1_000_000;
/**
 * A broker keeps each sample for eleven windows of a second, and divides by the age of the oldest. A paused
 * follower sleeps for a second, in which the oldest expires, so it gets ten seconds' worth in every eleven.
 */
const SHARE_OF_THROTTLE = 10 / 11;
const LIMITS = ["leader's network", "follower's network", "throttle"] as const;

/** Broker 3 gets a replica of every partition from broker 1. The other two rates are higher than the limit. */
function generate(seed: number) {
  const random = new RandomStreams(String(seed)).stream("copy");
  const limit = LIMITS[seed % LIMITS.length];
  const rate = random.between(2, 40) * MB;
  const [out, into, throttle] = LIMITS.map(
    (one) => (one === limit ? 1 : random.between(3, 10)) * rate,
  );
  // A throttle averages over eleven seconds, and may overshoot by one response.
  const seconds = limit === "throttle" ? random.between(90, 150) : random.between(20, 60);
  const partitions = random.between(1, 8);
  const isThrottled = limit === "throttle" || random.chance(1, 2);
  const all = Array.from({ length: partitions }, (_, partition) => partition);
  const file = {
    kafka: random.pick(["3.9", "4.1"]),
    duration: "5s",
    capacity: { b1: { out }, b3: { in: into } },
    topics: [
      {
        name: "orders",
        partitions,
        replicationFactor: 2,
        replicas: all.map(() => [1, 2]),
        size: rate * seconds,
        config: { "segment.bytes": random.pick([50 * MB, 1_073_741_824]) },
      },
    ],
    producers: [{ rate: 2 }],
    admin: all.map((partition) => ({
      at: "1s",
      reassign: `orders-${partition}`,
      to: [1, 2, 3],
      ...(isThrottled && { throttle }),
    })),
  };
  return {
    seed,
    limit,
    seconds: limit === "throttle" ? seconds / SHARE_OF_THROTTLE : seconds,
    file,
  };
}

describe("the time to copy a replica", () => {
  it.each(seeds(3, 20).map(generate))(
    "is within a tenth of size / rate if the limit is the $limit (seed $seed)",
    ({ seed, seconds, file }) => {
      const scenario = resolveScenario(
        parseScenarioFile(JSON.stringify(file), "copy.yaml"),
        `${seed}`,
      );
      const trial = new Trial({ scenario, seed: `${seed}` });
      let inSyncAt = 0;
      trial.view.onState(({ state }, before, { at }) => {
        if (state?.isr.includes(3) && !before?.isr.includes(3)) inSyncAt = at;
      });
      const { status, phases } = trial.run();
      const measured = (inSyncAt - phases[0].to) / SECOND - 1;
      expect(status).toBe("passed");
      expect(Math.abs(measured / seconds - 1)).toBeLessThan(0.1);
    },
  );
});
