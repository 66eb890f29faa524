/** Parses a shell script, to tell its commands from comments and text, and to see which always run. */
import { type AndOr, type Command, forEachChild, parse, type SyntaxNode } from "unbash";

interface Span {
  readonly pos: number;
  readonly end: number;
}

export interface ShellCommand extends Span {
  /** Without quotes. Empty if the command only assigns variables. */
  readonly words: readonly string[];
  /** True if its output may go to a file or to another command. */
  readonly isCaptured: boolean;
}

const SHELL = /^(\S*\/)?(ba|da|a)?sh$/;
const LAUNCHER = /^\s*(\S*\/)?(env )?(ba|da|a)?sh\s+(-\w*o \w+\s+|-[\w-]+\s+)*/;
const BRANCHING = ["If", "Case", "For", "ArithmeticFor", "While", "Select"];
const CAPTURING = ["Pipeline", "Redirected", "CommandExpansion", "ProcessSubstitution"];
const TESTS = ["[", "test", "grep", "false"];

/** Removes the `sh -c` before a container's script, which is quoted unless it was an item of a list. */
export function withoutLauncher(text: string): string {
  const script = text.replace(LAUNCHER, "");
  const first = /^\s*["']/.test(script) ? parse(script).commands[0]?.command : undefined;
  return first?.type === "Command" && first.name
    ? first.name.value + script.slice(first.name.end)
    : script;
}

/** Where a node stands. `offset` is the position of the nested script that it belongs to. */
interface Context {
  readonly offset: number;
  readonly isConditional: boolean;
  readonly isCaptured: boolean;
}

export class ShellScript {
  readonly commands: ShellCommand[] = [];
  readonly #text: string;
  readonly #conditional: Span[] = [];
  readonly #words: Span[] = [];
  readonly #uncalled: { name: string; body: SyntaxNode; offset: number }[] = [];

  constructor(text: string) {
    this.#text = text;
    this.#read(text, { offset: 0, isConditional: false, isCaptured: false });
    // A trap or another script may still call these functions.
    for (let next = this.#uncalled.pop(); next; next = this.#uncalled.pop())
      this.#visit(next.body, { offset: next.offset, isConditional: true, isCaptured: false });
  }

  /** True if the script may not run what is at this position. */
  isConditional(position: number): boolean {
    return covers(this.#conditional, position);
  }

  /** Replaces the comments with spaces, so that positions stay valid. */
  withoutComments(): string {
    return this.#text.replace(/.+/g, (row: string, start: number) => {
      const comment = [...row.matchAll(/(?<=^|[\s;])#/g)].find(
        ({ index }) => !covers(this.#words, start + index),
      );
      return row.slice(0, comment?.index).padEnd(row.length);
    });
  }

  #read(text: string, context: Context): void {
    const script = parse(text);
    const { offset } = context;
    for (const { pos } of script.errors ?? [])
      this.#conditional.push({ pos: offset + pos, end: offset + text.length });
    this.#visit(script, context);
  }

  #visit(node: SyntaxNode, outer: Context): void {
    const { offset } = outer;
    const context = {
      offset,
      isConditional: outer.isConditional || BRANCHING.includes(node.type),
      isCaptured: outer.isCaptured || CAPTURING.includes(node.type),
    };
    const span = { pos: offset + node.pos, end: offset + node.end };
    if (context.isConditional) this.#conditional.push(span);
    if (node.type === "Word" || node.type === "HereDocBody") this.#words.push(span);
    if (node.type === "Function")
      this.#uncalled.push({ name: node.name.value, body: node.body, offset });
    else if (node.type === "AndOr") this.#visitChain(node, context);
    else if (node.type === "Command") this.#visitCommand(node, span, context);
    else forEachChild(node, (child) => this.#visit(child, context));
  }

  /** A step before `&&` is expected to succeed, unless it is a test. */
  #visitChain({ commands, operators }: AndOr, context: Context): void {
    let isGuarded = context.isConditional;
    for (const [i, step] of commands.entries()) {
      this.#visit(step, { ...context, isConditional: isGuarded || operators[i - 1] === "||" });
      isGuarded ||= isTest(step);
    }
  }

  #visitCommand(node: Command, span: Span, context: Context): void {
    const parts = node.name ? [node.name, ...node.args] : [];
    const words = parts.map((part) => (part.type === "Word" ? part.value : part.text));
    const shell = words[0] === "echo" ? -1 : words.findIndex((word) => SHELL.test(word));
    const nested = shell >= 0 && /^-\w*c/.test(words[shell + 1] ?? "") && parts[shell + 2];
    if (nested && /^(["']).*\1$/s.test(nested.text)) {
      this.#read(nested.text.slice(1, -1), { ...context, offset: context.offset + nested.pos + 1 });
      return;
    }
    const isRedirected = node.redirects.some(({ operator }) => operator !== ">&");
    this.commands.push({ ...span, words, isCaptured: context.isCaptured || isRedirected });
    forEachChild(node, (child) => this.#visit(child, context));
    const called = this.#uncalled.findLastIndex(({ name }) => name === words[0]);
    for (const { body, offset } of called < 0 ? [] : this.#uncalled.splice(called, 1))
      this.#visit(body, { ...context, offset });
  }
}

function covers(spans: readonly Span[], position: number): boolean {
  return spans.some(({ pos, end }) => pos <= position && position < end);
}

function isTest(node: SyntaxNode): boolean {
  if (node.type === "Pipeline") return node.prefixes.length > 0 || node.commands.some(isTest);
  if (node.type === "Command") return TESTS.includes(node.name?.value ?? "");
  return node.type === "TestCommand" || node.type === "ArithmeticCommand";
}
