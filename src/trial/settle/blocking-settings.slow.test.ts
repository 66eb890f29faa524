import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";

function run(fields, variant = null) {
  const text = JSON.stringify({
    timeouts: "fast",
    duration: "3s",
    converge: "10s",
    cluster: { controllers: 1 },
    topics: [{ name: "orders" }],
    producers: [{ rate: 2 }],
    ...fields,
  });
  const scenario = resolveScenario(parseScenarioFile(text, "timers.yaml"), "1");
  return runTrial({ scenario, seed: "1", variant });
}

const LINGERING = {
  producers: [{ rate: 2, config: { "linger.ms": 60_000, "delivery.timeout.ms": 120_000 } }],
};

const EXPIRING_FETCHES = {
  "controller.quorum.fetch.timeout.ms": 2_000,
  "controller.quorum.request.timeout.ms": 500,
  "metadata.max.idle.interval.ms": 0,
};

test.each([
  [
    "controller.quorum.request.timeout.ms=500",
    { timeouts: "medium", cluster: { controllers: 3, config: EXPIRING_FETCHES } },
  ],
  ["linger.ms=60000", LINGERING],
  ["request.timeout.ms=0", { producers: [{ rate: 9, config: { "request.timeout.ms": 0 } }] }],
  ["request.timeout.ms=0", { consumers: [{ group: "g", config: { "request.timeout.ms": 0 } }] }],
  [
    "offsets.topic.segment.bytes=150",
    {
      cluster: { zookeeper: 1, config: { "offsets.topic.segment.bytes": 150 } },
      consumers: [{ group: "g", count: 2 }],
    },
  ],
])("%s makes a trial inconclusive, and is named", (setting, fields) => {
  const { status, why } = run(fields);
  expect(status).toBe("inconclusive");
  expect(why).toContain(setting);
});

test("a linger that ends within the wait passes", () => {
  expect(run({ ...LINGERING, converge: "90s" }).status).toBe("passed");
});

test("such a timer hides no other violation", () => {
  const producers = [...LINGERING.producers, { rate: 2 }];
  expect(run({ producers }, "follower-high-watermark-is-log-end").status).toBe("violated");
});

test.each([2000, 9000])(
  "a broker may stay fenced while the controller lingers for %i ms",
  (linger) => {
    const cluster = { controllers: 1, config: { "controller.quorum.append.linger.ms": linger } };
    expect(run({ cluster }).violations).toEqual([]);
  },
);

test.each([
  [{}, "inconclusive"],
  [{ "metadata.max.age.ms": 20_000 }, "inconclusive"],
  [{ "metadata.max.age.ms": 2_000 }, "passed"],
])("a group with %j has no violation if a short trial adds partitions", (config, expected) => {
  const { status, why } = run({
    consumers: [{ group: "billing", config }],
    admin: [{ at: "2500ms", "add-partitions": "orders", count: 3 }],
  });
  expect(status).toBe(expected);
  expect(String(why).includes("metadata.max.age.ms")).toBe(expected === "inconclusive");
});
