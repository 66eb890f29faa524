/** No answer may deny the harm of an ordinary run of its own file. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { parseScenarioFile, resolveScenario, runTrial } from "../../entries/index.ts";
import { explore } from "../../entries/testing.ts";
import { TestFolder } from "../../src/cli/testing/captured.ts";
import { sized, soakSeed } from "../../src/util/testing/samples.ts";
import { WHOLE_FILES } from "./whole-files.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const COUNT = sized(2, 300);
const HARMS = { lost: "loss", outOfOrder: "reorder", duplicated: "duplicate" };
/** The search's own trials of the file have other seeds. */
const SEED = "101";

/** By harm, the topics that have it in a run of the file. */
function harmsOfRun(text) {
  const scenario = resolveScenario(parseScenarioFile(text, "file.yaml"), SEED);
  const { partitions } = runTrial({ scenario, seed: SEED }).outcome;
  return Object.entries(HARMS).flatMap(([figure, harm]) => {
    const harmed = partitions.filter((partition) => partition[figure] > 0);
    const topics = harmed.map(({ partition }) => partition.replace(/-\d+$/, ""));
    return topics.length === 0 ? [] : { harm, topics };
  });
}

/** A search of two faults of all kinds would take ten times as long as the trials. */
function questionOf(kinds) {
  if (kinds.length > 1) return { faults: kinds.length, only: kinds };
  return { faults: 1, also: kinds.filter((kind) => kind === "power-off" || kind === "wipe-disk") };
}

test("no answer denies the harm of a run of its file", { timeout: 3_600_000 }, () => {
  const files = fc.sample(WHOLE_FILES, { seed: soakSeed ?? 1, numRuns: COUNT, unbiased: true });
  const scenario = join(folder.path, "file.yaml");
  const denied = [];
  let harmful = 0;
  for (const { text, kinds } of files) {
    const [worst] = harmsOfRun(text);
    if (worst === undefined) continue;
    harmful++;
    writeFileSync(scenario, text);
    const { answers } = explore({
      ...questionOf(kinds),
      scenario,
      failOn: [worst.harm],
      cwd: folder.path,
    });
    const own = answers.filter(({ inputs }) =>
      inputs.some(({ topic }) => worst.topics.includes(topic)),
    );
    expect(own).not.toEqual([]);
    if (own.some(({ verdict }) => verdict === "held")) denied.push(`# ${worst.harm}\n${text}`);
  }
  expect(denied).toEqual([]);
  expect(harmful).toBeGreaterThanOrEqual((40 / 300) * COUNT);
});
