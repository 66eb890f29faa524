/** A `duration` that cuts the plan, against no `duration`. */
import type { Shortcut } from "./shortcut.ts";

/** A broker needs at least this long to copy the topic. */
const COPY_SECONDS = 8;

export const CUT_PLAN: Shortcut = {
  name: "a duration that cuts the plan",
  inGate: { 2: ["unavailable", "under-replicated"] },
  generate(random) {
    const length = random.between(4, 8);
    const times = { at: "2s", for: `${length}s` };
    // Each plan comes with the second before which it cannot be over. No fault may start after the load, which sets the least duration.
    const [end, plan, least = 3] = random.pick<[number, object, number?]>([
      [2 + length, { faults: [{ kill: "b1, b2", ...times }] }],
      [2 + length, { faults: [{ pause: "c1", ...times }] }],
      [
        2 + length,
        {
          faults: [
            { kill: "controller", ...times },
            { pause: "b3", ...times },
          ],
        },
      ],
      [3 + COPY_SECONDS, { faults: [{ "wipe-disk": "b2", at: "2s", for: "1s" }] }],
      [2 + COPY_SECONDS, { admin: [{ reassign: "orders-0", to: [2, 3, 4], at: "2s" }] }],
      [
        2 + 4 * 3,
        { faults: [{ "rolling-restart": "brokers", at: "2s", when: "in sync", for: "3s" }] },
      ],
      [
        12,
        {
          faults: [
            { stop: "b1", at: "1s", for: "1s" },
            { kill: "brokers", at: "9s", for: "3s" },
          ],
        },
        10,
      ],
    ]);
    const scenario = {
      kafka: random.pick(["3.9", "4.4"]),
      timeouts: "fast",
      cluster: { brokers: 4 },
      capacity: { brokers: { in: "2MB/s", disk: { size: "40MB" } } },
      topics: [
        {
          name: "orders",
          replicas: [[1, 2, 3]],
          size: 2e6 * COPY_SECONDS,
          config: { "min.insync.replicas": random.between(2, 3) },
        },
      ],
      producers: [{ rate: 5, padding: random.pick([0, 20_000]) }],
      consumers: [random.pick([{}, { group: "g" }])],
      ...plan,
    };
    const duration = `${random.between(least, end - 1)}s`;
    return { withShortcut: { scenario: { ...scenario, duration } }, without: scenario };
  },
};
