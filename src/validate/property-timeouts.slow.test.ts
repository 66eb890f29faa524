/** Properties under each timeout preset: what they generate, what they keep, and what they warn of. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { faultPlans } from "../api/fast-check/fault-plans.ts";
import { clusters } from "../api/fast-check/generators.ts";
import { realKafkaOverrides } from "../api/fast-check/implied-settings.ts";
import { operatorActions } from "../api/fast-check/operator-actions.ts";
import { SimulatedCluster } from "../api/fast-check/simulated-cluster.ts";
import { trialProperty } from "../api/fast-check/trial-property.ts";
import { Trials } from "../api/fast-check/trials.ts";
import { workloads } from "../api/fast-check/workloads.ts";
import { TestFolder } from "../cli/testing/captured.ts";
import { parseDuration } from "../sim/index.ts";
import { soakOnly } from "../util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
const options = { cwd: folder.path };

const seconds = (text = "0s") => parseDuration(text) / 1e6;
const sample = (parts, numRuns = 400) => fc.sample(new Trials(parts), { seed: 1, numRuns });

/** How long the faults that stop or isolate one of `targets` last before the load ends. */
const outagesOf = (trials, targets) =>
  trials.flatMap(({ faults, workload }) =>
    faults
      .filter((one) =>
        targets.includes(one.kill ?? one.stop ?? one.pause ?? one.partition ?? one.clog),
      )
      .filter(({ peers, when }) => peers === undefined && when === undefined)
      .map((one) => Math.min(seconds(one.for), seconds(workload.duration) - seconds(one.at))),
  );

describe("generated faults", () => {
  const consumerProtocol = {
    "group.protocol": "consumer",
    "group.consumer.session.timeout.ms": 55_000,
  };
  // In seconds: request, max.block, delivery and transaction for producers, and session and poll for consumers.
  test.each([
    ["fast", "records", {}, ["p1", "brokers"], [3, 6, 12]],
    ...soakOnly(
      ["fast", "group", {}, ["c1"], [4, 25]],
      ["fast", "transactions", {}, ["t1"], [60]],
      ["default", "records", {}, ["p1", "brokers"], [30, 60, 120]],
    ),
    ["default", "group", {}, ["c1"], [45, 300]],
    ["default", "transactions", {}, ["t1"], [60]],
    ["fast", "records", { "delivery.timeout.ms": 200_000 }, ["p1", "brokers"], [200]],
    ["fast", "group", consumerProtocol, ["c1"], [55]],
  ])("outlast each client timeout: %s, %s, %j", (timeouts, kind, settings, targets, limits) => {
    const cluster = clusters({ kafka: "4.4", timeouts });
    const outages = outagesOf(
      sample({ cluster, settings, workload: workloads({ kind }) }),
      targets,
    );
    const isOutlasted = (limit) => outages.some((time) => time > limit && time < 2 * limit);
    expect(limits.filter(isOutlasted)).toEqual(limits);
  });

  test.each(["records", "group", ...soakOnly("transactions")])(
    "lengthen a load of %s only a little",
    (kind) => {
      // With transactions, one load in 50 lasts 84 seconds. The mean of 400 loads would vary by 0.6 seconds.
      const runs = kind === "transactions" ? 4_000 : 400;
      const loads = sample({ workload: workloads({ kind }) }, runs).map(({ workload }) =>
        seconds(workload.duration),
      );
      expect(loads.reduce((sum, load) => sum + load) / loads.length).toBeLessThan(1.35 * 8);
    },
  );

  const cluster = clusters({ timeouts: "default" });

  test("scale with the preset, also through a wrapper, and so do actions", () => {
    const trials = sample(
      { cluster, faults: faultPlans().filter(() => true), actions: operatorActions() },
      50,
    );
    for (const part of ["faults", "actions"]) {
      const starts = trials.flatMap((trial) => trial[part].map(({ at }) => seconds(at)));
      expect(Math.max(...starts)).toBeGreaterThan(45);
    }
  });

  test("keep to the times that the user chose", () => {
    const parts = {
      cluster,
      faults: faultPlans({ maxDuration: "2s" }),
      workload: workloads({ duration: "20s" }),
    };
    for (const { faults, workload } of sample(parts, 100)) {
      expect(workload.duration).toBe("20s");
      expect(faults.filter((one) => seconds(one.at) >= 20 || seconds(one.for) > 2)).toEqual([]);
    }
  });
});

