import fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { findScenario } from "../../src/campaign/library.ts";
import { Disk, SECOND } from "../../src/sim/index.ts";
import { missedInputs } from "../../src/trial/judge/warnings.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import { runTrial, Trial } from "../../src/trial/trial.ts";
import { sized } from "../../src/util/testing/samples.ts";
import { sampleCases } from "../causes/cases.ts";
import { gradeCauses } from "../causes/oracle.ts";
import { resolved } from "../recount/scenarios.ts";
import { BROKER_FAULT_TRIALS } from "./broker-faults.ts";

function run(text: string) {
  const trial = new Trial({ scenario: resolved({ text, seed: "1" }), seed: "1" });
  const recoveries = [];
  for (const kind of ["NodeRecovering", "NodeRecovered"])
    trial.world.observers.on(kind, () => recoveries.push(kind));
  const { verdict, outcome } = trial.run();
  const reasons = outcome.outages.flatMap((outage) => causesOf(outage).map(({ reason }) => reason));
  const noWrites = (outcome.downtime?.writes ?? 0) / SECOND;
  return { verdict, reasons, noWrites, recoveries, missed: missedInputs(trial) };
}

test("overlapping faults lose nothing, write nothing to a hung disk, and replay", () => {
  const { checkWritable } = Disk.prototype;
  const written = [];
  Disk.prototype.checkWritable = function (path, bytes) {
    if (this.hang !== null) written.push(path);
    checkWritable.call(this, path, bytes);
  };
  onTestFinished(() => {
    Disk.prototype.checkWritable = checkWritable;
  });
  for (const [i, trial] of fc.sample(BROKER_FAULT_TRIALS, sized(3, 60)).entries()) {
    const options = { scenario: resolved(trial), seed: trial.seed };
    const { verdict, outcome, plan, fingerprint } = runTrial(options);
    expect([verdict, outcome.lost, written], trial.text).toEqual(["held", 0, []]);
    if (i < sized(1, 10))
      expect(runTrial({ ...options, plan }).fingerprint, trial.text).toBe(fingerprint);
  }
});

test.each([
  ["disk-hang", "b1, for: 5s"],
  ["slow-recovery", "b1, by: 5s"],
  ["new-address", "b1, for: 5s"],
])("an outage names %s, and not the harmless faults beside it", (kind, rest) => {
  const grades = sampleCases("model", 40, 1)
    .filter(({ base }, i) => i < 1 || base.includes("[[1]]"))
    .slice(0, 2)
    .flatMap((one) => {
      const suspect = { ...one.suspect, kind, rest };
      const faults = one.faults.map((fault) => (fault.at === suspect.at ? suspect : fault));
      return gradeCauses({ ...one, suspect, faults });
    });
  expect(grades.filter(({ grade }) => grade !== "named")).toEqual([]);
  expect(grades.length).toBeGreaterThan(0);
});

describe.each(["3.9", "4.4"])("on Kafka %s", (kafka) => {
  const withFaults = (faults: string) =>
    run(`name: test\ndescription: A test.\nkafka: ${kafka}\ntimeouts: fast\nduration: 12s
topics: [{ name: orders, replicas: [[1]] }]\nproducers: [{ rate: 5 }]\nfaults: [${faults}]`);

  test.each([
    ["hung-volume", 8, "the disk was hung at b1"],
    ["recovery-restart-loop", 10, "b1 was down to recover its logs"],
    ["stale-address", 6, "p1 still used the old address of b1"],
  ])("%s stops writes until the repair", (name, seconds, cause) => {
    const result = run(`${findScenario(name, process.cwd()).text}kafka: ${kafka}`);
    expect([result.verdict, result.missed]).toEqual(["held", []]);
    expect(result.reasons.join()).toContain(cause);
    expect(result.noWrites).toBeGreaterThan(seconds);
    expect(result.noWrites).toBeLessThan(seconds + 5);
  });

  test("SIGTERM makes a recovery start over, but a clean shutdown needs none", () => {
    const { recoveries } = withFaults(`{ slow-recovery: b1, at: 1s, by: 2s },
      { stop: b1, at: 2s, for: 1s }, { stop: b1, at: 8s, for: 3s }`);
    expect(recoveries).toEqual(["NodeRecovering", "NodeRecovering", "NodeRecovered"]);
  });

  test("a node that is no broker is left alone, with a warning", () => {
    const { missed, noWrites } = withFaults("{ new-address: p1, at: 1s, down: 5s }");
    expect(JSON.stringify(missed)).toContain("p1 is not a broker");
    expect(noWrites).toBe(0);
  });
});
