/** The expected times follow from `metadata.max.age.ms`, as they do with Java's clients. */
import { describe, expect, test } from "vitest";
import { partitionForKey } from "../../model/clients/producer/partitioners.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { SECOND } from "../../sim/index.ts";
import { untestedConditions } from "../gate/conditions.ts";
import { decideTrial } from "../gate/question.ts";
import { Trial } from "../trial.ts";

const AGE = "metadata.max.age.ms";
const producer = (age, more) => ({ rate: 4, keys: 30, config: { [AGE]: age }, ...more });
const group = (age, reset = "earliest") => ({
  group: "g",
  config: { "auto.offset.reset": reset, [AGE]: age },
});

/** `firstUse` is when the first record went to a partition other than orders-0, in seconds of the load. */
function run(fields) {
  const text = JSON.stringify({
    kafka: "4.4",
    cluster: { brokers: 1, controllers: 1, config: { "offsets.topic.replication.factor": 1 } },
    topics: [{ name: "orders", partitions: 1, replicationFactor: 1 }],
    consumers: [],
    admin: [{ at: "8500ms", "add-partitions": "orders", count: 3 }],
    ...fields,
  });
  const scenario = resolveScenario(parseScenarioFile(text, "s.yaml"), "1");
  const trial = new Trial({ scenario, seed: "1" });
  const result = trial.run();
  const { partition, dueAt } = trial.recorder.load;
  const { from, to } = result.phases[1];
  const firstUse = (dueAt[partition.findIndex((name) => name !== "orders-0")] - from) / SECOND;
  return { result, firstUse, load: (to - from) / SECOND };
}

const exitCode = ({ result }, ...failOn) => decideTrial({ failOn }, result).exitCode;
const lack = ({ result }, condition) => untestedConditions([condition], result)[0];

describe("a producer", () => {
  test.each([
    [12_000, {}, 12],
    [7_000, { keys: 0 }, 14],
    [12_000, { keys: 0, partitioner: "round-robin" }, 12],
    [300_000, { start: "11s" }, 11],
  ])("with an age of %i ms and %j uses added partitions after %i s", (age, more, seconds) => {
    const { firstUse } = run({ duration: "18s", producers: [producer(age, more)] });
    expect(firstUse).toBeGreaterThan(seconds);
    expect(firstUse).toBeLessThan(seconds + 2);
  });

  test("follows a topic that a client has recreated with fewer partitions", () => {
    const { result } = run({
      duration: "5s",
      topics: [{ name: "orders", partitions: 3, replicationFactor: 1 }],
      producers: [producer(300_000, { rate: 100 })],
      admin: [{ at: "2s", "delete-topic": "orders" }],
    });
    expect(result.outcome.load.acknowledged).toBeGreaterThan(480);
  });
});

test.each([
  [15_000, 2_000, false],
  [2_000, 15_000, true],
])("with ages of %i ms for the producer and %i for the group, skipping is %s", (p, c, skips) => {
  const trial = run({
    duration: "25s",
    producers: [producer(p, { start: "5s" })],
    consumers: [group(c, "latest")],
  });
  expect(exitCode(trial, "skip")).toBe(skips ? 1 : 0);
});

describe("without a duration, the load", () => {
  test("lasts for a minute after the producers have noticed the partitions", () => {
    const trial = run({ producers: [producer(2_000), producer(80_000)] });
    expect(Math.round(trial.load / 10)).toBe(14);
    expect(exitCode(trial, "loss")).toBe(0);
  });

  test("lasts until a group has noticed them", () => {
    const trial = run({ producers: [producer(2_000)], consumers: [group(90_000)] });
    expect(Math.round(trial.load / 10)).toBe(9);
    expect(exitCode(trial, "lag>120")).toBe(1);
  });
});

describe("a condition is untested", () => {
  const consumers = [group(2_000)];

  test("if the duration ends before a producer has noticed the partitions", () => {
    const trial = run({ duration: "12s", producers: [producer(300_000)], consumers });
    expect(["skip", "reorder", "loss"].map((one) => exitCode(trial, one))).toEqual([2, 2, 2]);
    expect(lack(trial, "skip").reason).toContain("before p1 had noticed the new partitions");
    expect(lack(trial, "skip").remedy).toMatch(/^Remove duration/);
  });

  test("if no key belongs to them", () => {
    const key = [..."abcdefgh"].find((letter) => partitionForKey(letter, 3) === 0);
    const trial = run({ producers: [producer(2_000, { key, keys: undefined })], consumers });
    expect(trial.firstUse).toBeNaN();
    expect([exitCode(trial, "skip"), exitCode(trial, "loss")]).toEqual([2, 0]);
    expect(lack(trial, "skip").remedy).toContain("more keys");
  });

  test("if a generated action has added them, for which the load does not wait", () => {
    const maintenance = { kinds: ["grow"], operations: [1, 1] };
    const trial = run({ admin: [], maintenance, producers: [producer(300_000)], consumers });
    expect([trial.load, exitCode(trial, "skip"), exitCode(trial, "loss")]).toEqual([60, 2, 0]);
    expect(lack(trial, "skip").remedy).toContain(`Lower ${AGE}`);
  });
});
