/**
 * What a terminal or a build log obeys: our own colours, not the text of users. Their scenarios, records
 * and applications may hold any character, also those that colour a screen, set its title, or begin a line
 * that GitHub's runner takes for a command.
 *
 * Our own escapes stand in the text as a character that nobody else has, until it leaves the program.
 */

const PRIVATE = 0xe000;
const PRIVATE_CHARACTERS = 6_400;
/** Drawn anew for each process, so that no file can hold it on purpose. */
const OWN = String.fromCharCode(PRIVATE + 2 * Math.floor((Math.random() * PRIVATE_CHARACTERS) / 2));

/** Stands for ESC in texts of our own. */
export const ESCAPE = OWN;
/** Begins a line that is a command to GitHub's runner. */
export const COMMAND = String.fromCharCode(OWN.charCodeAt(0) + 1);

/** All controls but line ends and tabs; those of eight bits are obeyed as well. */
const CONTROL = /\r(?!\n)|[^\P{Cc}\n\t\r]/gu;

/** The text with its controls to be read, as JSON writes them. */
export function visible(text: string): string {
  return text.replace(CONTROL, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** What is written at last: nothing is obeyed that is not ours. `github`: its runner reads along. */
export function leaving(text: string, github = false): string {
  const plain = visible(text).replaceAll(ESCAPE, "\x1b");
  if (!github) return plain.replaceAll(COMMAND, "");
  // An invisible blank between the colons: a reader sees the same.
  const tame = plain.replace(/^([^\S\n]*)([:#])([:#]\[?)/gm, "$1$2\u200b$3");
  return tame.replaceAll(COMMAND, "");
}
