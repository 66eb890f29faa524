/**
 * Compares copies over a long link with one window for each round trip. SHOW_ERRORS prints the
 * differences.
 */
import { expect, it } from "vitest";
import { formatSaturation } from "../../src/analysis/summary/format-load.ts";
import { RandomStreams, SECOND } from "../../src/sim/index.ts";
import { seeds } from "../../src/util/testing/samples.ts";
import { runFields } from "./scenarios.ts";

it.each(seeds(1, 20))(
  "a copy between zones takes a round trip for each window (seed %i)",
  (seed) => {
    const random = new RandomStreams(`${seed}`).stream("windows");
    const latency = random.between(10, 40);
    const [receive, send] = [0, 1].map(() => random.between(8, 40) * 1_000);
    const leaders = random.pick([[1], [1, 3]]);
    const seconds = random.between(40, 80);
    const bytesPerSecond = (leaders.length * 2 * Math.min(receive, send)) / ((2 * latency) / 1_000);
    const size = Math.round(bytesPerSecond * seconds);
    const { status, outcome } = runFields(
      {
        kafka: "4.4",
        duration: "15s",
        zones: { names: ["a", "b", "c"], latency: `${latency}ms` },
        cluster: {
          config: {
            "replica.socket.receive.buffer.bytes": receive,
            "socket.send.buffer.bytes": send,
          },
        },
        ...(random.chance(1, 2) && {
          capacity: { brokers: { in: Math.round(1.3 * bytesPerSecond) } },
        }),
        topics: [{ name: "orders", size, replicas: leaders.map((leader) => [leader, 2]) }],
        producers: [{ rate: 1 }],
        consumers: [],
        faults: [{ "wipe-disk": "b2", at: "1s", for: "12s" }],
      },
      `${seed}`,
    );
    const error = outcome.resync.time / SECOND / seconds - 1;
    if (process.env.SHOW_ERRORS) console.log(`window: ${(100 * error).toFixed(1)}%`);
    expect(status).toBe("passed");
    expect(Math.abs(error)).toBeLessThan(0.1);
    expect(formatSaturation(outcome.saturated)).toMatch(
      /b1's TCP window to b2.*replica\.socket\.receive\.buffer\.bytes/,
    );
  },
);
