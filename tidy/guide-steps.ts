/**
 * Reads a guide as the steps that its reader takes. Every fenced block must be one of these, so that
 * nothing in a guide goes untested:
 *
 * | Block | Step |
 * |---|---|
 * | `sh` | Each line is a command that exits with 0. After `<!-- exit N -->`, the last one exits with N |
 * | `text`, right after `sh` | An excerpt of the last command's output (see shown-output.ts) |
 * | `diff`, after a paragraph that ends in "in `FILE`:" | An edit of that file |
 * | Any other, after a paragraph that ends in "as `FILE`:" | A new file |
 */

export interface Command {
  readonly kind: "command";
  readonly line: string;
  readonly exitCode: number;
  readonly shown?: string;
}

export interface FileStep {
  readonly kind: "write" | "edit";
  readonly path: string;
  readonly text: string;
}

export type Step = Command | FileStep;

const BLOCK = /^```(\w*)\n([\s\S]*?)^```$/gm;

/** Throws if the guide has a block that is not a step. */
export function stepsOf(guide: string): Step[] {
  if (/^([ >]+```|~~~)/m.test(guide)) throw new Error("a block is indented or fenced with tildes");
  const steps: Step[] = [];
  let end = 0;
  for (const { 0: whole, 1: language, 2: text = "", index } of guide.matchAll(BLOCK)) {
    const prose = guide.slice(end, index).trim();
    end = index + whole.length;
    const last = steps.at(-1);
    const [, preposition, path = ""] = /\b(as|in)\s`([^`]+)`:$/.exec(prose) ?? [];
    if (language === "sh") {
      steps.push(...commandsOf(text, Number(/<!-- exit (\d+) -->$/.exec(prose)?.[1] ?? 0)));
    } else if (language === "text" && prose === "" && last?.kind === "command" && !last.shown) {
      steps[steps.length - 1] = { ...last, shown: text };
    } else if (preposition === (language === "diff" ? "in" : "as")) {
      steps.push({ kind: language === "diff" ? "edit" : "write", path, text });
    } else throw new Error(`this block is neither run, compared nor written:\n${whole}`);
  }
  if (guide.slice(end).includes("```")) throw new Error("the last block is malformed");
  return steps;
}

function commandsOf(block: string, lastExitCode: number): Command[] {
  const lines = block.trimEnd().split(/(?<!\\)\n/);
  return lines.map((line, i) => ({
    kind: "command",
    line,
    exitCode: i === lines.length - 1 ? lastExitCode : 0,
  }));
}

/** Applies a diff of one hunk, without headers. Throws unless its old lines occur exactly once. */
export function edited(file: string, diff: string): string {
  const side = (otherSign: string) =>
    diff
      .trimEnd()
      .split("\n")
      .filter((line) => !line.startsWith(otherSign))
      .map((line) => `\n${line.slice(1)}`)
      .join("");
  const parts = `\n${file}`.split(`${side("+")}\n`);
  if (parts.length !== 2) throw new Error(`this diff matches ${parts.length - 1} times:\n${diff}`);
  return parts.join(`${side("-")}\n`).slice(1);
}
