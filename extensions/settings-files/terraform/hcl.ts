/** Parses Terraform's language into blocks whose attributes can be evaluated. */
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import type { Tree } from "../text/tree.ts";
import {
  COMPUTED,
  isNull,
  isUnknown,
  list,
  map,
  member,
  operate,
  pairsOf,
  scalar,
  UNKNOWN,
} from "./hcl-values.ts";

export interface Scope {
  /** Resolves the start of a reference, such as `var.size` or `each.key`. Removes the names that it uses. */
  resolve(names: string[]): Tree;
  call(name: string, values: readonly Tree[]): Tree;
}

export type Expression = (scope: Scope) => Tree;

export interface Block {
  /** The type and labels, such as `resource`, `kafka_topic` and the name. */
  readonly words: readonly string[];
  readonly line: number;
  readonly attributes: ReadonlyMap<string, Expression>;
  readonly blocks: readonly Block[];
}

export interface HclFile extends Block {
  readonly file: string;
}

/** Returns a scope with additional names. */
export function within(scope: Scope, bound: ReadonlyMap<string, Tree>): Scope {
  return {
    call: scope.call,
    resolve: (names) =>
      bound.has(names[0] ?? "") ? (bound.get(names.shift() ?? "") as Tree) : scope.resolve(names),
  };
}

/**
 * The line that a value gets. With `none` it is 0, which suits a file that the user did not name. With
 * `origin`, a value that was passed in keeps its line, which suits a module.
 */
type Lines = "none" | "attribute" | "origin";

/** Throws ScenarioError. */
export function parseHcl(text: string, file: string, lines: Lines): HclFile {
  return { ...new Parser(text, file, lines).body([], /$/y), file };
}

/** Parses a file for `templatefile`. Throws ScenarioError. */
export function parseTemplate(text: string, file: string): Expression {
  return new Parser(text, file, "none").template(/$/y, false);
}

