/**
 * Takes the brokers' settings from a template or a script, for a folder that has no other description of its
 * cluster. Nothing is rendered or run, so only the values that are certain apply.
 */

import { isSimulated, settingOf } from "../../../src/scenario/settings/names/spelling.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { baseName, type NamedText } from "../contents.ts";
import { type Disk, readSource, type Source } from "../sources.ts";
import { linesInBlocks } from "../text/blocks.ts";
import { listed } from "../text/listed.ts";
import { expanded, variablesIn } from "../topics/shell.ts";
import { ShellScript } from "../topics/shell-syntax.ts";
import { unknownNote, unknownSetting, unreadNote } from "../unknown.ts";
import { textOf } from "./leftovers.ts";
import type { Reading } from "./readings.ts";

const TEMPLATE = /\.(sh|bash|j2|t\w*pl|template|erb)$|(^|\/)templates\/.*\.properties$/;
/** A template of resources also has their number and their storage, which would be lost here. */
const OF_YAML = /\.ya?ml\./;
const VARIABLES = /(^|\/)(group_vars|host_vars|defaults|vars)\/.*\.ya?ml$/;
const ASSIGNMENT =
  /\b(KAFKA_[A-Z_]+|[a-z]+(?:\.[a-z]+)+) ?= ?["']?((?:\{\{.*?\}\}|[^\s"'\\|/#])*)/g;
const JINJA =
  /\{\{\s*(\w+)\s*(?:\|\s*default\(["']?(\w+)["']?\)\s*)?(?:\|\s*(?:lower|int)\s*)?\}\}/g;
const QUORUM = /^(zookeeper\.connect|process\.roles)$/;

interface Setting {
  readonly name: string;
  /** Null if it is computed, or differs between lines. */
  readonly value: string | null;
  readonly line: number;
}

/** Returns Ansible's plain variables. One that its files define differently has no value. */
function ansibleVariables(paths: readonly string[], disk: Disk): Map<string, string | null> {
  const all = paths
    .filter((path) => VARIABLES.test(path))
    .flatMap((path) => [...textOf(path, disk).matchAll(/^(\w+): *["']?([^"'#\n]*)/gm)]);
  return new Map(
    [...groupBy(all, ([, name = ""]) => name)].map(([name, own]) => {
      const [value = null, other] = new Set(own.map(([, , text = ""]) => text.trim()));
      return [name, other === undefined ? value : null];
    }),
  );
}

function settingsIn(
  { file, text }: NamedText,
  ofAnsible: ReadonlyMap<string, string | null>,
): Setting[] {
  const ofShell = variablesIn({ name: "", value: text, line: 0 }, []);
  const resolved = (value: string): string | null => {
    const result = expanded(value, ofShell).replace(JINJA, (whole, name, fallback) =>
      ofAnsible.has(name) ? (ofAnsible.get(name) ?? whole) : (fallback ?? whole),
    );
    return /^[\w.,:@-]+$/.test(result) ? result : null;
  };
  const conditional = linesInBlocks(text.split("\n"));
  const script = file.includes(".properties") ? null : new ShellScript(text);
  let end = 0;
  const found = (script?.withoutComments() ?? text).split("\n").flatMap((row, i) => {
    const start = end;
    end += row.length + 1;
    const all = /^\s*#/.test(row) ? [] : [...row.matchAll(ASSIGNMENT)];
    // Only the replacement in a sed command is a value.
    return (/\bsed\b/.test(row) ? all.slice(-1) : all).map(
      ({ 1: name = "", 2: value = "", index }) => ({
        name: settingOf(name),
        value:
          conditional.has(i + 1) || script?.isConditional(start + index) ? null : resolved(value),
        line: i + 1,
      }),
    );
  });
  const relevant = found.filter(
    ({ name }) => QUORUM.test(name) || (isSimulated(name, "broker") && !name.startsWith("log.dir")),
  );
  return [...groupBy(relevant, ({ name }) => name).values()].map(([first, ...others]) =>
    others.every(({ value }) => value === first.value) ? first : { ...first, value: null },
  );
}

/** Returns the settings as a properties file, each on its line. */
function asProperties(file: string, settings: readonly Setting[]): NamedText {
  const rows: string[] = [];
  // These stand for the kind of quorum, whose members are not known.
  const unknown: { readonly [name: string]: string } = {
    "zookeeper.connect": "zookeeper",
    "process.roles": "broker",
  };
  for (const { name, value, line } of settings) {
    const text = value ?? unknown[name];
    let index = line - 1;
    while (rows[index] !== undefined) index++;
    if (text !== undefined) rows[index] = `${name}=${text}`;
  }
  return { file, text: rows.join("\n") };
}

/** Returns null if no file configures a broker. */
export function readTemplate(paths: readonly string[], disk: Disk): Reading | null {
  const variables = ansibleVariables(paths, disk);
  const [best, ...others] = paths
    .filter((path) => TEMPLATE.test(path) && !OF_YAML.test(baseName(path)))
    .map((file) => ({ file, text: textOf(file, disk) }))
    .filter(({ text }) => /zookeeper.connect|process.roles/i.test(text))
    .map(({ file, text }) => ({ file, settings: settingsIn({ file, text }, variables) }))
    .filter(({ settings }) => settings.some(({ name }) => QUORUM.test(name)))
    .sort((a, b) => b.settings.length - a.settings.length);
  if (best === undefined) return null;
  const open = best.settings.flatMap(({ name, value }) =>
    value === null && !QUORUM.test(name) ? name : [],
  );

  const source: Source = { format: "properties", files: [asProperties(best.file, best.settings)] };
  const reading = readSource(source, disk, true);
  const warning = [
    `${best.file} is a template or a script, so only its constant settings are read. The number of nodes and their storage are assumed: correct them with --set brokers=N`,
    open.length > 0 && `These values are computed, and not applied: ${open.join(", ")}`,
    others.length > 0 && `Not read: ${listed(others.map(({ file }) => file))}`,
  ]
    .filter(Boolean)
    .join(". ");
  const keys = open.flatMap((name) => unknownSetting(name)?.keys ?? []);
  return {
    ...reading,
    source,
    notes: [
      unreadNote(best.file, warning),
      unknownNote({ keys, from: best.file }, warning),
      ...reading.notes,
    ],
  };
}
