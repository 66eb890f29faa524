/** A topic's `size` and a consumer that is `behind`, against that data, produced first. */
import { sum } from "../../src/util/numbers.ts";
import type { Shortcut } from "./shortcut.ts";

const RECORD = 16_000;
const INTERVAL_MS = 50;

export const EXISTING_DATA: Shortcut = {
  name: "existing data",
  inGate: { 14: ["lag", "unavailable", "disk"] },
  generate(random) {
    const replicas = random.pick([
      [
        [1, 2, 3],
        [2, 3, 1],
      ],
      [
        [1, 2],
        [2, 3],
        [3, 1],
      ],
      [[2], [1]],
    ]);
    const counts = replicas.map(() => random.between(40, 110));
    const partitions = random.shuffle(counts.flatMap((count, i) => Array<number>(count).fill(i)));
    const sends = partitions.map((to, i) => ({ at: `${i * INTERVAL_MS}ms`, to: `orders-${to}` }));
    const size = counts.map((count) => count * RECORD);
    // The incident begins at the same time in both forms, when the data is there.
    const filled = Math.ceil((sends.length * INTERVAL_MS) / 1000) + 1;
    const [at, isBehind] = [`${filled + 1}s`, random.chance(1, 2)];
    const slow = { capacity: "brokers", bytesPerSecond: 400_000, at: `${filled}s`, for: "28s" };
    const other = [1, 2, 3]
      .filter((id) => id !== replicas[0]?.[0])
      .slice(-(replicas[0]?.length ?? 1));
    const { faults = [], admin = [] } = random.pick<{ faults?: object[]; admin?: object[] }>([
      { faults: [{ "wipe-disk": "b2", at, for: "1s" }] },
      { faults: [{ "wipe-disk": "b2", at, for: "1s" }] },
      { admin: [{ reassign: "orders-0", to: other, at }] },
      { admin: [{ "delete-records": "orders-0", at }] },
      { faults: [{ kill: "c1", at: `${filled + 4}s`, for: "1s" }] },
    ]);
    const shared = {
      kafka: random.pick(["3.9", "4.4"]),
      timeouts: "fast",
      duration: `${filled + 30}s`,
      capacity: { brokers: { in: "2MB/s", out: "2MB/s", disk: { size: 2 * sum(size) } } },
      faults: [
        slow,
        ...(isBehind ? [{ pause: "c1", at: "0s", for: `${filled}s` }] : []),
        ...faults,
      ],
      admin,
    };
    const topic = {
      name: "orders",
      replicas,
      config: { "min.insync.replicas": replicas[0]?.length === 1 ? 1 : 2 },
    };
    const live = { rate: 5 };
    const usual = random.pick([{}, { group: "g" }, { group: "g", processing: "10ms" }]);
    // A group without a committed offset goes back to the earliest one.
    const isReset = random.chance(1, 4);
    const consumer = isReset ? { ...usual, group: "g", commit: "never" } : usual;
    if (isReset) shared.faults.push({ stop: "c1", at: `${filled + 7}s`, for: "1s" });
    return {
      withShortcut: {
        scenario: {
          ...shared,
          topics: [{ ...topic, size }],
          producers: [live],
          consumers: [{ ...consumer, ...(isBehind && { behind: sum(size) }) }],
        },
      },
      without: {
        ...shared,
        topics: [topic],
        producers: [live, { sends, padding: RECORD }],
        consumers: [consumer],
      },
    };
  },
};
