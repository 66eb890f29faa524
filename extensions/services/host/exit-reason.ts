/** Finds the reason for an application's exit in its last output. */
import { WORKING_FOLDER } from "../../runtime/working-folder.ts";

export interface Line {
  readonly text: string;
  readonly stream: "out" | "err";
}

const LONGEST = 300;
// biome-ignore lint/suspicious/noControlCharactersInRegex: loggers color their output.
const COLOR = /\x1b\[[0-9;]*m/g;
const CAUSE = /^Caused by: (.+)/;
/** The first line of a Java or JavaScript stack trace, possibly after a logger's prefix. */
const EXCEPTION = /(?:^|\s)((?:[a-z]\w*\.)*\w*(?:Exception|Error)(?: \[\w+\])?: .+)/;
/** The first line of Go's report of a crash. */
const PANIC = /^((?:panic|fatal error): .+)/;
/** Go has no exceptions. Its loggers put the cause in a field. */
const LOGGED_ERROR = /\berr(?:or)?"?[:=] ?"((?:\\.|[^"\\])+)"/;
/** In a log of JSON lines, a message ends with its string or its first line. */
const REST_OF_STRING = /^(?:\\[^n]|[^"\\])*/;
/** A stack frame, or a line without a word. */
const FRAME = /^\s+(at |\.\.\. \d+ )|^[^\p{L}\p{N}]*$/u;
const UNBUILT = /Cannot find module '[^']*\/(dist|build)\//;

/** Spring Boot explains common failures under this heading, instead of printing a stack trace. */
function springDescription(texts: readonly string[]): string | undefined {
  const heading = texts.lastIndexOf("Description:");
  return heading < 0 ? undefined : texts.slice(heading + 1).find((text) => text.trim() !== "");
}

function lastMatch(texts: readonly string[], pattern: RegExp): string | undefined {
  const line = texts.findLast((text) => pattern.test(text)) ?? "";
  const match = pattern.exec(line)?.[1];
  return line.startsWith('{"') ? match?.match(REST_OF_STRING)?.[0] : match;
}

/** The innermost exception, or else the last line of error output, or else the exit code. */
export function exitReason(lines: readonly Line[], code: number): string {
  const plain = lines.map(({ text, stream }) => ({ text: text.replace(COLOR, ""), stream }));
  const texts = plain.map(({ text }) => text);
  const messages = plain.filter(({ text }) => !FRAME.test(text));
  const reason =
    springDescription(texts) ??
    lastMatch(texts, PANIC) ??
    lastMatch(texts, CAUSE) ??
    lastMatch(texts, EXCEPTION) ??
    messages.findLast(({ stream }) => stream === "err")?.text;
  if (reason !== undefined) return reason.trim().slice(0, LONGEST);
  const last = messages.at(-1)?.text.trim().slice(0, LONGEST);
  const output = last === undefined ? "and printed nothing" : `after printing "${last}"`;
  return `it exited with code ${code} ${output}`;
}

/** A frame of JavaScript, Go or Java, and one of Python. */
const SOURCE_LINE = /([\w./-]+\.(?:[cm]?[jt]s|go|java|kt)):(\d+)|File "([^"]+\.py)", line (\d+)/;
const LIBRARY_FILE = /node_modules|node:|-packages\/|\/lib\/python|\/pkg\/mod\/|\/src\/runtime\//;
const LIBRARY_CLASS = /at (java|jdk|sun|jakarta|org\.(spring|apache|hibernate))/;

/** The innermost frame of the user's own code in the last stack trace, as `file:line`, or null. */
export function placeOfFailure(lines: readonly Line[]): string | null {
  const texts = lines.map(({ text }) => text.replace(COLOR, ""));
  const start = texts.findLastIndex(
    (text) => /^(Caused by:|Traceback|panic:|\w*Error\b.*\S$)/.test(text) && text !== texts.at(-1),
  );
  const frames = texts
    .slice(Math.max(0, start))
    .filter((text) => /^\s/.test(text) && !LIBRARY_FILE.test(text) && !LIBRARY_CLASS.test(text))
    .map((text) => text.replace(`${WORKING_FOLDER}/`, ""))
    .flatMap((text) => SOURCE_LINE.exec(text)?.slice(1).filter(Boolean).join(":") ?? []);
  // Python prints the innermost frame last.
  return (frames[0]?.includes(".py:") ? frames.at(-1) : frames[0]) ?? null;
}

/** The last exception that was printed, with its file and line, or null. */
export function lastException(lines: readonly Line[]): string | null {
  const texts = lines.map(({ text }) => text.replace(COLOR, ""));
  const exception = (lastMatch(texts, EXCEPTION) ?? lastMatch(texts, LOGGED_ERROR))?.slice(
    0,
    LONGEST,
  );
  const place = placeOfFailure(lines);
  return exception === undefined ? null : `${exception}${place === null ? "" : ` (at ${place})`}`;
}

/** Adds what to do about a failure whose remedy is known. */
export function withAdvice(reason: string): string {
  return UNBUILT.test(reason)
    ? `${reason}. If that package is part of the project, build it first`
    : reason;
}
