import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readJournalTrials, trialLine } from "../../../campaign/files/journal.ts";
import { CampaignSummary } from "../../../campaign/results/summary.ts";
import { fakeTrial } from "../../../campaign/testing/fake-trial.ts";
import { KNOWN_BUGS } from "../../../checks/bugs/catalog.ts";
import { waiversOf } from "../../../checks/waivers/table.ts";
import { TestFolder } from "../../../cli/testing/captured.ts";
import { possibleBugsOf } from "../../../trial/judge/possible-bugs.ts";
import { campaignJson } from "../files/json.ts";
import { knownBugRow } from "./campaign-findings.ts";
import { campaignLines } from "./campaign-screen.ts";
import { paint } from "./text.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test.each([
  ["ZabLeaderLogCompleteness", { real: "3.9.2", zookeeper: "3.6.3" }, "zookeeper-epoch-before-log"],
  ["CompactionKeepsLatest", { real: "3.0.2" }, "uncommitted-records-compacted"],
])("a campaign's violation of %s on %j names %s, also from its journal", (check, ran, name) => {
  const violations = [{ check, at: 1, description: "", observed: "" }];
  const scenario = { cluster: { brokers: 3, zookeeper: 3 } };
  const possibleBugs = possibleBugsOf({ violations, scenario, ...ran });
  const trial = fakeTrial("a", { seed: "1" }, { verdict: "violated", violations, possibleBugs });
  const journal = join(folder.path, "journal.jsonl");
  writeFileSync(journal, `${JSON.stringify(trialLine(trial, null, null, 0))}\n`);
  const summary = new CampaignSummary([{ name: "a", expectedOutside: [] }]);
  readJournalTrials(journal, journal, (stored) => summary.add(stored.trial, null));
  const screen = {
    summary,
    variant: null,
    overrides: [],
    argumentOf: String,
    title: "a",
    notes: [],
    journal: null,
  };
  expect(campaignLines(screen, paint(false)).join("\n")).toContain(`Possible bug ${name} (`);
  expect(campaignJson(summary, {}).failures).toMatchObject([{ possibleBugs: [{ name }] }]);
});

test("a campaign never describes a bug by a cause that its trials may not have had", () => {
  const bugs = KNOWN_BUGS.filter(({ name }) => waiversOf(name).length > 1);
  expect(bugs.map(({ name }) => name)).toContain("zookeeper-write-retried");
  for (const bug of bugs) {
    const knownBugs = [{ ...bug, trials: 1, scenario: "a", seed: "1" }];
    const [line] = knownBugRow({ knownBugs }, false).lines;
    expect(line).toContain(bug.summary.slice(0, -1));
  }
});
