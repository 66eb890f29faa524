/** Finds the calls of a program in a README or a script, and expands their words as Bash would. */
import { type Command, forEachChild, parse, type SyntaxNode, type WordPart } from "unbash";

export interface ShellCommand {
  /** The arguments, without quotes. */
  readonly words: readonly string[];
  readonly input: string;
}

export type ReadFile = (path: string) => string;

/** A command is parsed without the rest of its document, which may be prose. */
const LONGEST_COMMAND = 20_000;
const ASSIGNMENT = /^[ \t]*(?:\$ +|export +)?([A-Za-z_]\w*)=(.*)/gm;
/** The start of a line that pipes text into the program. */
const FEEDER = /\b(?:echo|printf|cat) .*\| *$/;

function commandsIn(node: SyntaxNode): Command[] {
  if (node.type === "Command") return [node];
  const found: Command[] = [];
  forEachChild(node, (child) => found.push(...commandsIn(child)));
  return found;
}

class Shell {
  readonly #variables = new Map<string, string>();
  readonly #read: ReadFile;

  /** Takes the variables from the text that precedes a command. */
  constructor(before: string, read: ReadFile) {
    this.#read = read;
    for (const [, name = "", value] of before.matchAll(ASSIGNMENT)) {
      const [word] = commandsIn(parse(`echo ${value}`))[0]?.args ?? [];
      if (word?.type === "Word") this.#variables.set(name, this.#expanded(word));
    }
  }

  wordsOf({ args }: Command): string[] {
    return args.map((word) => (word.type === "Word" ? this.#expanded(word) : word.text));
  }

  /** Returns undefined if the input is not redirected. */
  inputOf({ redirects }: Command): string | undefined {
    const inputs = redirects.flatMap((one) => {
      if (one.type === "HereDoc")
        return this.#expanded({ value: one.body.text, parts: one.body.parts });
      if (one.target === undefined) return [];
      if (one.type === "HereString") return this.#expanded(one.target);
      return one.operator === "<" ? this.#read(this.#expanded(one.target)) : [];
    });
    return inputs.at(-1);
  }

  /** Nothing is run. A program that makes up a value becomes a placeholder. */
  outputOf(command: Command | undefined): string | undefined {
    if (command === undefined) return undefined;
    const words = this.wordsOf(command).filter((word) => !/^-[en]+$/.test(word));
    const name = command.name?.value;
    if (name === "uuidgen") return "{{uuid}}";
    if (name === "date" && words[0]?.startsWith("+%s")) return "{{integer}}";
    if (name === "echo" || name === "printf") return words.join(" ");
    if (name === "cat") return this.inputOf(command) ?? words.map(this.#read).join("");
    return undefined;
  }

  #expanded(word: {
    readonly value: string;
    readonly parts?: readonly WordPart[] | undefined;
  }): string {
    return word.parts?.map((part) => this.#part(part)).join("") ?? word.value;
  }

  /** A part that cannot be expanded stays as it is written. */
  #part(part: WordPart): string {
    switch (part.type) {
      case "DoubleQuoted":
      case "LocaleString":
        return this.#expanded({ value: "", parts: part.parts });
      case "SimpleExpansion":
        return this.#variable(part.text.slice(1)) ?? part.text;
      case "ParameterExpansion": {
        const { parameter, operation } = part;
        const fallback =
          operation?.type === "Default" ? this.#expanded(operation.operand) : part.text;
        return this.#variable(parameter) ?? fallback;
      }
      case "CommandExpansion":
        return this.outputOf(part.script && commandsIn(part.script)[0])?.trimEnd() ?? part.text;
      default:
        return "value" in part ? part.value : part.text;
    }
  }

  /** `i` is the counter of a loop. */
  #variable(name: string): string | undefined {
    return /^(RANDOM|i)$/.test(name) ? "{{integer}}" : this.#variables.get(name);
  }
}

/** `program` matches the program's name, and must be global. */
export function shellCommands(text: string, program: RegExp, read: ReadFile): ShellCommand[] {
  return [...text.matchAll(program)].flatMap(({ index }) => {
    const lineStart = text.lastIndexOf("\n", index) + 1;
    const start = text.slice(lineStart, index);
    const feeder = FEEDER.exec(start)?.[0] ?? "";
    const isInline = (start.match(/`+/g) ?? []).length % 2 === 1;
    const [source = ""] = text
      .slice(index - feeder.length, index + LONGEST_COMMAND)
      .split(isInline ? "`" : /^[ \t]*(?:```|~~~)/m);
    // Documents often have spaces after a backslash, or a caret in its place for Windows.
    const commands = commandsIn(parse(source.replace(/(?:\\| \^)[ \t]*\n/g, "\\\n")));
    const [before, command] = feeder === "" ? [undefined, ...commands] : commands;
    if (command === undefined) return [];
    const shell = new Shell(text.slice(0, lineStart), read);
    return {
      words: shell.wordsOf(command),
      input: shell.inputOf(command) ?? shell.outputOf(before) ?? "",
    };
  });
}
