import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { runTrial } from "../../../entries/trials.ts";
import { attemptInput } from "../../../src/analysis/shrink/attempt.ts";
import { scenarioText } from "../../../src/analysis/shrink/regression.ts";
import { toPublic } from "../../../src/checks/finding.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { ofCheck } from "../../../src/trial/failure/findings.ts";
import { watchCircumstances } from "./circumstances.ts";
import { claimOf } from "./claim.ts";
import { matchOf } from "./match.ts";
import { makePortable } from "./portable.ts";

const resolved = (text) => resolveScenario(parseScenarioFile(text, "test.yaml"), "1");

describe("rewriting a failure", () => {
  it("names the leader by its role, and the rewritten file still fails", () => {
    const scenario = resolved(`
name: lost
description: The leader acknowledges alone and never returns in time.
timeouts: fast
duration: 6s
topics: [{ name: orders, replicas: [[2, 1, 3]] }]
producers: [{ rate: 5, config: { acks: 1 } }]
faults:
  - { partition: b2, peers: brokers, at: 1s, for: 4s }
  - { kill: b2, at: 2s, for: 3s }
`);
    const { check, clause } = runTrial({ scenario, seed: "1" }).outside.find(
      ({ waiver }) => waiver === "acks-1",
    );
    const options = {
      target: { check, clause },
      variant: null,
      maxEvents: 1e6,
      lastPhase: "final reads",
    };
    let circumstances = new Map();
    const { outcome } = attemptInput({ scenario, seed: "1", plan: null }, options, (trial) => {
      circumstances = watchCircumstances(trial, ["orders-0"]);
    });
    const { literal, rewritten, seeds } = makePortable(outcome, circumstances, options, true);
    expect(literal.scenario.faults.map(({ target }) => target)).toEqual(["b2", "b2"]);
    expect(rewritten.scenario.faults[0].target).toBe("leader(orders-0)");
    expect(seeds.rewritten).toBeGreaterThanOrEqual(seeds.literal);
    const again = runTrial({ scenario: resolved(scenarioText(rewritten.scenario)), seed: "1" });
    expect(again.outside.map(({ waiver }) => waiver)).toContain("acks-1");
  });
});

describe("comparing a failure with real Kafka's", () => {
  const violation = toPublic({ check: "A", detail: "missing", observed: "b1 lacks offset 3" });
  const waived = { ...violation, waiver: "w", bug: { name: "b" } };
  const held = {
    violations: [],
    outside: [],
    verdict: "held",
    why: null,
    coverage: { skipped: [] },
  };
  const match = (wanted, real, claim = claimOf(ofCheck(wanted), {})) =>
    matchOf(claim, wanted, { ...held, ...real });
  const kindOf = (wanted, real, claim) => match(wanted, real, claim).kind;

  it("confirms a failed check whatever its cause, and says whether that is the same", () => {
    const alike = toPublic({ check: "A", detail: "missing", observed: "two records are gone" });
    const replaced = toPublic({ ...violation, detail: "replaced" });
    for (const [wanted, real, hasSameCause] of [
      [violation, { violations: [alike] }, true],
      [violation, { violations: [replaced] }, false],
      [waived, { outside: [waived] }, true],
      [waived, { outside: [{ ...waived, bug: { name: "c" } }] }, false],
    ])
      expect(match(wanted, real)).toMatchObject({ kind: "confirmed", hasSameCause });
    expect(kindOf(violation, { outside: [waived] })).toBe("other-cause");
    expect(kindOf(waived, { outside: [{ ...waived, check: "B" }] })).toBe("same-cause");
  });

  const predicate = ({ outcome }) => outcome.duplicated < 3;
  const property = { message: "The predicate returned false." };
  it.each([
    [{ kind: "condition", check: "--fail-on loss", condition: "loss" }, {}, { lost: 1 }, {}],
    [{ kind: "harm", harm: "duplicate" }, { property }, { duplicated: 1 }, { lost: 1 }],
    [
      { kind: "predicate" },
      { property, code: { predicate } },
      { duplicated: 3 },
      { duplicated: 2 },
    ],
  ])("tests the user's own claim of %j", (main, source, failing, passing) => {
    const claim = claimOf(main, source);
    const outcome = (counts) => ({
      acknowledged: 9,
      lost: 0,
      unreadable: 0,
      duplicated: 0,
      ...counts,
    });
    expect(match(waived, { outcome: outcome(failing) }, claim)).toMatchObject({
      kind: "confirmed",
      hasSameCause: false,
    });
    expect(kindOf(waived, { outcome: outcome(passing) }, claim)).toBe("not-reproduced");
    expect(kindOf(waived, { outcome: outcome(passing), outside: [waived] }, claim)).toBe(
      "same-cause",
    );
  });

  it("does not say that a check held unless it was evaluated", () => {
    expect(kindOf(violation, {})).toBe("not-reproduced");
    expect(kindOf(violation, { verdict: "unknown" })).toBe("inconclusive");
    expect(kindOf(violation, { coverage: { skipped: [{ check: "A", reason: "r" }] } })).toBe(
      "inconclusive",
    );
  });
});

it("a stale checkpoint of the log start offset gets the blame for its loss", () => {
  const text = readFileSync("docs/finds/stale-log-start-checkpoint.yaml", "utf8");
  const { status, outside } = runTrial({ scenario: resolved(text), seed: "1" });
  const loss = outside.find(({ check }) => check === "NoAcknowledgedWriteLost");
  expect([status, loss.bug?.name]).toEqual(["known-bug", "stale-log-start-checkpoint"]);
});
