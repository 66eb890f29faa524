/**
 * Sends equal and null values to a served cluster under random faults, and counts them independently. Each record
 * has a unique key, which the history does not use to identify what is read.
 */
import fc from "fast-check";
import { VirtualClient } from "./virtual-client.ts";
import { scenarioWith } from "./ways.ts";

const STEP = fc.record({
  value: fc.constantFrom("a", "a", "", "\xff\x00", null),
  acks: fc.constantFrom(-1, 1, 0),
  attempts: fc.integer({ min: 1, max: 3 }),
  fault: fc.constantFrom(
    "kill",
    "power-off",
    "pause",
    "partition",
    "wipe-disk",
    ...Array<null>(20).fill(null),
  ),
  target: fc.constantFrom("leader(orders-0)", "leader(orders-0)", "b2", "brokers"),
  fetches: fc.boolean(),
  pause: fc.constantFrom(0, 0, 5, 300, 3_000),
});

export const TRAFFIC = fc.record({
  kafka: fc.constantFrom("3.9", "4.4"),
  seed: fc.nat(99_999),
  steps: fc.array(STEP, { minLength: 10, maxLength: 25 }),
});

type Traffic = typeof TRAFFIC extends fc.Arbitrary<infer T> ? T : never;

/** Returns a line for each wrong count and each violation. */
export function miscountsOf({ kafka, seed, steps }: Traffic): string[] {
  const topics = [{ name: "orders", partitions: 1 }];
  const client = new VirtualClient(scenarioWith({ kafka, topics, converge: "1m" }), `${seed}`);
  const acknowledged: string[] = [];
  const stored = new Set<string | null>();
  client.trial.world.observers.on("RecordsPolled", ({ records }) => {
    for (const { key } of records) stored.add(key);
  });
  for (const [i, { value, acks, attempts, fault, target, fetches, pause }] of steps.entries()) {
    if (fault !== null)
      client.fault({
        [fault]: target,
        for: "3s",
        ...(fault === "partition" && { peers: "servers" }),
      });
    const key = `${i}`;
    if (Array.from({ length: attempts }).some(() => client.produce([value], { acks, key })))
      acknowledged.push(key);
    if (fetches) client.fetch(0);
    client.wait(pause);
  }
  const { outcome, violations, why } = client.stop();
  const right = `${acknowledged.filter((key) => !stored.has(key)).length} of ${acknowledged.length}`;
  const found = `${outcome.lost + outcome.unreadable} of ${outcome.acknowledged}`;
  return [
    ...(found === right ? [] : [`${found} are missing, not ${right}`]),
    ...violations.map(({ check, observed }) => `${check}: ${observed}`),
    ...(why === null ? [] : [why]),
  ];
}
