/** Generated trials with `for: ever`, whose lost and unreadable records are recounted from the disks. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { accountIn } from "../../src/trial/judge/judge.ts";
import { Trial } from "../../src/trial/trial.ts";
import { seeds } from "../../src/util/testing/samples.ts";
import { watchWaiverFacts } from "../waiver-facts/index.ts";
import { readSurvivingDisks } from "./surviving-disks.ts";

const pick = fc.constantFrom;
const seconds = (min, max) =>
  fc.integer({ min: min * 10, max: max * 10 }).map((n) => `${n * 100}ms`);
const kind = pick("kill", "stop", "power-off");
const fault = (kinds, targets, at, lasting) =>
  fc
    .tuple(kinds, targets, at, lasting)
    .map(([kind, target, at, length]) => ({ [kind]: target, at, for: length }));

const SCENARIOS = fc
  .record({
    plane: pick({ mode: "zookeeper" }, { mode: "kraft" }, { kafka: "4.4" }),
    brokers: pick(3, 3, 4),
    replicationFactor: pick(1, 2, 3, 3),
    minIsr: pick(1, 2),
    isUnclean: pick(false, false, false, true),
    acks: pick("all", "all", 1, 0),
    data: pick({}, {}, { size: "1MB" }),
    hasTransfers: pick(false, false, true),
    group: pick({}, { group: "billing" }),
    checkRecovery: fc.boolean(),
    // These leave the followers behind, so that the lost broker has records of its own.
    before: fc.array(
      fault(
        pick("kill", "pause", "partition", "power-off"),
        pick("followers(orders-0)", "b1", "b2", "b3"),
        seconds(0, 2),
        seconds(1, 9),
      ),
      { maxLength: 2 },
    ),
    first: fault(
      kind,
      pick("leader(orders-0)", "leader(orders-0)", "b1", "rack(a)"),
      seconds(0, 7),
      pick("ever"),
    ),
    others: fc.array(
      fault(
        kind,
        pick("b2", "b3", "p1", "c1", "clients", "any(quorum)", "majority(quorum)"),
        seconds(0, 7),
        pick("ever"),
      ),
      { maxLength: 2 },
    ),
  })
  .map(({ plane, brokers, replicationFactor, minIsr, isUnclean, acks, hasTransfers, ...rest }) =>
    JSON.stringify({
      ...plane,
      timeouts: "fast",
      duration: "8s",
      converge: "60s",
      checkRecovery: rest.checkRecovery,
      cluster: {
        brokers,
        racks: ["a", "b", "c"],
        config: { "unclean.leader.election.enable": isUnclean },
      },
      topics: ["orders", ...(hasTransfers ? ["accounts"] : [])].map((name) => ({
        name,
        partitions: 2,
        replicationFactor,
        ...(name === "orders" && rest.data),
        config: { "min.insync.replicas": Math.min(minIsr, replicationFactor) },
      })),
      producers: [
        { topics: ["orders"], rate: 8, config: { acks, "enable.idempotence": acks === "all" } },
      ],
      consumers: [{ count: 2, topics: ["orders"], ...rest.group }],
      ...(hasTransfers && { transfers: { topic: "accounts", rate: 2 } }),
      faults: [...rest.before, rest.first, ...rest.others],
    }).replaceAll("(quorum)", plane.mode === "zookeeper" ? "(zookeeper)" : "(controllers)"),
  );

function run(sample) {
  const [text] = fc.sample(SCENARIOS, { seed: sample, numRuns: 1, unbiased: true });
  const seed = `${sample}`;
  const trial = new Trial({
    scenario: resolveScenario(parseScenarioFile(text, "lost.yaml"), seed),
    seed,
  });
  const falseIn = watchWaiverFacts(trial);
  const result = trial.run();
  return { text, trial, result, falseIn, disks: readSurvivingDisks(trial, result) };
}

test.each(seeds([1005, 1043, 1059], 100))(
  "the surviving disks give the same records in sample %i",
  (sample) => {
    const { text, trial, result, falseIn, disks } = run(sample);
    const counted = (harm) =>
      accountIn(trial.world)
        .rows(harm)
        .map(({ key, place }) => `${key} ${place.record}`);
    expect(
      result.violations.map(({ check, observed }) => `${check}: ${observed}`),
      text,
    ).toEqual([]);
    if (!trial.isIdle) expect(result.why, text).toBeNull();
    expect(counted("lost").sort(), text).toEqual(disks.lost.sort());
    expect(counted("unreadable").sort(), text).toEqual(disks.unreadable.sort());
    const { lost, unreadable, volumes, existing, uncleanElections = [] } = result.outcome;
    const existingIn = (volume) => volume?.existing?.records ?? 0;
    const parts = ["orders-0", "orders-1"].map(disks.existingOf);
    const lostExisting = parts.reduce((sum, part) => sum + part.lost, 0);
    expect(lost, text).toBe(disks.lost.length + lostExisting);
    expect(unreadable - existingIn(volumes?.unreadable), text).toBe(disks.unreadable.length);
    for (const { partition, offsets } of existing?.losses.filter(
      ({ figure }) => figure === "unreadable",
    ) ?? [])
      expect(offsets[1] - offsets[0] + 1, text).toBe(parts[partition].kept);
    for (const { partition, leader, records, volume } of uncleanElections) {
      const kept = [...disks.valuesOn(leader, partition)].map((value) => `${partition} ${value}`);
      const found = disks.unreadable.filter((name) => kept.includes(name));
      expect(found, text).toHaveLength(records - existingIn(volume));
    }
    expect(falseIn(result), text).toEqual([]);
  },
);
