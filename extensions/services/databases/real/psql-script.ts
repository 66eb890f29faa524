/** Splits a SQL file into statements as psql does, including the psql commands that init scripts use. */
import { SetupError } from "./server-kind.ts";

export type ScriptStep =
  | { readonly kind: "connect"; readonly database: string; readonly user: string | undefined }
  /** `data` is the input of `COPY ... FROM stdin`. */
  | { readonly kind: "sql"; readonly sql: string; readonly data?: string }
  /** A query whose results are statements to run (`\gexec`). */
  | { readonly kind: "generate"; readonly sql: string };

const TOKEN = new RegExp(
  [
    /--.*/,
    /[eE]'(?:[^'\\]|\\[\s\S]|'')*'/,
    /'[^']*'/,
    /"[^"]*"/,
    /(\$(?:[A-Za-z_]\w*)?\$)[\s\S]*?\1/,
    /\\.*/,
    /\w[\w$]*/,
    /\/\*/,
    /[\s\S]/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "y",
);
/** Commands that only affect psql's own output and error handling. */
const IGNORED =
  /^\\(echo|restrict|unrestrict|timing|pset|set\s+(ON_ERROR_STOP|VERBOSITY|QUIET|ECHO))\b/;
const ROUTINE = /^\s*create\s+(or\s+replace\s+)?(function|procedure)\b/i;
const COPY_IN = /^\s*copy\b[\s\S]*\bfrom\s+stdin\b/i;

/** Throws SetupError at a psql command that is not supported. */
export function stepsOfScript(text: string): ScriptStep[] {
  const steps: ScriptStep[] = [];
  let sql = "";
  /** Open parentheses and `BEGIN ATOMIC` blocks, inside which a semicolon ends nothing. */
  let depth = 0;
  const take = () => {
    const taken = sql.trim();
    sql = "";
    return taken;
  };
  for (let at = 0; at < text.length; ) {
    TOKEN.lastIndex = at;
    const [token] = TOKEN.exec(text) as RegExpExecArray;
    at += token.length;
    if (token === "/*" || token.startsWith("--")) {
      if (token === "/*") at = endOfComment(text, at);
      sql += " ";
    } else if (/^\\gexec\b/.test(token)) steps.push({ kind: "generate", sql: take() });
    else if (token.startsWith("\\")) steps.push(...stepsOfCommand(token));
    else if (token !== ";" || depth > 0) {
      if (token === "(") depth++;
      else if (token === ")") depth--;
      else if (/^(begin|case|end)$/i.test(token) && ROUTINE.test(sql))
        depth += /^end$/i.test(token) ? -1 : 1;
      sql += token;
    } else if (COPY_IN.test(sql)) {
      const [all, data = ""] = /^.*\r?\n?([\s\S]*?)(?:^\\\.\r?$|$(?![\s\S]))/m.exec(
        text.slice(at),
      ) as RegExpExecArray;
      steps.push({ kind: "sql", sql: take(), data });
      at += all.length;
    } else steps.push({ kind: "sql", sql: take() });
  }
  steps.push({ kind: "sql", sql: take() });
  return steps.filter((step) => step.kind === "connect" || step.sql !== "");
}

/** Block comments nest in Postgres. */
function endOfComment(text: string, from: number): number {
  let depth = 1;
  for (const { 0: mark, index } of text.slice(from).matchAll(/\/\*|\*\//g)) {
    depth += mark === "/*" ? 1 : -1;
    if (depth === 0) return from + index + mark.length;
  }
  return text.length;
}

function stepsOfCommand(line: string): ScriptStep[] {
  if (IGNORED.test(line)) return [];
  const [name, database, user] = line.replace(/[";]/g, "").trim().split(/\s+/);
  if ((name === "\\c" || name === "\\connect") && database !== undefined && !/^-/.test(database)) {
    return [{ kind: "connect", database, user }];
  }
  throw new SetupError(`the psql command ${line.trim()} is not supported`);
}
