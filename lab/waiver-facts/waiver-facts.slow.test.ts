import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { findScenario, parseSource } from "../../src/campaign/library.ts";
import { WAIVERS } from "../../src/checks/waivers/table.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { Trial } from "../../src/trial/trial.ts";
import { seeds } from "../../src/util/testing/samples.ts";
import { claimSource } from "../../src/validate/claims/exhibit.ts";
import { readMeasured } from "../../src/validate/claims/measured.ts";
import { resolved, SCENARIOS } from "../recount/scenarios.ts";
import { SITUATIONS } from "../regressions/situations.ts";
import { watchWaiverFacts } from "./index.ts";
import { DISK_FAILURES } from "./testing/disk-failures.ts";

function watched(scenario, seed) {
  const trial = new Trial({ scenario, seed });
  const falseIn = watchWaiverFacts(trial);
  return { result: trial.run(), falseIn };
}

/** Runs three records through three replicas. */
function small(fields) {
  const text = `name: case
description: A case.
kafka: 4.4
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ sends: [{ at: 1s, to: orders-0 }, { at: 2s, to: orders-0 }, { at: 3s, to: orders-0 }] }]
${fields}`;
  return watched(resolved({ text, seed: "1" }), "1");
}

const LEADER_LOSES_POWER = "faults: [{ power-off: b1, at: 5s, for: 1s, unsynced: lost }]";

function falseInSamples(scenarios, sampleSeeds) {
  return sampleSeeds.flatMap((seed) => {
    const [generated] = fc.sample(scenarios, { seed, numRuns: 1 });
    const { result, falseIn } = watched(resolved(generated), generated.seed);
    expect(result.violations).toEqual([]);
    return falseIn(result).map((statement) => `sample ${seed}: ${statement}`);
  });
}

describe("every printed waiver is true", () => {
  test("in generated workloads", () => {
    expect(falseInSamples(SCENARIOS, seeds([1, 10, 43, 90], 30))).toEqual([]);
  });

  test("under generated disk failures", () => {
    expect(falseInSamples(DISK_FAILURES, seeds([...Array(15).keys(), 403, 720, 734], 200))).toEqual(
      [],
    );
  });

  test.each([
    [
      "retention has removed committed acks=1 records from the next leader",
      "retention-passes-acks-1",
      "58",
    ],
    ["a record is acknowledged with the offset of a failed one", "offset-of-failed-record", "30"],
  ])("if %s", (_, name, seed) => {
    const file = parseSource(findScenario(`./testing/${name}.yaml`, import.meta.dirname));
    const { result, falseIn } = watched(resolveScenario(file, seed), seed);
    expect(result.violations).toEqual([]);
    expect(falseIn(result)).toEqual([]);
  });

  test.each([
    ["a partition has too few replicas for a marker", "marker-needs-more-replicas"],
    ["a consumer reads from a corrupt follower", "rot-on-read-replica", "corrupt-read-replica"],
    ["a leader holds each fetch of a follower", "fetch-below-min-bytes"],
    ["a log starts inside a batch", "log-start-inside-batch", "divergence-below-log-start"],
    ["a leader has kept divergent records", "kept-records-read", "divergence-below-log-start"],
    ["a delayed EndTxn precedes a send", "late-end-before-send", "late-end-of-transaction"],
    ["an offset commit hangs", "probe-ends-hanging-commit", "hanging-transaction"],
    ["a fetch reaches the wrong broker", "fetch-misrouted-to-follower", "misrouted-fetch"],
    [
      "a deleted topic's throttle applies",
      "throttle-of-deleted-topic",
      "settings-of-deleted-topic",
    ],
    [
      "a broker forgets the epochs of deleted records",
      "epochs-forgotten-below-log-start",
      "stale-leadership",
    ],
    [
      "a broker reads a deleted topic's settings",
      "settings-read-before-deletion",
      "topic-config-unseen",
    ],
    ["a follower fetches in an epoch that has ended", "fetch-of-missed-epoch", "unfenced-fetch"],
    [
      "a partition stays new to its controller",
      "offsets-topic-leaderless",
      "first-state-unanswered",
    ],
    ["a controller resigns during a rollback", "reassignment-never-ends", "endless-rollback"],
    ["a leader obeys another's StopReplica", "misrouted-stop-replica", "misrouted-stop"],
    ["a removed replica joins the ISR", "added-after-completion", "nobody-left-to-elect"],
    ["a removed replica stays in the ISR", "cancellation-cut-short", "nobody-left-to-elect"],
    ["a member misses its restored partition", "assignment-of-other-history", "members-forgotten"],
  ])("if %s", (_, name, expected = "misconfigured") => {
    const path = `../regressions/trials/${name}.yaml`;
    const { seed } = SITUATIONS[name];
    const file = parseSource(findScenario(path, import.meta.dirname));
    const { result, falseIn } = watched(resolveScenario(file, seed), seed);
    expect(result.outside.map(({ waiver }) => waiver)).toContain(expected);
    expect(falseIn(result)).toEqual([]);
  });

  test.each([
    "transfers: { count: 1, config: { buffer.memory: 10000 } }",
    "cluster: { config: { message.max.bytes: 300 } }\nconsumers: [{ group: g, count: 3 }]",
  ])("if a size limit blocks %j", (fields) => {
    const { result, falseIn } = small(`duration: 4s\nconverge: 15s\n${fields}`);
    expect([result.status, falseIn(result)]).toEqual(["expected", []]);
  });

  test("if the leader alone loses power shortly before the end", () => {
    const { result, falseIn } = small(`duration: 10s\n${LEADER_LOSES_POWER}`);
    expect(falseIn(result)).toEqual([]);
  });
});

describe("the oracle rejects", () => {
  test.each(["C-1-gap", "C-1a", "C-1h", "C-4", "C-8", "C-9", "C-16", "C-24", "C-37", "K-31"])(
    "a change to any number in a true sentence of exhibit %s",
    (name) => {
      const { seed } = readMeasured().exhibits[name];
      const { result, falseIn } = watched(
        resolveScenario(parseSource(claimSource(name)), seed),
        seed,
      );
      expect(falseIn(result)).toEqual([]);
      const [finding] = result.outside;
      const changed = [...finding.because.matchAll(/\d+/g)].map(
        ({ index }) => `${finding.because.slice(0, index)}9${finding.because.slice(index)}`,
      );
      expect(changed.length).toBeGreaterThan(1);
      expect(
        changed.filter((because) => falseIn({ outside: [{ ...finding, because }] }).length === 0),
      ).toEqual([]);
    },
  );

  test("the last in-sync replica as the cause if the leader had two in-sync followers", () => {
    const { falseIn } = small(`duration: 30s\n${LEADER_LOSES_POWER}`);
    const cause = "last-replica-lost-records";
    const harmedRecords = [
      {
        figure: "lost",
        cause: { name: cause, reason: WAIVERS[cause].reason },
        partition: "orders-0",
      },
    ];
    expect(falseIn({ outside: [], harmedRecords })).toEqual([
      `${cause} in orders-0: "the last in-sync replica lost records" is false`,
    ]);
  });

  test("a sentence that it has no rule for", () => {
    const { falseIn } = small("duration: 4s");
    const outside = [{ waiver: "acks-1", reason: "", because: "it rained" }];
    expect(falseIn({ outside })).toContain('acks-1: no rule tests "it rained"');
  });
});
