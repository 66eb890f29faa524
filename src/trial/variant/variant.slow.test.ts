import { describe, expect, it } from "vitest";
import { DECISION_NAMES } from "../../model/variants/custom/adapters.ts";
import { lossesOf } from "../judge/losses.ts";
import { runTrial } from "../trial.ts";
import { LAGGING_SUCCESSOR, shortTrial } from "./testing/trials.ts";
import { defineVariant } from "./variant.ts";

const KRAFT = { kafka: "4.4", cluster: { brokers: 3, controllers: 3 } };
const LOSS = "NoAcknowledgedWriteLost";
const run = (decisions, trial = shortTrial()) =>
  runTrial({ ...trial, variant: defineVariant({ name: "mine", ...decisions }) });
const highWatermark = ({ replicas }) =>
  replicas.map((replica) => replica.logEndOffset).sort((a, b) => a - b)[1];
const acknowledge = (input) =>
  highWatermark(input) >= input.requiredOffset ? "acknowledge" : "wait";

describe("the decisions", () => {
  it("are all called, and keep the fingerprint if they only call Kafka's rules, which is no pass", () => {
    const rules = Object.fromEntries(DECISION_NAMES.map((name) => [name, (_, kafka) => kafka()]));
    const called = new Set();
    for (const trial of [
      shortTrial(),
      shortTrial(KRAFT),
      shortTrial({}, { "min.insync.replicas": 3 }),
    ]) {
      const result = run(rules, trial);
      expect(result.fingerprint).toBe(runTrial(trial).fingerprint);
      expect([result.status, result.why]).toEqual([
        "inconclusive",
        expect.stringMatching(/never decided/),
      ]);
      for (const { decision, calls } of result.variantReport.decisions)
        if (calls > 0) called.add(decision);
    }
    expect(DECISION_NAMES.filter((name) => !called.has(name))).toEqual([]);
  });

  it.each([
    { flush: (input, kafka) => kafka({ ...input, isLeader: true }) },
    { highWatermark: ({ replicas }, kafka) => kafka(replicas) },
  ])("may not pass another input to Kafka's rule: %o", (rules) => {
    expect(() => run(rules)).toThrow(/passes another input to kafka\(\)/);
  });

  it("may pass the actual input to Kafka's rule", () => {
    expect(() => run({ flush: (input, kafka) => kafka(input) })).not.toThrow();
  });

  it.each([
    ["followerHighWatermark", () => 0, {}],
    ["acceptWrite", ({ isr }) => isr.length === 3, {}],
    ["flush", () => true, {}],
    ["truncateDiverged", () => 0, {}],
    ["kraftCommit", ({ voterEndOffsets }, kafka) => Math.min(kafka(), ...voterEndOffsets), KRAFT],
    ["zabCommit", ({ acks, ensembleSize }) => acks === ensembleSize, {}],
    ["zabVote", ({ offered, current }) => offered.server < current.server, {}],
  ])("a harmless %s changes the trial, and passes", (name, rule, fields) => {
    const result = run({ [name]: rule }, shortTrial(fields));
    expect([result.status, result.why]).toEqual(["passed", null]);
    expect(result.fingerprint).not.toBe(runTrial(shortTrial(fields)).fingerprint);
  });

  it.each([{}, KRAFT])(
    "electing the longest log saves a majority's records, under an assumption",
    (fields) => {
      const electLeader = ({ candidates, logEndOf }) =>
        candidates.toSorted((a, b) => logEndOf(b).endOffset - logEndOf(a).endOffset)[0] ?? null;
      const { status, variantReport } = run({ highWatermark, electLeader }, shortTrial(fields));
      expect(status).toBe("passed");
      expect(variantReport.assumptions).toEqual([expect.stringMatching(/log end/)]);
    },
  );
});

