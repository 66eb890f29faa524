/** Gives the search the reproducers in docs/finds. It must find or name each bug whose harm it is asked about. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parseScenarioFile, resolveScenario, runTrial } from "../../entries/index.ts";
import { explore } from "../../entries/testing.ts";
import { BUG_HARMS } from "../../src/checks/bugs/bug-harms.ts";
import { KNOWN_BUGS } from "../../src/checks/bugs/catalog.ts";
import { TestFolder } from "../../src/cli/testing/captured.ts";
import { subset } from "../../src/util/testing/samples.ts";

const FINDS = join(import.meta.dirname, "../../docs/finds");
const folder = new TestFolder();
afterAll(() => folder.remove());

const REPRODUCERS = readdirSync(FINDS)
  .filter((name) => name.endsWith(".yaml"))
  .map((name) => {
    const path = join(FINDS, name);
    const resolved = resolveScenario(parseScenarioFile(readFileSync(path, "utf8"), path), "1");
    const own = KNOWN_BUGS.filter((bug) => bug.scenario === `docs/finds/${name}`);
    return { name, path, resolved, own };
  });

/** A file that no entry names is a further form of a bug, which a run of it shows. */
function bugsOf({ resolved, own }) {
  const { clients, rollout } = resolved.scenario;
  if (own.length > 0 || clients || rollout) return own;
  const { outside } = runTrial({ scenario: resolved, seed: "1" });
  return KNOWN_BUGS.filter(({ name }) => outside.some(({ bug }) => bug?.name === name));
}

/** The words of `--fail-on` that ask this scenario about a bug's harm. */
function questionsAbout({ harm }, { topics }) {
  const kinds = BUG_HARMS[harm].filter(
    (kind) => kind.startsWith("quorum") === (topics.length === 0),
  );
  return kinds.map((kind) =>
    kind.endsWith("outage") ? "unavailable" : kind.replace("quorum", "loss"),
  );
}

test("a bug that loses, reorders or duplicates anything bears on that question", () => {
  const unasked = Object.entries(BUG_HARMS).filter(
    ([phrase, kinds]) => /los[et]|reorder|duplicate/.test(phrase) && kinds.length === 0,
  );
  expect(unasked).toEqual([]);
});

// The model lacks the first bug, and the second blocks a group.
const IN_GATE = /^(zookeeper-diff-gap|added-unnoticed)\./;

test.each(subset(REPRODUCERS, ({ name }) => IN_GATE.test(name)))(
  "the answer for $name finds or names its bug",
  (reproducer) => {
    const { path: scenario, resolved } = reproducer;
    const missed = bugsOf(reproducer).flatMap((bug) =>
      questionsAbout(bug, resolved.scenario).flatMap((harm) => {
        const down = harm === "unavailable" ? 0 : undefined;
        const { answers } = explore({
          scenario,
          faults: 0,
          failOn: [harm],
          down,
          cwd: folder.path,
        });
        const told = answers.flatMap(({ knownBugs, rows, sample }) => [
          ...knownBugs.map((entry) => entry.split(" ")[0]),
          ...rows.flatMap((row) => row.counterexamples).map(({ cause }) => cause),
          ...(sample?.harms ?? []).map(({ cause }) => cause),
        ]);
        return told.includes(bug.name) ? [] : `${bug.name} with --fail-on ${harm}`;
      }),
    );
    expect(missed).toEqual([]);
  },
  120_000,
);
