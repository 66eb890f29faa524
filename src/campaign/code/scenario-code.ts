/** Lists the code of a scenario file, which a journal or a failure file refers to, without preparing it. */
import { isFields } from "../../scenario/fields.ts";
import type { Override } from "../../scenario/overrides.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import type { ScenarioFile } from "../../scenario/scenario-file.ts";
import type { Extension, WrittenScenario } from "../extension.ts";
import { findScenario, findScenarios, parseText } from "../library.ts";
import { type CodeSource, codeIn, distinct, type NamedCode } from "./named-code.ts";

/** What a stored file says about the trials of a scenario. */
export interface ScenarioUse extends Omit<CodeSource, "scenario"> {
  readonly overrides?: readonly Override[];
}

/** These overrides take only the names of releases and modes. */
const CHOOSE_CLUSTER = ["kafka", "mode", "fit"];

/** Keeps the matches of a pattern from being read or inferred. */
const NAMES_ONLY: Extension = { findScenario: (argument) => ({ argument, file: "", text: "" }) };

/** Reads a scenario, and neither builds nor infers anything. Throws UsageError or ScenarioError. */
export function readWritten(
  argument: string,
  cwd: string,
  extensions: readonly Extension[],
): WrittenScenario {
  const read = extensions.find(({ readWritten }) => readWritten)?.readWritten;
  if (read !== undefined) return read(argument, cwd);
  const source = findScenario(argument, cwd);
  return { file: { ...parseText(source), isShipped: source.isShipped }, code: [] };
}

/** `pattern` is a scenario argument, which may match several files. Throws UsageError or ScenarioError. */
export function codeOfScenarios(
  pattern: string,
  cwd: string,
  { overrides = [], ...use }: ScenarioUse,
  extensions: readonly Extension[],
): NamedCode[] {
  const all = findScenarios(pattern, cwd, [NAMES_ONLY]).flatMap(({ argument }) => {
    const { file, code } = readWritten(argument, cwd, extensions);
    // A file's applications are built even if an override removes them.
    const forms = file.isShipped ? [overrides] : [[], overrides];
    return [...code, ...forms.flatMap((form) => codeOfFile(file, form, use, extensions))];
  });
  return distinct(all);
}

function codeOfFile(
  file: ScenarioFile,
  overrides: readonly Override[],
  use: CodeSource,
  extensions: readonly Extension[],
): NamedCode[] {
  const fields = ["stepCheck", ...extensions.flatMap(({ codeFields = [] }) => codeFields)];
  const mayBeCode = (path: string): boolean => {
    const plain = `${path.replace(/\[\d+\]/g, "")}.`;
    return fields.some((field) => plain.startsWith(`${field}.`) || `${field}.`.startsWith(plain));
  };
  try {
    const { scenario, drawn } = resolveScenario(file, "1", overrides, [], use.variant);
    const isFixed = drawn.every(({ path, value }) => typeof value === "number" || !mayBeCode(path));
    if (isFixed) return codeIn({ ...use, scenario }, extensions);
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
  }
  // Another seed may pick other code, or be valid where this one is not.
  const settings = [
    ...writtenAt(fields, file.value, ""),
    ...overrides
      .filter(({ key }) => !CHOOSE_CLUSTER.includes(key))
      .map(({ key, value }) => `${key}=${value}`),
  ];
  return [...codeIn(use, extensions), ...settings.map((name) => ({ kind: "setting", name }))];
}

/** Returns `field=value` for each of the fields that is written, in a list or a pick too. */
function writtenAt(fields: readonly string[], value: unknown, path: string): string[] {
  if (fields.includes(path)) return [`${path}=${JSON.stringify(value)}`];
  if (Array.isArray(value)) return value.flatMap((item) => writtenAt(fields, item, path));
  if (!isFields(value)) return [];
  return Object.entries(value).flatMap(([key, part]) =>
    writtenAt(fields, part, key === "pick" ? path : `${path}${path && "."}${key}`),
  );
}
