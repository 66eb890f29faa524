/** Finds the named values in a file, and tells which of them are credentials. */
import { isCredentialName } from "../../../src/scenario/applications/secret-references.ts";
import { withEnvFile } from "../../settings-files/containers/env-file.ts";
import { interpolate } from "../../settings-files/text/variables.ts";

export interface NamedValue {
  readonly name: string;
  readonly value: string;
  /** Counts the different values of this name, from 1. */
  readonly nth: number;
}

type Pair = readonly [name: string, value: string];

const DOCUMENT = /\.(ya?ml|json|http|rest|md|adoc|txt|sh|java|kt|py|go|[cm]?[jt]s)$|Makefile$/;
/** A line of YAML, a header, or a variable of a .http file. */
const LINE = /^[ \t]*(?:- +|@|export +)?([\w.-]+) *[:=] *(?:"(.*)"|'(.*)'|(\S.*?))(?: +#.*)? *$/gm;
const QUOTED_PAIR = /(["'])([\w.-]+)(?:: *|=)((?:(?!\1).)+)\1/g;
const QUOTED_VALUE = /([\w.-]+)\\?"? *: *\\?"((?:\\[^"]|[^"\\\n])*)\\?"/g;
const BARE_VALUE = /([\w.-]+)(?:=|: +)([^\s&"',}]+)/g;
const POSTMAN_PAIR = /"key": *"([\w.-]+)",\s*"value": *"([^"\n]*)"/g;

/** The `user:password` of `curl -u`, or of a Basic header that is not encoded yet. */
const LOGIN =
  /(?:\s(?:-[a-zA-Z]*u *|--user +)|\bBasic +)(?:"([^"\n]*:[^"\n]*)"|'([^'\n]*:[^'\n]*)'|([^\s"'`]*:[^\s"'`]+))/g;
const LOGIN_NAME = "basic-auth";

const URL_PASSWORD = /:\/\/[^\s/:@]*:([^\s/@]+)@/;
const RANDOM_LOOKING = /^(?=.*\d)(?=.*[a-z])[\w+/=-]{12,}$/i;

function pairsOfDocument(text: string): Pair[] {
  const all = (form: RegExp, skipped = 0): Pair[] =>
    [...text.matchAll(form)].map((match) => {
      const [name = "", ...values] = match.slice(1 + skipped);
      return [name, values.find((one) => one !== undefined) ?? ""];
    });
  const named = [LINE, QUOTED_VALUE, POSTMAN_PAIR, QUOTED_PAIR, BARE_VALUE].flatMap((form) =>
    all(form, form === QUOTED_PAIR ? 1 : 0),
  );
  const logins = [...text.matchAll(LOGIN)].map(
    ([, a, b, c]): Pair => [LOGIN_NAME, a ?? b ?? c ?? ""],
  );
  return [...named, ...logins];
}

/** A file that is not a known kind of document is read as Compose reads a `.env` file. */
export function namedValues(path: string, text: string): NamedValue[] {
  const pairs = DOCUMENT.test(path)
    ? pairsOfDocument(text.replaceAll("\r\n", "\n"))
    : (Object.entries(withEnvFile(text, {})) as Pair[]);
  const seen = new Map<string, string[]>();
  return pairs.flatMap(([name, written]) => {
    const value = /\.ya?ml$/.test(path) ? interpolate(written, {}, "compose").text : written;
    const earlier = seen.get(name) ?? [];
    if (earlier.includes(value)) return [];
    seen.set(name, [...earlier, value]);
    return { name, value, nth: earlier.length + 1 };
  });
}

/** True if the name, or the form of the value, says that it grants access. */
export function isCredential(name: string, value: string): boolean {
  return isCredentialName(name) || URL_PASSWORD.test(value);
}

/**
 * The texts that earlier releases masked, and that checks still do not see. A short word is left alone: masking the password `postgres`
 * would garble every message about that database.
 */
export function credentialsIn(name: string, value: string): string[] {
  if (!isCredential(name, value) && !RANDOM_LOOKING.test(value)) return [];
  const parts =
    URL_PASSWORD.exec(value)?.slice(1) ?? value.replace(/^(Bearer|Basic) +/i, "").split("\n");
  if (name === LOGIN_NAME) parts.push(value.slice(value.indexOf(":") + 1));
  return parts.filter((one) => one.length >= 6 && !/^[a-z]{1,8}$/.test(one));
}
