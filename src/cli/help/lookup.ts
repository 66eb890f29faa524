/** `trial explain NAME`: looks up a name or code and suggests where to go next. */

import { SEEN_IN } from "../../ui/playground/lessons/glossary.ts";
import { paint, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { nearest } from "../../util/nearest.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { type Item, NAMED } from "../request/names.ts";
import { ROW_LABELS } from "./row-labels.ts";

/** The fields to print, with their labels. */
const FIELD_LABELS: { readonly [field: string]: string } = {
  fields: "own fields",
  clause: "clause",
  waiverKind: "kind",
  versions: "versions",
  harm: "harm",
  evidence: "evidence",
  command: "shown by",
  report: "report",
  fact: "in fact",
  reach: "reaches",
  leftOut: "not modeled",
  clauses: "waived under",
  breaks: "broken by",
  caughtBy: "caught by",
  needs: "needs",
  source: "source",
  of: "belongs to",
  default: "default",
};

/** Headings for the sections whose name is not self-explanatory. */
const KINDS: { readonly [section: string]: string } = {
  clauses: "waiver: an exception to a guarantee",
  claims: "a common claim about Kafka",
  fields: "field of a scenario",
  "inner fields": "field of a scenario",
  "group causes": "why a group skipped or reprocessed records",
  conditions: "condition for --fail-on",
  settings: "Kafka setting",
  rules: "Kafka protocol rule",
  bugs: "known Kafka bug",
  errors: "Kafka error code",
};

/** The suggested next step for each section. */
const NEXT: { readonly [section: string]: (name: string) => string } = {
  scenarios: (name) => `${TRIAL_COMMAND} run ${name}`,
  fields: () => "docs/reference/scenario-fields.md",
  "inner fields": () => "docs/reference/scenario-fields.md",
  "group causes": () => `${TRIAL_COMMAND} explain FAILURE --group GROUP`,
  conditions: () => "docs/reference/results.md",
  workloads: () => "docs/reference/scenario-fields.md",
  faults: () => "docs/reference/fault-kinds.md",
  moments: () => "docs/reference/fault-kinds.md#triggers",
  invariants: () => "docs/reference/checks.md",
  goals: () => `${TRIAL_COMMAND} list goals`,
  statuses: () => "docs/reference/results.md",
  bugs: () => "docs/finds.md",
  observations: () => "docs/reference/your-tests.md#a-custom-check",
  variants: (name) => `${TRIAL_COMMAND} run swarm --variant ${name}`,
  clauses: () => "docs/reference/guarantees.md",
  claims: (name) => `${TRIAL_COMMAND} claims ${name}`,
  rules: (name) => `search the source for [${name}]`,
  settings: (name) => `${TRIAL_COMMAND} run leader-crash --seed 1 --set ${name}=...`,
  errors: () => `${TRIAL_COMMAND} list rules`,
  words: (name) =>
    name in SEEN_IN ? `${TRIAL_COMMAND} play ${SEEN_IN[name]}` : "docs/reference/glossary.md",
};

const FEATURES_PAGE = "docs/reference/scenario-fields.md#broker-settings";

/** Their names are everyday words, so their entries come after the others of the same name. */
const LATE_SECTIONS: readonly string[] = ["fields", "conditions", "group causes"];

interface Entry {
  readonly section: string;
  readonly item: Item;
}

/** Returns everything that has a name. This is slow, because it parses every shipped scenario. */
export function allEntries(cwd: string): Entry[] {
  return Object.entries(NAMED).flatMap(([section, items]) =>
    items(cwd).map((item) => ({ section, item })),
  );
}

export function entriesNamed(word: string, known: readonly Entry[]): Entry[] {
  // Accept `high-watermark` for "high watermark", so that no quotes are needed.
  const plain = (name: string) => name.toLowerCase().replaceAll("-", " ");
  const wanted = plain(word);
  const named = (is: (name: string) => boolean) =>
    known.filter(({ item }) => namesOf(item).some((name) => is(plain(name))));
  const exact = named((name) => name === wanted).sort(
    (a, b) => Number(isLate(a)) - Number(isLate(b)),
  );
  if (!exact.every(isEverydayWord)) return exact;
  // Add the names that end with the word, so that `epoch` finds every kind of epoch.
  const found = [...new Set([...exact, ...named((name) => name.endsWith(` ${wanted}`))])];
  if (found.length > 0) return found;
  // A file shows `peers` without the fault that it belongs to.
  return named((name) => name.endsWith(`.${wanted}`)).filter(
    ({ section }) => section === "inner fields",
  );
}

function isLate({ section }: Entry): boolean {
  return LATE_SECTIONS.includes(section);
}

/** Someone who asks for `group` may not mean the row or the field that has this name. */
function isEverydayWord(entry: Entry): boolean {
  return isLate(entry) || (entry.section === "words" && Object.hasOwn(ROW_LABELS, entry.item.name));
}

export function lookUp(word: string, options: { readonly json?: boolean }, io: Io): ExitCode {
  const known = allEntries(io.cwd);
  const found = entriesNamed(word, known);
  if (found.length === 0) {
    if (word.startsWith("feature."))
      throw new UsageError(
        `the settings that start with "feature." are described in ${FEATURES_PAGE}`,
      );
    const near = nearest(word, [...new Set(known.flatMap(({ item }) => namesOf(item)))]);
    const hint = near === null ? "See: trial list." : `Did you mean "${near}"?`;
    throw new UsageError(`unknown name "${word}". ${hint}`);
  }
  if (options.json === true) {
    const items = found.map(({ section, item }) => ({ kind: singular(section), ...item }));
    io.out(jsonLine(items));
    return ExitCode.HELD;
  }
  const colors = paint(io.color);
  const blocks = found.map(({ section, item }) => [
    `${colors.bold(item.name)}  ${headingOf(section, item)}`,
    `  ${wrap(item.description, screenWidth(), 2)}`,
    ...memberLines((item["members"] ?? []) as readonly Item[]),
    ...Object.entries(FIELD_LABELS).flatMap(([field, label]) =>
      fieldLines(label, item[field], item.name),
    ),
    `  ${"see".padEnd(15)}${colors.cyan(NEXT[section]?.(item.name) ?? "")}`,
  ]);
  io.out(`${blocks.map((lines) => lines.join("\n")).join("\n\n")}\n`);
  return ExitCode.HELD;
}

function headingOf(section: string, item: Item): string {
  if (item["evidence"] === "model") return "suspected Kafka bug, seen only in the model";
  if (String(item["versions"]).startsWith("ZooKeeper")) return "known ZooKeeper bug";
  return KINDS[section] ?? singular(section);
}

function namesOf({ name, clause, label }: Item): string[] {
  return [...new Set([name, clause, label])].filter((word) => typeof word === "string");
}

function memberLines(members: readonly Item[]): string[] {
  return members.map(
    ({ name, description }) => `    ${wrap(`${name}: ${description}`, screenWidth(), 6)}`,
  );
}

function fieldLines(label: string, value: unknown, name: string): string[] {
  const text = Array.isArray(value) ? value.join(", ") : String(value ?? "");
  if (text === "" || text === name) return [];
  return [`  ${label.padEnd(15)}${wrap(text, screenWidth(), 17)}`];
}

function singular(section: string): string {
  return section === "statuses" ? "status" : section.slice(0, -1);
}
