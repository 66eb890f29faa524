import fc from "fast-check";
import { expect, test } from "vitest";
import { parseDuration, SECOND } from "../../sim/index.ts";
import { changesNamed, generalRemedies } from "./catalog.ts";
import { timesToOutlast, withLongerFaults } from "./longer-faults.ts";

const seconds = (max: number) => fc.integer({ min: 0, max }).map((n) => n * SECOND);
const plans = fc.array(fc.record({ at: seconds(20), duration: seconds(9) }), { maxLength: 6 });

function scenarioOf(faults, cluster = {}) {
  return {
    timeouts: "fast",
    duration: "30s",
    cluster: { brokers: 3, zookeeper: 3, config: {}, zookeeperConfig: {}, ...cluster },
    topics: [],
    producers: [{ config: { "delivery.timeout.ms": 4_000 }, sends: [{ at: "9s" }] }],
    consumers: [{ config: {}, group: "app" }],
    admin: [{ at: "12s" }],
    faults,
  };
}

test("each lasting fault gets longer, and all events keep their order", () => {
  const timesOf = ({ faults, admin, producers, duration }) => [
    ...faults.flatMap((fault) => [fault.at, fault.at + fault.duration]),
    ...[admin[0].at, producers[0].sends[0].at, duration].map(parseDuration),
  ];
  const orderOf = (times) => times.flatMap((a) => times.map((b) => Math.sign(a - b)));
  const property = fc.property(plans, (faults) => {
    const longer = withLongerFaults(scenarioOf(faults), 7 * SECOND);
    expect(orderOf(timesOf(longer))).toEqual(orderOf(timesOf(scenarioOf(faults))));
    for (const [i, { duration }] of faults.entries())
      expect(longer.faults[i].duration).toBeGreaterThanOrEqual(duration && duration + 7 * SECOND);
  });
  fc.assert(property, { seed: 1 });
});

const NAMES = new Set([
  ...generalRemedies({ kind: "predicate" }),
  ...["longer-session", "longer-lag-time", "longer-quorum-timeout", "longer-request-timeout"],
]);

test.each([...NAMES].filter((name) => /^(longer|shorter)-/.test(name)))(
  "%s is tried with longer faults only if it raises a timeout",
  (name) => {
    const scenario = scenarioOf([{ at: 0, duration: SECOND }]);
    const changed = changesNamed([name])[0].apply(scenario).scenario;
    const raisesTimeout = name.startsWith("longer-");
    expect(timesToOutlast(scenario, changed).length > 0).toBe(raisesTimeout);
  },
);
