/** Turns the curl commands of a README or a script into requests, as curl would. */
import { headerOf, type Sample, sampleOf } from "./sample.ts";
import { type ReadFile, shellCommands } from "./shell-commands.ts";

const CURL = /\bcurl(?:\.exe)?(?=[ \t])/g;
/** Short options can share a dash, and the first one with a value takes the rest of the word. */
const SHORT_WITH_VALUE = /^-[a-zA-Z#]*?([AbcCdDeEFHKmoruUTwxXyYz])(.*)$/s;
const LONG_OPTIONS = [
  ...["request", "header", "data(?:-\\w+)?", "json", "form(?:-string)?", "url", "upload-file"],
  ...["user(?:-agent)?", "oauth2-bearer", "cookie(?:-jar)?", "referer", "cacert", "cert", "key"],
  ...["output", "write-out", "dump-header", "max-time", "connect-timeout", "retry(?:-delay)?"],
  ...["proxy", "resolve"],
];
const LONG_WITH_VALUE = new RegExp(`^--(${LONG_OPTIONS.join("|")})$`);
const LONG_NAMES: { readonly [letter: string]: string } = {
  X: "request",
  H: "header",
  d: "data",
  F: "form",
  b: "cookie",
  u: "user",
  T: "upload-file",
};
const ADDRESS = /^(https?:|localhost|\d+\.\d+\.|\$|[\w.-]*:\d+(\/|$))/;
const BOUNDARY = "trial-form-boundary";

type Option = readonly [name: string, value: string];

/** Returns the options by their long names. An address counts as `url`. */
function optionsOf(words: string[]): Option[] {
  const options: Option[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, letter, attached] = SHORT_WITH_VALUE.exec(word) ?? [];
    const name =
      letter === undefined ? LONG_WITH_VALUE.exec(word)?.[1] : (LONG_NAMES[letter] ?? letter);
    if (/^(--get|-[a-z]*G[a-z]*)$/.test(word)) options.push(["get", ""]);
    if (name !== undefined) options.push([name, attached || (words.shift() ?? "")]);
    else if (ADDRESS.test(word)) options.push(["url", word]);
  }
  return options;
}

function multipartOf(fields: readonly string[], read: ReadFile): string {
  const parts = fields.map((field) => {
    const [, name, sign, value = ""] = /^([^=]*)=([@<]?)(.*?)(?:;type=.*)?$/s.exec(field) ?? [];
    const file = sign === "@" ? `; filename="${value.split("/").at(-1)}"` : "";
    const head = `Content-Disposition: form-data; name="${name}"${file}`;
    return `--${BOUNDARY}\r\n${head}\r\n\r\n${sign ? read(value) : value}\r\n`;
  });
  return `${parts.join("")}--${BOUNDARY}--`;
}

function dataOf([name, value]: Option, read: ReadFile): string[] {
  if (name === "upload-file") return [read(value)];
  if (name === "data-urlencode") return [value.replace(/(?<=^[^=]*=).*/s, encodeURIComponent)];
  if (!/^(data|json)/.test(name)) return [];
  return [value.startsWith("@") && name !== "data-raw" ? read(value.slice(1)) : value];
}

function requestOf(options: readonly Option[], source: string, read: ReadFile): Sample[] {
  const all = (name: RegExp): string[] =>
    options.flatMap(([one, value]) => (name.test(one) ? value : []));
  const [url] = all(/^url$/);
  if (url === undefined) return [];
  const headers = [
    ...all(/^header$/),
    ...all(/^cookie$/).map((one) => `Cookie: ${one}`),
    ...all(/^user$/).map((one) => `Authorization: Basic ${one}`),
    ...all(/^oauth2-bearer$/).map((one) => `Authorization: Bearer ${one}`),
  ].map(headerOf);
  const data = options.flatMap((one) => dataOf(one, read)).join("&");
  if (all(/^get$/).length > 0) {
    const query = data === "" ? "" : `${url.includes("?") ? "&" : "?"}${data}`;
    return sampleOf({ method: "get", url: url + query, headers }, source);
  }
  const form = all(/^form/);
  const body = form.length > 0 ? multipartOf(form, read) : data;
  const isType = ([name]: readonly string[]): boolean => /^content-type$/i.test(name ?? "");
  const kept = form.length > 0 ? headers.filter((one) => !isType(one)) : headers;
  if (form.length > 0) kept.push(["Content-Type", `multipart/form-data; boundary=${BOUNDARY}`]);
  else if (/^\w+=/.test(body) && !kept.some(isType))
    kept.push(["Content-Type", "application/x-www-form-urlencoded"]);
  const usual = all(/^upload-file$/).length > 0 ? "put" : body === "" ? "get" : "post";
  return sampleOf({ method: all(/^request$/).at(-1) ?? usual, url, headers: kept, body }, source);
}

/** `read` returns the text of a file that a command names. */
export function curlSamples(text: string, source: string, read: ReadFile): Sample[] {
  return shellCommands(text, CURL, read).flatMap(({ words, input }) =>
    requestOf(optionsOf([...words]), source, (path) => (path === "-" ? input : read(path))),
  );
}