/** From the lowest precedence to the highest. */
const OPERATORS = [/\|\|/y, /&&/y, /[=!]=/y, /[<>]=?/y, /[+-]/y, /[*/%]/y];
const NAME = /[\p{L}_][\p{L}\w-]*(::[\w-]+)*/uy;
const SPACE = /([ \t\uFEFF]|(#|\/\/).*|\/\*[\s\S]*?\*\/)*/y;
const SPACE_AND_LINES = /(\s|(#|\/\/).*|\/\*[\s\S]*?\*\/)*/y;
const ESCAPES: { readonly [letter: string]: string } = { n: "\n", t: "\t", r: "\r" };

class Parser {
  readonly #text: string;
  readonly #file: string;
  readonly #lines: Lines;
  #at = 0;
  #line = 1;
  /** A line break ends an expression, except in brackets. */
  #isBracketed = false;

  constructor(text: string, file: string, lines: Lines) {
    this.#text = text;
    this.#file = file;
    this.#lines = lines;
  }

  body(words: readonly string[], end: RegExp): Block {
    const [attributes, blocks, line] = [new Map<string, Expression>(), [] as Block[], this.#here()];
    while (this.#afterLines(end) === null) {
      const [name, start] = [this.#expect(NAME), this.#here()];
      if (this.#take(/=/y) !== null) {
        attributes.set(name, onItsLine(this.#expression(), start, this.#lines));
        continue;
      }
      const labels = [name];
      while (this.#take(/\{/y) === null)
        labels.push(this.#expect(/"[^"\n]*"|[\w-]+/y).replaceAll('"', ""));
      blocks.push(this.body(labels, /\}/y));
    }
    return { words, line, attributes, blocks };
  }

  template(end: RegExp, hasEscapes: boolean): Expression {
    const parts: (string | Expression)[] = [];
    let hasDirective = false;
    while (this.#raw(end) === null) {
      if (this.#raw(/\$\{~?/y) !== null) {
        parts.push(this.#bracketed(true, () => this.#closed(this.#expression(), /~?\}/y)));
      } else if (this.#raw(/%\{[^}]*\}/y) !== null) hasDirective = true;
      else {
        const text =
          this.#raw(
            hasEscapes ? /[$%]{2}\{|\\.|[^"\\$%\n]+|[$%]/y : /[$%]{2}\{|[^$%\n]+|[\s\S]/y,
          ) ?? this.#fail();
        const isEscape = hasEscapes && text.startsWith("\\");
        parts.push(
          isEscape
            ? (ESCAPES[text.slice(1)] ?? text.slice(1))
            : text.replace(/^[$%]([$%]\{)$/, "$1"),
        );
      }
    }
    const [only] = parts;
    if (hasDirective) return () => UNKNOWN;
    if (parts.length === 1 && typeof only === "function") return only;
    return (scope) =>
      scalar(
        parts
          .map((part) => (typeof part === "string" ? part : (part(scope).text ?? COMPUTED)))
          .join(""),
      );
  }

  #expression(): Expression {
    const condition = this.#binary(0);
    if (this.#take(/\?/y) === null) return condition;
    const [yes, no] = [this.#closed(this.#expression(), /:/y), this.#expression()];
    return (scope) => {
      const { text } = condition(scope);
      if (text === "true" || text === "false") return (text === "true" ? yes : no)(scope);
      return UNKNOWN;
    };
  }

  #binary(level: number): Expression {
    const pattern = OPERATORS[level];
    if (pattern === undefined) return this.#unary();
    let left = this.#binary(level + 1);
    for (let found = this.#take(pattern); found !== null; found = this.#take(pattern)) {
      const [operator, a, b] = [found, left, this.#binary(level + 1)];
      left = (scope) => operate(operator, a(scope), b(scope));
    }
    return left;
  }

  #unary(): Expression {
    const sign = this.#afterLines(/[!-]/y);
    if (sign === null) return this.#postfix(this.#primary());
    const inner = this.#unary();
    return (scope) =>
      sign === "!"
        ? operate("==", scalar(false), inner(scope))
        : operate("-", scalar(0), inner(scope));
  }

  #postfix(base: Expression): Expression {
    if (this.#take(/\[\*\]|\.\*/y) !== null) {
      const rest = this.#postfix((scope) => scope.resolve(["*"]));
      return (scope) => {
        const value = base(scope);
        const each = (item: Tree) => rest(within(scope, new Map([["*", item]])));
        return isUnknown(value)
          ? UNKNOWN
          : list((value.items ?? (isNull(value) ? [] : [value])).map(each));
      };
    }
    const step = this.#take(/\.[\p{L}\w-]+|\[/uy);
    if (step === null) return base;
    const key =
      step === "["
        ? this.#bracketed(true, () => this.#closed(this.#expression(), /\]/y))
        : () => scalar(step.slice(1));
    return this.#postfix((scope) => member(base(scope), key(scope)));
  }

  #primary(): Expression {
    const number = this.#take(/\d+(\.\d+)?(e[+-]?\d+)?/iy);
    if (number !== null) return () => scalar(number);
    if (this.#take(/"/y) !== null) return this.template(/"/y, true);
    const heredoc = this.#take(/<<-?[\w-]+[ \t]*(?=\n)/y)?.replace(/^<<-?|\s/g, "");
    if (heredoc !== undefined)
      return this.template(new RegExp(`\\n[ \\t]*${heredoc}[ \\t]*(?=\\n|$)`, "y"), false);
    const bracket = this.#take(/[([{]/y);
    if (bracket === "(")
      return this.#bracketed(true, () => this.#closed(this.#expression(), /\)/y));
    if (bracket !== null && this.#afterLines(/for\s/y) !== null)
      return this.#bracketed(true, () => this.#loop());
    if (bracket === "{") return this.#bracketed(false, () => this.#object());
    if (bracket === "[") {
      const items = this.#items(/\]/y);
      return (scope) => list(items(scope));
    }
    const name = this.#expect(NAME);
    if (this.#raw(/\(/y) !== null) {
      const values = this.#items(/\)/y);
      return (scope) => scope.call(name, values(scope));
    }
    if (/^(true|false|null)$/.test(name))
      return () => (name === "null" ? { line: 0 } : scalar(name));
    const path = [
      name,
      ...(this.#raw(/(\.[\p{L}_][\p{L}\w-]*)+/uy)
        ?.slice(1)
        .split(".") ?? []),
    ];
    return (scope) => {
      const rest = [...path];
      const start = scope.resolve(rest);
      return rest.reduce((tree, key) => member(tree, scalar(key)), start);
    };
  }

  #items(end: RegExp): (scope: Scope) => Tree[] {
    const items: ((scope: Scope) => readonly Tree[])[] = [];
    this.#bracketed(true, () => {
      while (this.#take(end) === null) {
        const item = this.#expression();
        const isSpread = this.#take(/\.\.\./y) !== null;
        items.push((scope) => (isSpread ? (item(scope).items ?? [UNKNOWN]) : [item(scope)]));
        this.#take(/,/y);
      }
    });
    return (scope) => items.flatMap((item) => item(scope));
  }

  #object(): Expression {
    const pairs: [Expression, Expression][] = [];
    while (this.#afterLines(/\}/y) === null) {
      const [name, line] = [this.#take(/[\p{L}\w.-]+(?=\s*[=:])/uy), this.#here()];
      const key = this.#closed(name === null ? this.#expression() : () => scalar(name), /[=:]/y);
      pairs.push([key, onItsLine(this.#expression(), line, this.#lines)]);
      this.#take(/,/y);
    }
    return (scope) => map(pairs.map(([key, value]) => [key(scope).text ?? COMPUTED, value(scope)]));
  }

  /** Parses the rest of `[for k, v in x : y if z]` or `{for k, v in x : k => y}`. */
  #loop(): Expression {
    const names = [this.#expect(NAME), ...(this.#take(/,/y) === null ? [] : [this.#expect(NAME)])];
    this.#expect(/in\b/y);
    const source = this.#closed(this.#expression(), /:/y);
    const first = this.#expression();
    const second = this.#take(/=>/y) === null ? null : this.#expression();
    const isGrouped = this.#take(/\.\.\./y) !== null;
    const filter = this.#closed(
      this.#take(/if\b/y) === null ? () => scalar(true) : this.#expression(),
      /[\]}]/y,
    );
    return (scope) => {
      const all = source(scope);
      const scopes = pairsOf(all).map(([key, value]) => {
        const values = names.length > 1 ? [scalar(key), value] : [value];
        return within(scope, new Map(names.map((name, i) => [name, values[i] as Tree])));
      });
      if (isGrouped || isUnknown(all) || scopes.map(filter).some(isUnknown)) return UNKNOWN;
      const kept = scopes.filter((one) => filter(one).text === "true");
      return second === null
        ? list(kept.map(first))
        : map(kept.map((one) => [first(one).text ?? COMPUTED, second(one)]));
    };
  }

  #bracketed<Result>(isBracketed: boolean, parse: () => Result): Result {
    const before = this.#isBracketed;
    this.#isBracketed = isBracketed;
    const result = parse();
    this.#isBracketed = before;
    return result;
  }

  #closed(expression: Expression, end: RegExp): Expression {
    if (this.#afterLines(end) === null) this.#fail();
    return expression;
  }

  #here(): number {
    return this.#lines === "none" ? 0 : this.#line;
  }

  /** Consumes the pattern if the text continues with it. */
  #raw(pattern: RegExp): string | null {
    pattern.lastIndex = this.#at;
    const [found = null] = pattern.exec(this.#text) ?? [];
    this.#at += found?.length ?? 0;
    if (found?.includes("\n")) this.#line += found.split("\n").length - 1;
    return found;
  }

  #take(pattern: RegExp): string | null {
    this.#raw(this.#isBracketed ? SPACE_AND_LINES : SPACE);
    return this.#raw(pattern);
  }

  #afterLines(pattern: RegExp): string | null {
    this.#raw(SPACE_AND_LINES);
    return this.#raw(pattern);
  }

  #expect(pattern: RegExp): string {
    return this.#take(pattern) ?? this.#fail();
  }

  #fail(): never {
    const [next = "the end of the file"] = /\S{1,20}/.exec(this.#text.slice(this.#at)) ?? [];
    throw new ScenarioError(
      this.#file,
      this.#line,
      "",
      `malformed Terraform: did not expect ${next}`,
    );
  }
}

function onItsLine(expression: Expression, line: number, lines: Lines): Expression {
  return (scope) => {
    const value = expression(scope);
    const textLine = value.textLine ?? (value.text?.includes("\n") ? line : 0);
    const own = lines === "origin" ? value.line || line : line || value.line;
    return { ...value, line: own, ...(textLine > 0 && { textLine }) };
  };
}
