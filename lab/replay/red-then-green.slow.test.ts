/**
 * Thirty generated failures, from all five sources, are red until their cause is fixed.
 *
 * REPLAY_SEED chooses other failures, and adds what takes too long for CI: it shrinks every cause to the end,
 * gives each fix all of its variations, and counts the partial fixes that stay red. Without it, the gate has ten of
 * the files, and in the soak the other twenty reach the command only through `testFailureFiles`.
 */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { testFailureFiles } from "../../entries/testing.ts";
import { variantIn } from "../../src/cli/testing/explore.ts";
import { RandomStream } from "../../src/sim/index.ts";
import { subset } from "../../src/util/testing/samples.ts";
import { CAUSES, FIXED_SETTINGS, UNRELATED_DECISION, UNRELATED_SETTINGS } from "./causes.ts";
import { folderOf, recordFailures, setFlags } from "./sources.ts";

const seed = process.env.REPLAY_SEED;
const random = new RandomStream("replay", seed ?? "1");
const SAMPLES = { variants: "no-deduplication", settings: "acks-1" };
const RECORDED = seed
  ? CAUSES
  : subset(CAUSES, ({ name }) => Object.values(SAMPLES).includes(name));
const project = new TestFolder();
afterAll(() => project.remove());
beforeAll(() => project.enter());

// Vitest needs the files to collect the tests.
const leave = project.enter();
try {
  for (const cause of RECORDED)
    await recordFailures(
      project,
      cause,
      random,
      seed || cause.name === "no-deduplication" ? "10m" : "1ms",
    );
} finally {
  leave();
}

async function replay(folder, set, variations = 20) {
  const flags = [...setFlags(set), "--variations", `${variations}`, "--workers", "0", "--json"];
  return JSON.parse((await project.trial("replay", folder, ...flags)).out).replays;
}

const unrelated = UNRELATED_SETTINGS[random.between(0, UNRELATED_SETTINGS.length - 1)];

describe.each([
  ["as recorded", 1, ({ broken }) => broken, {}],
  ["after an unrelated change", 1, ({ broken }) => `${broken}, ${UNRELATED_DECISION}`, unrelated],
  ["after the fix", 0, ({ fixed }) => fixed, FIXED_SETTINGS],
])("%s, the exit code is %i", (_, expected, decisionsOf, settings) => {
  const variations = expected === 0 && seed === undefined ? 1 : 20;
  beforeAll(() => {
    for (const { name, code } of CAUSES) if (code) variantIn(project, name, decisionsOf(code));
  });

  describe.each([
    ["variants", {}],
    ["settings", settings],
  ])("for %s", (folder, set) => {
    test("on the command line", async () => {
      const replays = await replay(seed ? folder : `${folder}/${SAMPLES[folder]}`, set, variations);
      expect(replays).toHaveLength(seed ? 15 : 5);
      const wrong = replays.filter(({ exitCode }) => exitCode !== expected);
      expect(wrong.map(({ file, exitCode, summary }) => [file, exitCode, ...summary])).toEqual([]);
    });

    const red = (name, options, run) =>
      test(name, options, () => expect(run()).rejects.toThrow(/^(?!inconclusive).*trial replay/s));
    testFailureFiles(join(project.path, folder), expected === 0 ? test : red, { set, variations });
  });
});

async function countPartialFixes() {
  const counts = [];
  for (const cause of CAUSES) {
    for (const fix of cause.partialFixes) {
      if (cause.code) variantIn(project, cause.name, fix);
      const replays = await replay(folderOf(cause), cause.code ? {} : fix);
      counts.push(replays.filter(({ exitCode }) => exitCode !== 0).length);
      console.log(
        JSON.stringify(fix),
        replays.map(({ file, exitCode }) => `${file.split("/")[2]} ${exitCode}`).join(", "),
      );
    }
  }
  const caught = counts.filter((count) => count > 0).length;
  console.log(
    `${caught} of ${counts.length} partial fixes stay red. Red files of 5: ${counts.join(" ")}`,
  );
  expect(caught).toBeGreaterThan(counts.length / 2);
}

// This measurement is no part of CI, in which a skipped test would fail.
if (seed) test("most partial fixes leave a file red", countPartialFixes, 3_600_000);
