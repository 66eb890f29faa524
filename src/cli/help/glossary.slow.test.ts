/** Checks that `trial explain` defines everything that the screens of the three jobs label. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { GROUP_CAUSES } from "../../checks/group-causes.ts";
import { ROW_LABELS } from "../../explore/partition/partition-text.ts";
import { FAULT_KINDS, KINDS } from "../../faults/plan.ts";
import { FAIL_ON_FORMS } from "../../trial/failure/conditions.ts";
import { STATUS_LABELS, STATUSES } from "../../trial/status.ts";
import { allEntries, entriesNamed } from "./lookup.ts";
import { topLevelFields } from "./scenario-fields.ts";
import { CORE_TERMS, TERM_SECTIONS } from "./terms.ts";

const entries = allEntries(".");

/** No single run shows every row, so the labels are read from the sources. */
const SCREENS = [
  "cli/replay/replay-command.ts",
  "cli/replay/replay-variations.ts",
  "cli/run/execute.ts",
  "cli/validate/explore-quorum-screen.ts",
  "cli/validate/explore-real.ts",
  "cli/validate/explore-screen.ts",
  "analysis/summary/decided-summary.ts",
  "analysis/summary/finding-rows.ts",
  "analysis/summary/row.ts",
  "analysis/summary/summary.ts",
  "ui/report/campaign-outcome.ts",
  "ui/report/terminal/campaign-findings.ts",
  "ui/report/terminal/campaign-screen.ts",
  "ui/report/terminal/detail-lines.ts",
  "ui/report/terminal/generated-lines.ts",
  "ui/report/terminal/plan-lines.ts",
  "ui/report/terminal/run-screen.ts",
  "ui/report/terminal/setting-lines.ts",
  "ui/report/terminal/setup-lines.ts",
  "ui/report/terminal/remedy-rows.ts",
  "ui/report/terminal/why-rows.ts",
  "ui/report/variant-rows.ts",
];

function labelsIn(file: string): string[] {
  const source = readFileSync(new URL(`../../${file}`, import.meta.url), "utf8");
  // A label is a capitalized string, or a choice between two, where a row starts.
  const row =
    /(?:label: |\b(?:field|items)\(\s*)(?:[^"\n?]+\? )?" *([A-Z][^"]*)"(?: : " *([^"]+)")?/g;
  return [...source.matchAll(row)].flatMap((match) => match.slice(1).filter(Boolean));
}

test("every row label is explained", () => {
  const labels = [...SCREENS.flatMap(labelsIn), ...Object.values(ROW_LABELS)];
  expect(labels).toEqual(expect.arrayContaining(["Checked", "Your check", "Known bugs"]));
  // A scenario or a goal whose name only ends with the label does not explain it.
  const plain = (name) => name.toLowerCase().replaceAll("-", " ");
  const isExplained = (label) =>
    entriesNamed(label, entries).some(({ item }) =>
      [item.name, item.label].some((name) => plain(name ?? "") === plain(label)),
    );
  expect(labels.filter((label) => !isExplained(label))).toEqual([]);
});

test.each(STATUSES)("the status %s is explained by its name and by its label", (name) => {
  for (const word of [name, STATUS_LABELS[name]]) {
    const statuses = entriesNamed(word, entries).filter(({ section }) => section === "statuses");
    expect(statuses).toMatchObject([{ item: { name } }]);
  }
});

test("explains each term with its definition in the glossary", () => {
  for (const [name, description] of Object.values(TERM_SECTIONS).flatMap(Object.entries)) {
    expect(entriesNamed(name, entries)).toContainEqual({
      section: "words",
      item: { name, description },
    });
  }
});

test.each([
  ["topics", "replicationFactor"],
  ["cluster", "racks"],
  ["streams", "config"],
])("explains the scenario's field %s with its member %s", (field, member) => {
  const { item } = entriesNamed(field, entries).find(({ section }) => section === "fields");
  expect(item.members).toContainEqual({ name: member, description: expect.stringMatching(/\w/) });
  expect(entriesNamed(`${field}.${member}`, entries)).toHaveLength(1);
});

test("explains every field of a fault or a scenario by the name that a file gives it", () => {
  const fields = [
    ...FAULT_KINDS.flatMap((kind) => KINDS[kind].fields.map(({ written }) => written)),
    ...topLevelFields().flatMap(({ members }) => members.map(({ name }) => name)),
  ];
  expect(fields).toEqual(expect.arrayContaining(["peers", "dataLoss"]));
  expect(fields.filter((field) => entriesNamed(field, entries).length === 0)).toEqual([]);
});

test("explains every condition of --fail-on, and every cause of a group's harm", () => {
  const conditions = FAIL_ON_FORMS.split(", ").map((form) => form.replace(/>.*|^.*:/g, ""));
  const isExplained = (word) => entriesNamed(word, entries).some(({ item }) => item.name === word);
  const words = [...conditions, ...GROUP_CAUSES.map(({ name }) => name)];
  expect(words.filter((word) => !isExplained(word))).toEqual([]);
});

test.each([
  ["group", "consumer group"],
  ["offline", "partition went offline"],
  ["timeouts", "fast timeouts"],
])("a row, a field or a condition named %s does not hide %s", (word, longer) => {
  const names = entriesNamed(word, entries).map(({ item }) => item.name);
  expect(names[0]).toBe(word);
  expect(names).toContain(longer);
});

test("has at most 15 terms for the core", () => {
  expect(Object.keys(CORE_TERMS).length).toBeLessThanOrEqual(15);
});
