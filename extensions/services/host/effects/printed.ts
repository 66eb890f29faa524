/** Tells an application's reports of work from its complaints. Only the former can be effects. */
import type { Line } from "../exit-reason.ts";

/** `aside` is error output that does not read like an error. */
export type Tone = "report" | "aside" | "error";

export interface Printed {
  readonly application: string;
  readonly text: string;
  readonly tone: Tone;
  readonly at: number;
}

/** How much of a line a result shows. */
export const LONGEST_QUOTE = 200;

// biome-ignore lint/suspicious/noControlCharactersInRegex: loggers color their output.
const COLOR = /\x1b\[[0-9;]*m/g;
const JSON_LEVEL = /"(?:level|levelname|severity)": *"?(\w+)/i;
const ERROR_LEVEL = /^(err|fatal|crit|severe|panic|[56]0$)/i;
const COMPLAINT =
  /(error|exception)\b|\b(fatal|severe|panic|fail(ed|ure|s)?|cannot|could not|unable to|invalid)\b/i;
/** librdkafka's lines start with a syslog level. It only warns about the records that it drops at exit. */
const LIBRDKAFKA_ERROR = /^%[0-3]\||^%4\|[\d.]+\|TERMINATE\|/;
const WARNING = /\bwarn(ing)?\b|^40$/i;
/** The loggers of Python and Go write everything to stderr. Go's own has a date and no level. */
const ROUTINE = /\b(INFO?|DEBUG)\b|\blevel=(info|debug)|^\d{4}\/\d\d\/\d\d \d\d:/;

export function toneOf({ text, stream }: Line): Tone {
  const plain = text.replace(COLOR, "");
  const level = plain.startsWith("{") ? JSON_LEVEL.exec(plain)?.[1] : undefined;
  if (level !== undefined) {
    if (ERROR_LEVEL.test(level)) return "error";
    return WARNING.test(level) ? "aside" : "report";
  }
  // A printed payload may have any word in it, and so may the name of a topic or a class.
  const message = plain.replace(/\{.*|[\w$]+\(.*=.*\)|\b[a-z]+([._-][a-z]+)+\b/g, "");
  if (COMPLAINT.test(message) || LIBRDKAFKA_ERROR.test(plain)) return "error";
  if (WARNING.test(message)) return "aside";
  return stream === "out" || ROUTINE.test(message) ? "report" : "aside";
}
