/** Reads from SQL statements how they change a column. */
import { bareTable, codeOf, writesIn } from "../neighbors/statements.ts";

/** A write either plainly adds to a value, or else may replace it, keep it or build on it. */
export type Change = "adds" | "writes";

const ASSIGNMENTS = /\b(?:set|key update) /g;
const END_OF_LIST = /^( (where|from|returning)\b|;)/;
const ARITHMETIC = /[+*]|-(?!>)|\bdate_add\b/;
const CONDITION = /\b(case|if|greatest|least|select)\b/;
/** The server makes up such a value, so it cannot contain the earlier one. */
const GENERATED = /\b(nextval|random|rand|now|clock_timestamp|current_timestamp)\b/;

const normalized = (statement: string): string =>
  codeOf(statement).toLowerCase().replace(/["`]/g, "");

const wordsIn = (code: string): string[] => code.match(/\w+/g) ?? [];

/** Splits the text after `set` at the commas outside parentheses, up to the end of that clause. */
function listAt(code: string): string[] {
  const parts = [""];
  let depth = 0;
  for (let at = 0; at < code.length; at++) {
    const character = code[at] as string;
    if (character === "(") depth++;
    if (character === ")") depth--;
    if (depth < 0 || (depth === 0 && END_OF_LIST.test(code.slice(at, at + 12)))) break;
    if (character === "," && depth === 0) parts.push("");
    else parts[parts.length - 1] += character;
  }
  return parts;
}

export const writesTable = (statement: string, table: string): boolean =>
  writesIn(statement).some((write) => bareTable(write) === table);

/** Returns null if the statement leaves the column of existing rows alone, or only stamps it. */
export function changeOf(statement: string, table: string, column: string): Change | null {
  if (!writesTable(statement, table)) return null;
  const code = normalized(statement);
  // A command of MongoDB has only its verb and its collection.
  if (wordsIn(code).length <= 2) return code.startsWith("delete") ? null : "writes";
  const assignments = [...code.matchAll(ASSIGNMENTS)]
    .flatMap(({ index, 0: keyword }) => listAt(code.slice(index + keyword.length)))
    .map((assignment) => assignment.split(/=(.*)/));
  const [, value] = assignments.find(([target = ""]) => wordsIn(target).includes(column)) ?? [];
  if (value === undefined) {
    const isInserted = assignments.length === 0 && /\b(insert|replace) into\b/.test(code);
    return isInserted ? "writes" : null;
  }
  const stored = value.replace(/\b(excluded|new)\.\w+|\bvalues ?\(\w+\)/g, "");
  if (!wordsIn(stored).includes(column)) return GENERATED.test(value) ? null : "writes";
  const isPlainSum = ARITHMETIC.test(stored) && !CONDITION.test(stored) && !stored.includes("->");
  return isPlainSum && writesIn(statement).length === 1 ? "adds" : "writes";
}
