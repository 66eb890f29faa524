import { expect, it } from "vitest";
import { STATUSES } from "../../scenario/expected-status.ts";
import { failed, met, untested } from "../../scenario/requirement.ts";
import { UntestedAcrossTrials } from "./across-trials.ts";
import { decide, NO_LOSS_TO_BUGS } from "./decide.ts";

const FAULT = { kind: "fault", name: "faults[0]" };
const missed = (more) => untested(FAULT, { reason: "it never fired", remedy: "Move it", ...more });
const LOSS = failed({ kind: "condition", name: "--fail-on loss" }, "1 record was lost");
const BUG = failed({ kind: "check", name: NO_LOSS_TO_BUGS }, "1 record was lost");

it.each([
  ["passed", [met(FAULT)], "passed", 0],
  ["expected", [], "expected", 0],
  ["known-bug", [], "known-bug", 0],
  ["known-bug", [BUG, missed()], "known-bug", 1],
  ["known-bug", [BUG, LOSS], "failed", 1],
  ["inconclusive", [LOSS], "failed", 1],
  ["inconclusive", [], "inconclusive", 2],
  ["violated", [LOSS, missed()], "violated", 1],
  ["expected", [missed()], "inconclusive", 2],
])("decides on a trial that is %s, with %j", (status, requirements, decided, exitCode) => {
  expect(decide({ status, requirements })).toMatchObject({ status: decided, exitCode });
});

it.each(STATUSES)("never passes a trial that is %s with an open requirement", (status) => {
  for (const isExpected of [true, false]) {
    expect(decide({ status, isExpected, requirements: [missed()] }).exitCode).not.toBe(0);
    expect(decide({ status, isExpected, requirements: [LOSS] }).exitCode).toBe(1);
  }
});

it("needs a requirement in every trial, unless once is enough", () => {
  const across = (...trials) => {
    const sum = new UntestedAcrossTrials();
    for (const requirements of trials) sum.add(requirements);
    return sum.list();
  };
  const once = missed({ isOnceEnough: true });
  expect(across([once], [met(FAULT)])).toEqual([]);
  expect(across([once], [once])).toEqual([once]);
  expect(across([once], [], [missed()])).toEqual([missed()]);
});
