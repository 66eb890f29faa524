/** `trial list`: what there is; of one section with a sentence on each. */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { TOOL } from "../campaign/version.ts";
import { referencePage } from "../ui/report/files/reference-page.ts";
import { type Paint, paint, screenWidth, wrap } from "../ui/report/terminal/text.ts";
import { nearest } from "../util/nearest.ts";
import { UsageError } from "../util/usage-error.ts";
import { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { jsonLine } from "./json.ts";
import { type Item, LISTED } from "./names.ts";

const SECTIONS = Object.keys(LISTED);
/** Above that, the first and the last name stand for all. */
const MOST_NAMES = 100;
/** Behind longer names a sentence would be a narrow column: it stands below. */
const WIDEST = 44;

export function listCommandLine(
  section: string | undefined,
  options: { readonly json?: boolean; readonly html?: string },
  io: Io,
): ExitCode {
  const sections = section === undefined ? SECTIONS : [readSection(section)];
  const found: { [section: string]: Item[] } = {};
  for (const name of sections) found[name] = LISTED[name]?.(io.cwd) ?? [];
  if (options.html !== undefined) {
    writeFileSync(resolve(io.cwd, options.html), referencePage(found, TOOL.version));
    io.out(`${options.html}\n`);
    return ExitCode.HELD;
  }
  if (options.json === true) {
    io.out(jsonLine(section === undefined ? found : found[sections[0] as string]));
    return ExitCode.HELD;
  }
  const colours = paint(io.colour);
  if (section === undefined) {
    io.out(`${namesOnly(found, colours).join("\n")}\n`);
    return ExitCode.HELD;
  }
  const blocks: string[] = [];
  for (const name of sections) {
    const items = found[name] as Item[];
    const width = Math.max(...items.map((item) => item.name.length)) + 2;
    const lines = items.map((item) =>
      width > WIDEST
        ? `  ${item.name}\n      ${wrap(item.description, screenWidth(), 6)}`
        : `  ${item.name.padEnd(width)}${wrap(item.description, screenWidth(), width + 2)}`,
    );
    blocks.push([colours.bold(name), ...lines].join("\n"));
  }
  io.out(`${blocks.join("\n\n")}\n`);
  return ExitCode.HELD;
}

/** Everything there is fills many screens: the names come first. */
function namesOnly(
  found: { readonly [section: string]: readonly Item[] },
  colours: Paint,
): string[] {
  const lines: string[] = [];
  for (const [section, items] of Object.entries(found)) {
    const all = items.map(({ name }) => name.replaceAll(" ", "\u00a0"));
    const names = all.length > MOST_NAMES ? `${all[0]} to ${all.at(-1)}` : all.join(", ");
    lines.push(
      `${colours.bold(section)} (${items.length})`,
      `  ${wrap(names, screenWidth(), 2)}`,
      "",
    );
  }
  return [...lines, "What each of them is: npx trial list scenarios, or npx trial explain swarm."];
}

function readSection(section: string): string {
  if (SECTIONS.includes(section)) return section;
  const near = nearest(section, SECTIONS);
  const hint = near === null ? `Known: ${SECTIONS.join(", ")}.` : `Did you mean "${near}"?`;
  throw new UsageError(`nothing to list by the name "${section}". ${hint}`);
}
