/** Reads a login module's options from `sasl.jaas.config` or from a JAAS file. */

const TOKEN =
  /\/\*[\s\S]*?(?:\*\/|$)|\/\/.*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[{};=]|(?:(?!\/[/*])[^\s{};="'])+/g;
const FILE_OPTION = /-Djava\.security\.auth\.login\.config==?["']?(?:file:(?:\/\/)?)?([^\s"']+)/g;

/** Returns the JAAS file that these options of a JVM name. */
export function jaasFileIn(javaOptions: string): string | undefined {
  return [...javaOptions.matchAll(FILE_OPTION)].at(-1)?.[1];
}

/** Returns the options of the first login module. In a file, that is the first one of `entry`. */
export function loginOptions(text: string, entry?: string): Map<string, string> {
  const tokens = (text.match(TOKEN) ?? []).filter((token) => !/^\/[/*]/.test(token));
  const start =
    entry === undefined
      ? 0
      : tokens.findIndex((token, i) => unquoted(token) === entry && tokens[i + 1] === "{");
  const options = new Map<string, string>();
  if (start < 0) return options;
  for (let i = start; i < tokens.length && tokens[i] !== ";"; i++) {
    if (tokens[i] === "=") options.set(unquoted(tokens[i - 1]), unquoted(tokens[i + 1]));
  }
  return options;
}

function unquoted(token = ""): string {
  return /^["']/.test(token) ? token.slice(1, -1).replace(/\\(.)/g, "$1") : token;
}
