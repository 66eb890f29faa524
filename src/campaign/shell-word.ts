/** Quoting for commands that users copy and paste. */

/** Double quotes mean the same in POSIX shells, cmd.exe and PowerShell, unless they hold one of these. */
const SPECIAL_IN_QUOTES = /["$`\\!]/;

/** A report's page runs in a browser, which has no process. */
const IS_WINDOWS = (globalThis as { process?: { platform: string } }).process?.platform === "win32";

/** Quotes `text` for this platform's shells, if needed. */
export function shellWord(text: string): string {
  return IS_WINDOWS ? windowsWord(text) : posixWord(text);
}

export function posixWord(text: string): string {
  if (/^[A-Za-z0-9_./:=@%+,-]+$/.test(text)) return text;
  return SPECIAL_IN_QUOTES.test(text) ? `'${text.replaceAll("'", "'\\''")}'` : `"${text}"`;
}

/** Outside quotes, PowerShell reads `a,b` as a list, `@a` as a variable, and `-a.b` as two words. */
export function windowsWord(text: string): string {
  if (/^(?!-\w.*[.:])[A-Za-z0-9_./:=+-]+$/.test(text)) return text;
  // A program splits its own command line, and takes backslashes before a quote as escapes.
  return `"${text.replace(/\\+(?="|$)/g, "$&$&").replaceAll('"', '""')}"`;
}
