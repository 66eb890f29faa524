/** Mixed plans destroy only the data that Kafka promises to do without, also while they shrink. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { parseDuration } from "../../sim/index.ts";
import { kindOf } from "./fault-fields.ts";
import { clusters, faultPlans, settings } from "./index.ts";
import { Trials } from "./trials.ts";

const CRASHES = ["kill", "stop", "fast-restart", "crash-point", "disk-full", "io-error"];

const destroys = (fault) =>
  ["power-off", "wipe-disk", "bit-rot", "lying-fsync"].includes(kindOf(fault)) ||
  fault.by === "power-off";
const isOnQuorum = (fault) => /^(zk|ctl|zookeeper|controller[s-])/.test(fault[kindOf(fault)]);

/** Names the promise that covers the trial's losses on brokers, from what its scenario would show. */
function promiseOf({ faults, settings, cluster }) {
  const losses = faults.filter((fault) => destroys(fault) && !isOnQuorum(fault));
  const isAlone = cluster.quorum === 1 && cluster.mode === "kraft";
  if (isAlone && faults.some((fault) => destroys(fault) && isOnQuorum(fault))) return "none";
  if (losses.length === 0) return faults.some(destroys) ? "quorum" : "nothing";
  const isFlushed =
    (settings["flush.messages"] ?? settings["log.flush.interval.messages"]) === 1 &&
    !faults.some((fault) => "slow-disk" in fault || "disk-stall" in fault);
  const [loss, ...more] = losses.filter((fault) => !isFlushed || "wipe-disk" in fault);
  if (loss === undefined) return "flushed";
  if (more.length > 0 || cluster.replicationFactor === 1) return "none";
  const others = faults.filter((fault) => fault !== loss);
  const end = parseDuration(loss.at) + parseDuration(loss.for);
  if (loss.for === "3s" && others.every(({ at }) => parseDuration(at) >= end)) return "alone";
  const hasElr = cluster.kafka === "4.4" && settings["min.insync.replicas"] > 1;
  return hasElr && !others.some((fault) => CRASHES.includes(kindOf(fault))) ? "eligible" : "none";
}

test("every loss of data has a promise, and each promise is tested", () => {
  const trials = new Trials({
    cluster: clusters({ replicationFactor: [1, 3, 3, 3], quorum: [1, 3] }),
    settings: fc.oneof(
      settings({ "min.insync.replicas": [1, 2, 2] }),
      settings({ "min.insync.replicas": 2, "flush.messages": 7 }),
    ),
    faults: faultPlans({ mixed: true }),
  });
  const promises = new Set();
  for (const trial of fc.sample(trials, { seed: 1, numRuns: 200 })) {
    const promise = promiseOf(trial);
    if (!promises.has(promise))
      for (const { value } of trials.shrink(trial, undefined))
        expect(promiseOf(value), JSON.stringify(value)).not.toBe("none");
    promises.add(promise);
  }
  expect([...promises].sort()).toEqual(["alone", "eligible", "flushed", "nothing", "quorum"]);
});

test.each([[["kill"]], [["loss", "wipe-disk"]]])(
  "a mixed plan of %j has no other kind",
  (kinds) => {
    const trials = new Trials({ faults: faultPlans({ mixed: true, kinds }) });
    const plans = fc.sample(trials, { seed: 1, numRuns: 15 }).map(({ faults }) => faults);
    expect(new Set(plans.flat().map(kindOf))).toEqual(new Set(kinds));
    expect(plans.every((plan) => plan.some(({ when }) => when === undefined))).toBe(true);
  },
);

test.each([{}, { dense: true }])("faultPlans(%j) destroys no data", (options) => {
  const plans = fc.sample(faultPlans(options), { seed: 1, numRuns: 50 });
  expect(plans.flat().filter(destroys)).toEqual([]);
});

test.each([
  [{ mixed: true, dense: true }, "dense: cannot be combined with mixed"],
  [{ mixed: true, maxFaults: 2 }, "maxFaults: cannot be combined with mixed"],
  [{ mixed: "yes" }, "mixed: expected true or false"],
])("rejects %j", (options, message) => {
  expect(() => faultPlans(options)).toThrow(message);
});
