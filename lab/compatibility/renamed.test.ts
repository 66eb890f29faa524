/** A stored file that has an old name of a bug or a waiver opens with today's name. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { parseFailureFile } from "../../src/analysis/replay/failure-file.ts";
import { readJournalHeader, readJournalTrials } from "../../src/campaign/files/journal.ts";
import { findScenario } from "../../src/campaign/library.ts";
import { waiversOf } from "../../src/checks/waivers/table.ts";

const read = (name: string) => readFileSync(join(import.meta.dirname, "0e58c9090", name), "utf8");
const FAILURE = JSON.parse(read("failure.json"));

const NAMES =
  `deposed-unheard forgotten-proposal former-leader former-office last-change-only last-replica
  locked-out-broker log-begun-anew lost-partition lost-record no-broker-epoch offline-for-good offline-partition
  one-batch-remembered reduced-and-grown removed-disk truncated-inside-a-batch`.split(/\s+/);

test.each(NAMES)("only a failure file's reader knows %s", (name) => {
  const stored = {
    ...FAILURE,
    outside: [{ ...FAILURE.outside[0], waiver: name }],
    expected: { outside: [name, "C-8"] },
  };
  const { outside, expected } = parseFailureFile(JSON.stringify(stored), "failure.json");
  expect(expected.outside).toEqual([outside[0].waiver, "C-8"]);
  expect(waiversOf(outside[0].waiver)).not.toEqual([]);
  expect(waiversOf(name)).toEqual([]);
});

test("a journal's scenarios, expectations and findings get today's names", () => {
  const folder = new TestFolder();
  onTestFinished(() => folder.remove());
  const [header, trial] = read("journal.ndjson")
    .split("\n", 2)
    .map((line) => JSON.parse(line));
  const lines = [
    {
      ...header,
      arguments: ["lost-record", "examples/orders/mended.yaml"],
      expectations: [{ outside: ["former-office"] }, {}],
    },
    { ...trial, outside: [{ ...FAILURE.outside[0], waiver: "log-begun-anew" }] },
  ];
  folder.write("old.ndjson", lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  const path = join(folder.path, "old.ndjson");
  const current = readJournalHeader(path, path);
  expect(current.expectations).toEqual([{ outside: ["stale-leadership"] }, {}]);
  for (const name of current.arguments) expect(findScenario(name, folder.path).text).not.toBe("");
  const waivers = [];
  readJournalTrials(path, path, ({ trial }) => waivers.push(trial.outside[0].waiver));
  expect(waivers).toEqual(["restarted-log"]);
});
