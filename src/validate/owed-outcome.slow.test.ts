import { describe, expect, it } from "vitest";
import { scenarioText } from "../analysis/shrink/regression.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import type { TrialResult } from "../trial/result.ts";
import type { TrialOptions } from "../trial/trial.ts";
import { runTrial } from "../trial/trial.ts";

const BASE = {
  name: "owed",
  description: "A member and then a leader fail.",
  kafka: "4.4",
  timeouts: "fast",
  duration: "8s",
  cluster: { config: { "offsets.topic.num.partitions": 1, "min.insync.replicas": 2 } },
  topics: [{ name: "orders" }],
  producers: [{ rate: 10 }],
  consumers: [{ group: "billing" }],
  faults: [
    { kill: "c1", at: "4s", for: "200ms" },
    { pause: "leader(orders-0)", at: "5s", for: "2500ms" },
  ],
  owed: {},
};

function run(fields: object | string, options: Partial<TrialOptions> = {}): TrialResult {
  const text = typeof fields === "string" ? fields : JSON.stringify({ ...BASE, ...fields });
  const scenario = resolveScenario(parseScenarioFile(text, "owed.yaml"), "1");
  return runTrial({ scenario, seed: "1", ...options });
}

function broken({ violations }: TrialResult): string[] {
  return [
    ...new Set(
      violations.filter(({ check }) => check === "OwedOutcome").map(({ detail = "" }) => detail),
    ),
  ];
}

describe("the owed outcome", () => {
  it("holds on the unmodified model", () => {
    const { status, coverage } = run({});
    expect(status).toBe("passed");
    expect(coverage.evaluated).toContain("OwedOutcome");
  });

  it.each([
    ["producer-never-retries", "sends"],
    ["consumer-never-commits", "rereads"],
  ])("catches %s, also in a stored trial", (variant, promise) => {
    const result = run({}, { variant });
    expect(broken(result)).toEqual([promise]);
    expect(broken(run(scenarioText(result.scenario), { variant }))).toEqual([promise]);
    expect(broken(run({ owed: { [promise]: false } }, { variant }))).toEqual([]);
  });

  it("does not blame what the settings ask for, and says what it left out", () => {
    const result = run({
      producers: [{ rate: 10, config: { retries: 0, acks: 1 } }],
      consumers: [{ group: "billing", commit: "never" }],
    });
    expect(result.outcome.reprocessed).toBeGreaterThan(20);
    expect(result.violations).toEqual([]);
    const partial = result.coverage.partial?.find(({ check }) => check === "OwedOutcome");
    expect(partial?.except).toMatch(/few retries.*never stored/);
  });

  it("allows an outage for as long as its fault lasts, and none without a fault", () => {
    const faults = [{ kill: "brokers", at: "1s", for: "25s" }];
    expect(broken(run({ duration: "30s", faults }))).toEqual([]);
    const onWorld: TrialOptions["onWorld"] = ({ world }) => {
      for (const node of world.nodes.filter(({ group }) => group === "broker"))
        world.at(5_000_000, () => world.kill(node));
    };
    expect(broken(run({ duration: "30s", faults: [] }, { onWorld }))).toEqual([
      "outages",
      "waivers",
    ]);
  });

  it.each(["kill", "stop"])(
    "allows the last known leader if %s ends every broker with SIGKILL",
    (kind) => {
      const faults = [
        { pause: "controllers", at: "2s", for: "500ms" },
        { [kind]: "brokers", at: "2100ms", for: "300ms" },
      ];
      const result = run({ faults });
      expect(result.outside.map(({ waiver }) => waiver)).toContain("last-known-leader");
      expect(broken(result)).toEqual([]);
    },
  );

  it("allows only the listed waivers, unless the settings keep too few copies", () => {
    const faults = [
      { stop: "followers(orders-0)", at: "2s", for: "4s" },
      { "wipe-disk": "leader(orders-0)", at: "4s", for: "1s" },
    ];
    const loss = { kafka: "3.9", consumers: [], faults };
    const result = run(loss);
    expect(broken(result)).toEqual(["waivers"]);
    const waivers = result.outside.map(({ waiver }) => waiver);
    expect(broken(run({ ...loss, owed: { waivers } }))).toEqual([]);
    const alone = run({ ...loss, topics: [{ name: "orders", replicationFactor: 1 }] });
    expect(alone.outcome.lost).toBeGreaterThan(0);
    expect(broken(alone)).toEqual([]);
  });
});
