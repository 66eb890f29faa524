/** A final log that could not be read counts as a bug's harm only if nothing else is to blame. */
import { expect, test } from "vitest";
import { UNREAD_LOG } from "../../trial/judge/coverage.ts";
import { assertChecksHeld } from "../assert-checks.ts";
import { parseScenarioFile, resolveScenario, runTrial } from "../index.ts";
import { withoutBugs } from "./known-bugs.ts";

const BUG = "leader-removed-itself";
const CHECK = "NoAcknowledgedWriteLost";
const text =
  "name: unread\ntimeouts: fast\nduration: 1s\ntopics: [{ name: orders }]\nproducers: [{ rate: 5 }]";
const scenario = resolveScenario(parseScenarioFile(text, "unread.yaml"), "1", []);
const healthy = runTrial({ scenario, seed: "1" });

/** A result in which the bug and each of `causes` have left one record unreadable. */
function unread({ causes = [], stalls = [], except = UNREAD_LOG }) {
  const harmedRecords = [{ name: BUG }, ...causes].map((cause) => ({
    figure: "unreadable",
    partition: "orders-0",
    records: 1,
    cause,
    first: { topic: "orders", partition: 0 },
  }));
  return {
    ...healthy,
    harmedRecords,
    outside: [{ check: "Convergence", bug: { name: BUG } }, ...stalls],
    outcome: { ...healthy.outcome, unreadable: harmedRecords.length },
    coverage: { ...healthy.coverage, partial: [{ check: CHECK, except }] },
  };
}

test("an allowed bug accounts for the log that it kept from being read", () => {
  expect(() => assertChecksHeld(withoutBugs(unread({}), [BUG]), CHECK)).not.toThrow();
});

test.each([
  ["another bug", { causes: [{ name: "isr-write-unanswered" }] }],
  ["an unknown cause", { causes: [null] }],
  ["a second stall of the partition", { stalls: [{ check: "Convergence", waiver: "throttled" }] }],
  ["another gap", { except: `${UNREAD_LOG}, and what followed a loss of metadata` }],
])("it does not account for %s", (_, parts) => {
  expect(() => assertChecksHeld(withoutBugs(unread(parts), [BUG]), CHECK)).toThrow(/only in part/);
});
