/** `trial explain C-46`: whatever has that name, with what is worth knowing next. */

import { presentWaiver } from "../checks/waivers/table.ts";
import { SEEN_IN } from "../ui/playground/lessons/words.ts";
import { paint, screenWidth, wrap } from "../ui/report/terminal/text.ts";
import { nearest } from "../util/nearest.ts";
import { UsageError } from "../util/usage-error.ts";
import { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { jsonLine } from "./json.ts";
import { type Item, NAMED } from "./names.ts";

/** Fields that are told, by how they are told. */
const TOLD: { readonly [field: string]: string } = {
  clause: "clause",
  fact: "in fact",
  reach: "reaches",
  leftOut: "left out",
  clauses: "except under",
  breaks: "broken by",
  caughtBy: "caught by",
  needs: "needs",
  source: "source",
  of: "belongs to",
  default: "default",
};

/** What each kind is, where its word alone does not say it. */
const KINDS: { readonly [section: string]: string } = {
  clauses: "clause: what Kafka does not promise",
  claims: "claim: what is said about Kafka",
  settings: "setting of Kafka",
  rules: "rule of Kafka",
  errors: "error code of Kafka",
};

/** Where each kind leads. */
const NEXT: { readonly [section: string]: (name: string) => string } = {
  scenarios: (name) => `npx trial run ${name}`,
  workloads: () => "docs/scenarios.md",
  faults: () => "docs/faults.md",
  moments: () => "docs/faults.md",
  invariants: () => "docs/promises.md",
  goals: () => "npx trial list goals",
  variants: (name) => `npx trial run swarm --variant ${name}`,
  clauses: () => "docs/promises.md",
  claims: (name) => `npx trial claims ${name}`,
  rules: (name) => `the source, which cites it as [${name}] where it follows it`,
  settings: (name) => `npx trial run leader-crash --seed 1 --set ${name}=...`,
  errors: () => "npx trial list rules",
  words: (name) => (name in SEEN_IN ? `npx trial play ${SEEN_IN[name]}` : "docs/start.md"),
};

export function lookUp(word: string, options: { readonly json?: boolean }, io: Io): ExitCode {
  const known = Object.entries(NAMED).flatMap(([section, items]) =>
    items(io.cwd).map((item) => ({ section, item })),
  );
  // `high-watermark` saves the quotes.
  const plain = (name: string) => name.toLowerCase().replaceAll("-", " ");
  const wanted = plain(presentWaiver(word));
  const named = (is: (name: string) => boolean) =>
    known.filter(({ item }) => namesOf(item).some((name) => is(plain(name))));
  const exact = named((name) => name === wanted);
  // `group` is a consumer group, and there are several epochs.
  const found = exact.length > 0 ? exact : named((name) => name.endsWith(` ${wanted}`));
  if (found.length === 0) {
    const near = nearest(word, [...new Set(known.flatMap(({ item }) => namesOf(item)))]);
    const hint = near === null ? "See: trial list." : `Did you mean "${near}"?`;
    throw new UsageError(`nothing has the name "${word}". ${hint}`);
  }
  if (options.json === true) {
    const items = found.map(({ section, item }) => ({ kind: singular(section), ...item }));
    io.out(jsonLine(items));
    return ExitCode.HELD;
  }
  const colours = paint(io.colour);
  const blocks = found.map(({ section, item }) => [
    `${colours.bold(item.name)}  ${KINDS[section] ?? singular(section)}`,
    `  ${wrap(item.description, screenWidth(), 2)}`,
    ...Object.entries(TOLD).flatMap(([field, label]) => fieldLines(label, item[field], item.name)),
    `  ${"see".padEnd(15)}${colours.cyan(NEXT[section]?.(item.name) ?? "")}`,
  ]);
  io.out(`${blocks.map((lines) => lines.join("\n")).join("\n\n")}\n`);
  return ExitCode.HELD;
}

function namesOf({ name, clause }: Item): string[] {
  return typeof clause === "string" && clause !== name ? [name, clause] : [name];
}

function fieldLines(label: string, value: unknown, name: string): string[] {
  const text = Array.isArray(value) ? value.join(", ") : String(value ?? "");
  if (text === "" || text === name) return [];
  return [`  ${label.padEnd(15)}${wrap(text, screenWidth(), 17)}`];
}

function singular(section: string): string {
  return section.slice(0, -1);
}
