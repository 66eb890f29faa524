/** For each subject of the search, one pass and one counterexample that replays. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { parseFailureFile } from "../../analysis/replay/failure-file.ts";
import { recordedOptions } from "../../analysis/replay/recorded-options.ts";
import { VARIANT_FILES } from "../../campaign/variants/variant-files.ts";
import { Trial } from "../../trial/trial.ts";
import { sized } from "../../util/testing/samples.ts";
import { exploreWith } from "./explore.ts";

const cwd = mkdtempSync(join(tmpdir(), "explore-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const explore = (options, hasTrials) =>
  exploreWith({ ...options, cwd }, [VARIANT_FILES], hasTrials);

/** The ordinary trials of this scenario are long. src/cli/validate/explore-quorums.slow.test.ts runs them. */
const searchEnsemble = (faults) =>
  explore({ scenario: "zookeeper-search", faults }, sized(false, true));

function replay({ file }) {
  const recorded = parseFailureFile(readFileSync(join(cwd, file), "utf8"), file);
  const result = new Trial(recordedOptions(recorded)).run();
  expect(result.fingerprint).toBe(recorded.fingerprint);
  return result;
}

it("passes a partition with acks=all for one fault", () => {
  const [{ verdict, rows, comparedPaths }] = explore({ faults: 1 }).answers;
  expect([verdict, rows[0].exhausted]).toEqual(["held", 1]);
  expect(comparedPaths).toBeGreaterThan(0);
});

it("loses a record with acks=1, in a trial that replays", () => {
  const { verdict, answers } = explore({ set: { acks: 1 }, faults: 1 });
  const [found] = answers[0].rows[0].counterexamples;
  expect(verdict).toBe("violated");
  expect(found.steps.map(({ step }) => step)).toEqual(["write b1", "kill b1"]);
  expect(replay(found).outcome.lost).toBe(1);
});

it("passes a ZooKeeper ensemble for one fault", () => {
  const [{ verdict, rows }] = searchEnsemble(1).answers;
  expect([verdict, rows[0].exhausted]).toEqual(["held", 1]);
});

it("finds a known bug of ZooKeeper with two faults, in a trial that replays", () => {
  const { verdict, answers } = searchEnsemble(2);
  const [found] = answers[0].rows[0].counterexamples;
  expect([verdict, found.faults]).toEqual(["violated", 2]);
  expect(JSON.stringify(replay(found).outside)).toContain("zookeeper-kept-uncommitted");
});

it.each([
  ["violated", { kraftVote: ({ hasLeader, hasVotedForOther }) => !hasLeader && !hasVotedForOther }],
  ["held", { kraftCommit: ({ voterEndOffsets }, kafka) => Math.min(kafka(), ...voterEndOffsets) }],
])("has the verdict %s for a change to the KRaft quorum", (verdict, decisions) => {
  expect(explore({ variant: { name: "changed", ...decisions }, faults: 1 }).verdict).toBe(verdict);
});
