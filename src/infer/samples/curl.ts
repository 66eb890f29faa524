/** Finds the curl commands in a README or a script. */
import { headerOf, type Sample, sampleOf } from "./sample.ts";

/** A command ends at the first line break or pipe outside quotes. */
const COMMAND = /\bcurl(?:\.exe)?((?:\\\r?\n|'[^']*'|"(?:\\[\s\S]|[^"\\])*"|[^\n'"|`])+)/g;
const WORD = /(?:'[^']*'|"(?:\\[\s\S]|[^"\\])*"|\\[\s\S]|[^\s'"\\])+/g;
const PART = /'([^']*)'|"((?:\\[\s\S]|[^"\\])*)"|\\([\s\S])/g;
const DATA = /^(-d|--data(-raw|-binary|-ascii|-urlencode)?|--json)$/;
const WITH_OTHER_VALUE = /^(-[oOuwAebcmFT]|--(output|user|write-out|cookie|max-time|form|retry))$/;

function wordsOf(command: string): string[] {
  const unquoted = (_: string, single?: string, double?: string, escaped?: string): string =>
    single ?? double?.replace(/\\(["\\$`])/g, "$1") ?? escaped ?? "";
  return (command.replace(/\\\n/g, " ").match(WORD) ?? []).map((word) =>
    word.replace(PART, unquoted),
  );
}

/** `read` returns the text of a file that a command names with `@`. */
export function curlSamples(
  text: string,
  source: string,
  read: (path: string) => string,
): Sample[] {
  return [...text.matchAll(COMMAND)].flatMap(([, command = ""]) => {
    const words = wordsOf(command).flatMap((word) => /^(-X)(\w+)$/.exec(word)?.slice(1) ?? word);
    const headers: [string, string][] = [];
    const data: string[] = [];
    let [method, url] = ["", ""];
    for (let word = words.shift(); word !== undefined; word = words.shift()) {
      if (word === "-X" || word === "--request") method = words.shift() ?? "";
      else if (word === "-H" || word === "--header") headers.push(headerOf(words.shift() ?? ""));
      else if (DATA.test(word))
        data.push((words.shift() ?? "").replace(/^@(.+)/, (_, path: string) => read(path)));
      else if (WITH_OTHER_VALUE.test(word)) words.shift();
      else if (url === "" && /^(https?:|localhost|127\.|0\.0\.0\.0|\$)/.test(word)) url = word;
    }
    const body = data.join("&");
    if (/^\w+=/.test(body) && !headers.some(([name]) => /^content-type$/i.test(name))) {
      headers.push(["Content-Type", "application/x-www-form-urlencoded"]);
    }
    return url === ""
      ? []
      : sampleOf({ method: method || (body === "" ? "get" : "post"), url, headers, body }, source);
  });
}
