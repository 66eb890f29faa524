/** Describes SQL statements for logs, messages and steps. */

/** Shortens a statement to one line. */
export function brief(sql: string): string {
  const line = sql.replace(/\s+/g, " ").trim();
  return line.length <= 80 ? line : `${line.slice(0, 77)}...`;
}

/** Describes a committed transaction by its statements, without those that only control it. */
export function describeTransaction(statements: readonly string[]): string {
  return statements
    .map(brief)
    .filter((sql) => !/^(begin|start|commit|set)\b/i.test(sql))
    .join("; ");
}

/** A statement that writes, in SQL or as a MongoDB command. */
const STATEMENT =
  /(?<!\b(?:do|for|key|on|then) )\b(insert|update|delete|merge|replace|findAndModify)(?: ignore| into| from| only)* ([\w."`]*[\w"`])(?=[ (;]|$)/gi;
const LITERAL_OR_COMMENT = /'[^'\\]*(?:\\.[^'\\]*)*(?:'|$)|--[^\n]*|\/\*.*?\*\//gs;

/** Returns a statement on one line, without its literals and comments. */
export const codeOf = (statement: string): string =>
  statement.replace(LITERAL_OR_COMMENT, " ").replace(/\s+/g, " ");

/** Returns each verb that writes together with its table, such as `update stock`. */
export function writesIn(statement: string): string[] {
  return [...codeOf(statement).matchAll(STATEMENT)].map(
    ([, verb = "", table = ""]) => `${verb.toLowerCase()} ${table.replace(/["`]/g, "")}`,
  );
}

/** The name of a table or of its place, without the schema. */
export const bareTable = (table: string): string => table.replace(/.*[ .]/, "").toLowerCase();

const ROUTINE = /^(select|call) (?:.*? from )?([\w."`]+) ?\(/i;

/** Names a request without its values: by its last write, the routine that it calls, or its first word. */
export function requestName(statement: string): string {
  const code = brief(statement.replace(LITERAL_OR_COMMENT, " "));
  const [, verb, routine] = ROUTINE.exec(code) ?? [];
  const name = routine === undefined ? /^\w*/.exec(code)?.[0] : `${verb} ${routine}`;
  return writesIn(statement).at(-1) ?? name ?? "";
}