describe("the verdict", () => {
  it.each([{ highWatermark }, { acknowledge }])(
    "needs real harm, and marks the decision",
    (decisions) => {
      const lucky = run(decisions, shortTrial({ faults: LAGGING_SUCCESSOR.slice(0, 1) }));
      expect(lucky.status).toBe("passed");
      expect(lucky.variantReport.brokenRules).not.toEqual([]);
      const { violations, outcome, story, variantReport } = run(decisions);
      expect(violations[0].check).toBe(LOSS);
      expect(outcome.lost).toBeGreaterThan(0);
      expect(story.flatMap(({ decision }) => decision ?? [])).toEqual(Object.keys(decisions));
      expect(variantReport.attributions).toMatchObject([{ check: LOSS, cause: "variant" }]);
    },
  );

  it.each([
    ["OffsetImmutability", { readLimit: ({ logEndOffset }) => logEndOffset }],
    ["Convergence", { joinIsr: () => false }],
  ])("includes %s, even with acks=1", (check, decisions) => {
    const faults = [{ ...LAGGING_SUCCESSOR[0], at: "600ms" }, LAGGING_SUCCESSOR[1]];
    const trial = shortTrial({
      faults,
      converge: "20s",
      producers: [{ rate: 10, config: { acks: 1 } }],
    });
    expect(run(decisions, trial).violations[0]?.check).toBe(check);
  });

  it("elects a follower that stays diverged, so that clients see it", () => {
    const faults = [
      { partition: "b1", peers: "brokers", at: "1s", for: "3s" },
      { kill: "b1", at: "1500ms", for: "5s" },
    ];
    const producers = [{ rate: 10, maxOpen: 1, config: { acks: 1 } }];
    const result = run(
      { detectDivergence: () => false },
      shortTrial({ ...KRAFT, duration: "7s", faults, producers }),
    );
    expect(result.violations[0]?.check).toBe("OffsetImmutability");
  });

  const unclean = { "unclean.leader.election.enable": true };
  const b3Behind = { partition: "b3", peers: "b1", at: "200ms", for: "6s" };

  it("overrules a waiver whose premise is the variant's work, also in a replay", () => {
    const trial = shortTrial(
      { ...KRAFT, duration: "9s", faults: [b3Behind, { kill: "b1", at: "5s", for: "4s" }] },
      unclean,
    );
    const decisions = { electLeader: ({ candidates }) => candidates.at(-1) ?? null };
    const result = run(decisions, trial);
    expect(result.violations[0].check).toBe(LOSS);
    expect(lossesOf(result).map(({ status }) => status)).toEqual(["violated"]);
    expect(result.variantReport.attributions[0].evidence).toMatch(
      /unclean-election does not excuse/,
    );
    expect(run(decisions, { ...trial, plan: result.plan }).variantReport).toEqual(
      result.variantReport,
    );
  });

  it("keeps a waiver for a loss that Kafka has too", () => {
    const kills = ["b1", "b2"].map((kill) => ({ kill, at: "5s", for: "4s" }));
    const result = run(
      { flush: () => true },
      shortTrial({ ...KRAFT, duration: "9s", faults: [b3Behind, ...kills] }, unclean),
    );
    expect(result.status).toBe("expected");
    expect(result.variantReport.attributions[0]).toMatchObject({ check: LOSS, cause: "kafka" });
  });

  it("does not blame the variant for a violation that Kafka has too", () => {
    const attach = (observers, fail) => observers.on("LogTruncated", () => fail("truncated"));
    const result = run(
      { flush: () => true },
      { ...shortTrial(), own: { checks: [{ name: "Mine", attach }] } },
    );
    expect(result.variantReport.attributions).toMatchObject([{ check: "Mine", cause: "kafka" }]);
  });
});

describe("a mistake", () => {
  let calls = 0;
  it.each([
    [{ highWaterMark: () => 0 }, /highWaterMark: no such decision.*"highWatermark"/],
    [{}, /replaces no decision/],
    [{ flush: true }, /flush: expected a function/],
    [{ name: "no-truncation", flush: () => true }, /already has this name/],
    [
      { flush: () => {} },
      /variant mine: flush: returned undefined, but must return one of true, false/,
    ],
    [{ flush: async () => true }, /returned a promise/],
    [
      { highWatermark: ({ logEndOffset }) => logEndOffset + 1 },
      /returned 1, but must return an offset/,
    ],
    [{ electLeader: () => 1 }, /returned 1, but must return one of 2, 3, null/],
    [{ highWatermark: ({ isr }) => isr.pop() }, /variant mine: highWatermark: threw TypeError/],
    [{ flush: () => Math.random() < 0.5 }, /flush: is not deterministic/],
    [{ flush: () => calls++ < 20 }, /flush: is not deterministic/],
  ])("is named: %o", (decisions, message) => {
    expect(() => run(decisions)).toThrow(message);
  });
});
