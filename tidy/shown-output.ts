/**
 * Finds the output that a document shows for a command: the `text` block right after a `sh` block
 * with one command. A line of `...` stands for omitted output.
 */

export interface Shown {
  readonly command: string;
  readonly text: string;
}

const BLOCKS = /```sh\n(npx --no -- trial [^\n]*)\n```\n\n```text\n(?!npx )([\s\S]*?)```/g;
const LEFT_OUT = /^\s*\.\.\.$/;

export function shownIn(document: string): Shown[] {
  return [...document.matchAll(BLOCKS)].map(([, command = "", text = ""]) => ({ command, text }));
}

/**
 * The first shown line that the command does not print at that position, or null if all are printed
 * in order.
 */
export function missingLine(shown: string, printed: string): string | null {
  const lines = linesOf(printed);
  let at = 0;
  for (const part of partsOf(shown)) {
    const found = lines.findIndex(
      (_, i) => i >= at && part.every((line, j) => lines[i + j] === line),
    );
    if (found < 0) {
      return part.find((line) => !lines.includes(line, at)) ?? (part[0] as string);
    }
    at = found + part.length;
  }
  return null;
}

/** Updates a document's excerpts with the current output, keeping their lengths. */
export function rewritten(document: string, print: ReadonlyMap<string, string>): string {
  return document.replace(BLOCKS, (whole, command: string, text: string) => {
    const printed = print.get(command);
    if (printed === undefined) return whole;
    return whole.replace(text, () => refreshed(text, printed, command));
  });
}

/** Updates one excerpt with what its command has printed, keeping its length. */
export function refreshed(shown: string, printed: string, command: string): string {
  if (missingLine(shown, printed) === null) return shown;
  const lines = linesOf(printed);
  let at = 0;
  const parts = partsOf(shown).map((part) => {
    // A part starts at its previous first line, or else at the first line that resembles it.
    const same = lines.indexOf(part[0] as string, at);
    const found =
      same >= 0 ? same : lines.findIndex((line, i) => i >= at && alike(line, part[0] as string));
    if (found < 0) throw new Error(`${command} prints nothing like "${part[0]}"`);
    at = found + part.length;
    return lines.slice(found, at).join("\n");
  });
  const [first = "", last = ""] = [linesOf(shown)[0], linesOf(shown).at(-1)];
  const before = LEFT_OUT.test(first) ? "...\n" : "";
  const after = LEFT_OUT.test(last) ? "\n..." : "";
  return `${before}${parts.join("\n...\n")}${after}\n`;
}

function alike(line: string, former: string): boolean {
  const word = (text: string) => /^\s*\S+/.exec(text)?.[0];
  const words = (text: string) => text.trim().replaceAll(/\d+/g, "0");
  return word(line) === word(former) || words(line) === words(former);
}

function partsOf(shown: string): string[][] {
  const parts: string[][] = [[]];
  for (const line of linesOf(shown)) {
    if (LEFT_OUT.test(line)) parts.push([]);
    else parts.at(-1)?.push(line);
  }
  return parts.filter((part) => part.length > 0);
}

function linesOf(text: string): string[] {
  return text
    .trimEnd()
    .split("\n")
    .map((line) => line.trimEnd());
}
