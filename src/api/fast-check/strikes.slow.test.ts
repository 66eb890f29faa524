/** A property fails the leader where a variant is bolder than Kafka. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { SAFE, UNSAFE } from "../explore/testing/sampled-variants.ts";
import { assertChecksHeld, faultPlans, trialProperty } from "./index.ts";
import { withOrigin } from "./origins.ts";
import { withStrike } from "./strikes.ts";

const cwd = mkdtempSync(join(tmpdir(), "strikes-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const CLUSTER = {
  kafka: "4.4",
  mode: "kraft",
  brokers: 3,
  quorum: 1,
  partitions: 1,
  replicationFactor: 3,
};

function check(name, faults, seed, numRuns) {
  const property = trialProperty(
    { cluster: CLUSTER, settings: { acks: "all", "min.insync.replicas": 2 }, faults },
    (result) => assertChecksHeld(result, "NoAcknowledgedWriteLost"),
    { cwd, allowKnownBugs: true, variant: { name, ...(UNSAFE[name] ?? SAFE[name]) } },
  );
  return fc.check(property, { seed, numRuns, endOnFailure: true });
}

describe("a property with a variant", { timeout: 120_000 }, () => {
  test("refutes it with a failure of the leader that the plan did not have", () => {
    const plans = faultPlans({ mixed: true });
    const details = check("ignore-100-behind", plans, 38, 1);
    expect(fc.defaultReportMessage(details)).toMatch(/^VIOLATED .* lost/m);
    // Only the user knows which plans a generator of their own allows.
    expect(
      check(
        "ignore-100-behind",
        plans.map((plan) => plan),
        38,
        1,
      ).failed,
    ).toBe(false);
  });

  test("passes if the variant is bold but safe", () => {
    expect(check("await-only-members", faultPlans({ mixed: true }), 1, 3).failed).toBe(false);
  });
});

describe("a strike", () => {
  const STRIKE = { leader: "b2", partition: "orders-1", at: 3_000_000 };
  const early = { latency: "b1", at: "1s", by: "5ms" };
  const late = { latency: "b3", at: "5s", by: "5ms" };
  const kill = { kill: "b2", at: "3s", for: "4s" };

  test.each([
    [{}, [early, late, kill]],
    [{ maxFaults: 2 }, [early, kill]],
    [{ maxFaults: 1 }, null],
    [{ kinds: ["latency"] }, null],
    [
      { kinds: ["latency", "pause"], maxDuration: "2s" },
      [early, late, { pause: "b2", at: "3s", for: "2s" }],
    ],
    [{ within: "2s" }, null],
    [{ targets: ["b1", "leader(orders-0)"] }, null],
    [{ targets: ["leader(orders-1)"] }, [early, late, kill]],
  ])("keeps to the options %o", (options, expected) => {
    expect(withStrike([early, late], options, STRIKE, 2_000_000)).toEqual(expected);
  });

  test("ends no process in a plan that destroys data", () => {
    const wipe = withOrigin({ "wipe-disk": "b1", at: "1s" }, { options: [], loss: "eligible" });
    expect(withStrike([wipe], { mixed: true }, STRIKE, 2_000_000)[1]).toHaveProperty("partition");
  });
});
