/**
 * Keeps users' text from controlling the terminal or a build log. Scenarios, records and
 * application output can contain escape sequences or GitHub workflow commands.
 *
 * Our own escapes are represented by private-use characters until the text is written. All other
 * control characters are then made visible.
 */

const PRIVATE = 0xe000;
const PRIVATE_CHARACTERS = 6_400;
/** Chosen at random per process, so that no input can contain it on purpose. */
const OWN = String.fromCharCode(PRIVATE + 2 * Math.floor((Math.random() * PRIVATE_CHARACTERS) / 2));

/** Placeholder for ESC in our own output. */
export const ESCAPE = OWN;
/** Marks a line as one of our own GitHub workflow commands. */
export const COMMAND = String.fromCharCode(OWN.charCodeAt(0) + 1);

/** All control characters except line endings and tabs, including the 8-bit ones. */
const CONTROL = /\r(?!\n)|[^\P{Cc}\n\t\r]/gu;

/** Escapes control characters the way JSON does. */
export function visible(text: string): string {
  return text.replace(CONTROL, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/**
 * Prepares text for output, so that only our own escapes take effect. `github` also neutralizes
 * workflow commands.
 */
export function leaving(text: string, github = false): string {
  const plain = visible(text).replaceAll(ESCAPE, "\x1b");
  if (!github) return plain.replaceAll(COMMAND, "");
  // A zero-width space between the colons disables the command without changing its look.
  const tame = plain.replace(/^([^\S\n]*)([:#])([:#]\[?)/gm, "$1$2\u200b$3");
  return tame.replaceAll(COMMAND, "");
}
