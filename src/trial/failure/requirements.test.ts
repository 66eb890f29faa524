import { expect, test } from "vitest";
import { waiversOf } from "../../checks/waivers/table.ts";
import { fakeOutcome } from "../outcome/testing/fake-outcome.ts";
import type { OutsideFinding } from "../result.ts";
import { brokenBy, parseFailOn } from "./conditions.ts";
import { unmetDemands } from "./requirements.ts";

const FINE = fakeOutcome({ available: { writes: 1, reads: null } });
const LAG = { records: 1001, partition: "orders-0", client: "billing", at: 9e6 };

test.each([
  ["loss", { lost: 53 }, "53 of 100 acknowledged records were lost"],
  ["loss", { unreadable: 1 }, "1 record unreadable at the end"],
  ["duplicate", { duplicated: 2 }, "2 records duplicated"],
  ["reorder", { outOfOrder: 2 }, "2 records out of order"],
  ["skip", { skipped: 1 }, "1 record skipped by a consumer"],
  ["unavailable", { longestOutage: 2e6 }, "clients could not write or read for up to 2.0s"],
  ["unavailable>30s", { longestOutage: 31e6 }, "clients could not write or read for up to 31.0s"],
  ["unavailable>30s", { longestOutage: 30e6 }, null],
  ["outage>30s", { longestOutage: 30e6 }, null],
  ["failed-send", { refused: 1, indeterminate: 2 }, "3 sends failed"],
  ["loss", { duplicated: 2 }, null],
  ["reprocessed>0", { reprocessed: 1 }, "1 record reprocessed"],
  ["reprocessed", { reprocessed: 0 }, null],
  ["reprocessed>100", { reprocessed: 100 }, null],
  ["lag>1000", { lag: LAG }, "billing was 1,001 records behind in orders-0 at 9.000s"],
  ["lag > 1001", { lag: LAG }, null],
  ["lag>0", { lag: null }, null],
])("--fail-on %s with %j", (text, changes, message) => {
  const failOn = parseFailOn(text);
  if (failOn === null) throw new Error(text);
  expect(brokenBy(failOn, { outside: [], outcome: { ...FINE, ...changes } })).toBe(message);
});

test("--fail-on known-bug ignores findings that are waived by design", () => {
  const brokenWith = (finding: object) =>
    brokenBy({ of: "known-bug" }, { outside: [finding as OutsideFinding], outcome: FINE });
  expect(brokenWith({ bug: { name: "stale-isr" } })).toBe("known Kafka bug: stale-isr");
  expect(brokenWith({ waiver: "acks-1" })).toBeNull();
});

test("malformed conditions are rejected", () => {
  for (const text of [
    "losses",
    "",
    "unavailable>",
    "unavailable>x",
    "loss>1",
    "lag",
    "lag>",
    "lag>30s",
    "lag>-1",
  ]) {
    expect(parseFailOn(text)).toBeNull();
  }
});

test("expect checks only its given fields: listed clauses must occur, others may, and [] allows none", () => {
  const unexpected = (expected, trial) =>
    unmetDemands({ expected }, trial).map(({ observed }) => observed);
  const seen = (...clauses: string[]) => ({
    verdict: "held" as const,
    why: null,
    outside: clauses.map(
      (clause) => ({ clause, waiver: waiversOf(clause)[0]?.id }) as OutsideFinding,
    ),
  });
  expect(unexpected({}, seen("C-8"))).toEqual([]);
  expect(unexpected({ verdict: "held", outside: ["C-8"] }, seen("C-8", "C-46"))).toEqual([]);
  expect(unexpected({ verdict: "violated" }, seen())).toEqual([
    "expected verdict violated, got held",
  ]);
  expect(unexpected({ outside: ["C-8"] }, seen("C-4"))).toEqual([
    "expected a finding waived under C-8, got C-4",
  ]);
  expect(unexpected({ outside: [] }, seen("C-8"))).toEqual([
    "expected no waived findings, got C-8",
  ]);
});
