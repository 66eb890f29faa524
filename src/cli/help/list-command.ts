/** `trial list`: lists named things, each with a description. */

import { REFERENCE_PAGE } from "../../campaign/files/output-kinds.ts";
import { TOOL } from "../../campaign/version.ts";
import { referencePage } from "../../ui/report/files/reference-page.ts";
import { type Paint, paint, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { nearest } from "../../util/nearest.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { type Item, LISTED, SECTION_DESCRIPTIONS } from "../request/names.ts";

const SECTIONS = Object.keys(LISTED);
/** Next to a longer name, the description would be too narrow, so it goes below. */
const WIDEST_NAME = 36;

export function listCommandLine(
  section: string | undefined,
  options: { readonly json?: boolean; readonly html?: string },
  io: Io,
): ExitCode {
  const sections = section === undefined ? SECTIONS : [readSection(section)];
  const found = Object.fromEntries(sections.map((name) => [name, LISTED[name]?.(io.cwd) ?? []]));
  if (options.html !== undefined) {
    io.outputs.write(options.html, referencePage(found, TOOL.version), REFERENCE_PAGE);
    io.out(`${options.html}\n`);
  } else if (options.json === true) {
    io.out(jsonLine(section === undefined ? found : found[section]));
  } else {
    const colors = paint(io.color);
    const lines =
      section === undefined
        ? overviewLines(found, colors)
        : sectionLines(section, found[section] ?? [], colors);
    io.out(`${lines.join("\n")}\n`);
  }
  return ExitCode.HELD;
}

/** Shows the scenarios in brief, and then one line for each of the other sections. */
function overviewLines(
  { scenarios = [], ...others }: { [section: string]: Item[] },
  colors: Paint,
): string[] {
  const brief = scenarios.map((item) => ({
    ...item,
    description: firstSentence(item.description),
  }));
  const sections = Object.entries(others).map(([name, items]) => ({
    name: `${name} (${items.length})`,
    description: SECTION_DESCRIPTIONS[name] ?? "",
  }));
  return [
    ...sectionLines("scenarios", brief, colors),
    "",
    colors.bold(`Other lists: ${TRIAL_COMMAND} list SECTION`),
    ...itemLines(sections),
  ];
}

function firstSentence(text: string): string {
  return /^.*?[.!?](?=\s+[A-Z])/s.exec(text)?.[0] ?? text;
}

/** Items with a `group` are listed under that heading. */
function sectionLines(section: string, items: readonly Item[], colors: Paint): string[] {
  const groups = [...new Set(items.map(({ group }) => group))].sort();
  return groups.flatMap((group, i) => [
    ...(i === 0 ? [] : [""]),
    colors.bold(group === undefined ? section : `${section}: ${group}`),
    ...itemLines(items.filter((item) => item["group"] === group)),
  ]);
}

function itemLines(items: readonly Item[]): string[] {
  const width = Math.max(...items.map(({ name }) => name.length)) + 2;
  return items.map(({ name, description }) =>
    width > WIDEST_NAME
      ? `  ${name}\n      ${wrap(description, screenWidth(), 6)}`
      : `  ${name.padEnd(width)}${wrap(description, screenWidth(), width + 2)}`,
  );
}

function readSection(section: string): string {
  if (SECTIONS.includes(section)) return section;
  const near = nearest(section, SECTIONS);
  const hint = near === null ? `Known: ${SECTIONS.join(", ")}.` : `Did you mean "${near}"?`;
  throw new UsageError(`no list is named "${section}". ${hint}`);
}