describe("with Kafka's own timeouts", () => {
  const shape = { mode: "zookeeper", brokers: 3, quorum: 1, partitions: 1 };

  test("a failover takes over 8 seconds, and the shrunk failure keeps the preset", async () => {
    const parts = {
      cluster: clusters({ ...shape, timeouts: "default" }),
      workload: workloads({ producers: 1, consumers: 1, rate: 1, keys: 1 }),
      faults: faultPlans({ kinds: ["kill"], targets: ["leader(orders-0)"], maxFaults: 1 }),
    };
    const property = trialProperty(parts, ({ outcome }) => outcome.longestOutage < 8e6, options);
    const details = fc.check(property, { seed: 1, numRuns: 5 });
    expect(details.numShrinks).toBeGreaterThan(0);
    const [, file] = /npx --no -- trial replay (.*)/.exec(fc.defaultReportMessage(details));
    const { scenario } = JSON.parse(readFileSync(join(folder.path, file), "utf8"));
    expect(scenario.timeouts).toBe("default");
    expect((await folder.trial("replay", file)).out).toContain("identical to the recording");
  });

  test("a simulated cluster waits for the session of 18 seconds, also in a replay", async () => {
    const cluster = new SimulatedCluster({ ...shape, timeouts: "default" });
    cluster.kill("b1");
    cluster.advance("10s");
    expect(cluster.leader()).toBe("b1");
    cluster.advance("15s");
    expect(cluster.leader()).toBe("b2");
    cluster.finish();
    const [, file] = /npx --no -- trial replay (.*)/.exec(cluster.saveFailure("slow", options));
    expect((await folder.trial("replay", file)).out).toContain("identical to the recording");
  });

  test("a misplaced or misspelled preset is rejected", () => {
    expect(() => trialProperty({ timeouts: "default" }, () => true)).toThrow("clusters({ timeouts");
    expect(() => clusters({ timeouts: "defaults" })).toThrow('Did you mean "default"?');
  });
});

describe("a passing property", () => {
  const cluster = { kafka: "3.9", mode: "zookeeper", brokers: 3, quorum: 1 };
  const workload = { duration: "2s", producers: [{ rate: 2 }], consumers: [{}] };
  const fault = { pause: "b1", at: "1s", for: "100ms" };
  const pauses = (more) => faultPlans({ kinds: ["pause"], targets: ["b1"], within: "1s", ...more });

  function errorOf(parts, read = () => {}) {
    const all = { cluster, workload, faults: [fault], ...parts };
    const property = trialProperty(all, (result) => void read(result), options);
    return fc.check(property, { seed: 1, numRuns: 2 }).errorInstance?.message;
  }

  test.each([
    "outages",
    "latency",
    ...soakOnly("longestOutage", "downtime", "failover", "available", "longestLeaderless"),
  ])("cannot read %s under timeouts that it did not choose", (name) => {
    expect(errorOf({}, ({ outcome }) => outcome[name])).toContain(`reads ${name}`);
  });

  test("can read counts, and durations under the timeouts that it names", () => {
    expect(errorOf({}, (result) => expect(result.outcome.lost).toBe(0))).toBeUndefined();
    for (const timeouts of ["default", "fast"]) {
      const parts = { cluster: { ...cluster, timeouts } };
      expect(errorOf(parts, ({ outcome }) => outcome.latency)).toBeUndefined();
    }
  });

  test("cannot have a written fault that healing cuts short", () => {
    expect(errorOf({ faults: [{ ...fault, for: "1m" }] })).toMatch(/ended\s+during\s+faults/);
  });

  test.each([
    ["maxDuration is", { faults: pauses({ maxDuration: "1m" }) }],
    ["runs with kraft", { cluster: { ...cluster, kafka: "4.4" } }],
    ["field topics replaces", { workload: { ...workload, topics: [{ name: "orders" }] } }],
  ])("cannot have an input that it would ignore: %s", (message, parts) => {
    expect(errorOf(parts)).toContain(message);
  });
});

test("a property on real Kafka keeps the user's kraft.version", () => {
  expect(realKafkaOverrides({ "kraft.version": 1 })).toEqual([]);
  expect(realKafkaOverrides({})).toEqual([{ key: "kraft.version", value: "0" }]);
});
