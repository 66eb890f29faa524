/** Quoting for commands that users copy and paste. */

/** Quotes `text` for a POSIX shell if needed. */
export function shellWord(text: string): string {
  return /^[A-Za-z0-9_./:=@%+,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
