/**
 * Parses a command's positional arguments and `key=value` options, and rejects those that the
 * command does not read.
 */

import { ClusterError } from "../cluster/cluster.ts";
import { type Micros, parseDuration } from "../sim/index.ts";
import { nearest } from "../util/nearest.ts";

/** A mistake in a story. The interpreter adds the line number. */
export class StoryError extends ClusterError {
  override name = "StoryError";
}

/** An error for an unknown name. It suggests the closest known name, or lists them all. */
export function noSuch(what: string, word: string, known: readonly string[]): StoryError {
  const near = nearest(word, known);
  const hint = near === null ? `Known: ${known.join(", ")}.` : `Did you mean "${near}"?`;
  return new StoryError(`no ${what} "${word}". ${hint}`, word, near);
}

export class Arguments {
  readonly command: string;
  readonly #words: string[] = [];
  readonly #options = new Map<string, string>();
  readonly #consumed = new Set<string>();

  constructor(text: string) {
    const [command, ...rest] = splitWords(text);
    this.command = command ?? "";
    for (const word of rest) {
      const equals = /^([A-Za-z][\w.]*)=(.*)$/s.exec(word);
      if (equals === null) this.#words.push(word);
      else this.#options.set(equals[1] as string, equals[2] as string);
    }
  }

  /** Consumes the next word. Throws StoryError if there is none. */
  word(what: string): string {
    const word = this.#words.shift();
    if (word === undefined) throw new StoryError(`${this.command}: expected ${what}`);
    return word;
  }

  /** Consumes the next word, if there is one. */
  maybeWord(): string | null {
    return this.#words.shift() ?? null;
  }

  /** The next word, without consuming it. */
  peek(): string {
    return this.#words[0] ?? "";
  }

  /** The remaining words as text, without consuming them. */
  remaining(): string {
    return this.#words.join(" ");
  }

  /** Consumes the next word if it equals `word`. */
  flag(word: string): boolean {
    if (this.#words[0] !== word) return false;
    this.#words.shift();
    return true;
  }

  /** Consumes all remaining words. */
  rest(): string[] {
    return this.#words.splice(0);
  }

  option(key: string): string | null {
    this.#consumed.add(key);
    return this.#options.get(key) ?? null;
  }

  /** An option that must have one of the `known` values. */
  choice<const Known extends string, Fallback extends Known | null>(
    key: string,
    known: readonly Known[],
    fallback: Fallback,
  ): Known | Fallback {
    const text = this.option(key);
    if (text === null || known.includes(text as Known)) return (text as Known | null) ?? fallback;
    throw noSuch(`value of ${key}`, text, known);
  }

  number(key: string, fallback: number): number {
    const text = this.option(key);
    if (text === null) return fallback;
    const value = Number(text);
    if (text === "" || !Number.isSafeInteger(value)) {
      throw new StoryError(`${this.command}: ${key}=${text}: expected a whole number`);
    }
    return value;
  }

  duration(key: string, fallback: Micros): Micros {
    const text = this.option(key);
    return text === null ? fallback : readDuration(text);
  }

  /** Reads all remaining options as settings. Each value gets the type of its default in `known`. */
  configuration(known: { readonly [key: string]: unknown }): { [key: string]: unknown } {
    const config: { [key: string]: unknown } = {};
    for (const [key, text] of this.#options) {
      if (this.#consumed.has(key)) continue;
      this.#consumed.add(key);
      if (!(key in known)) throw noSuch("setting", key, Object.keys(known));
      const like = known[key];
      if (typeof like === "number") config[key] = Number(text);
      else config[key] = typeof like === "boolean" ? text === "true" : text;
    }
    return config;
  }

  /** Throws StoryError if an argument was not consumed. */
  finish(): void {
    const [word] = this.#words;
    if (word !== undefined)
      throw new StoryError(`${this.command}: unexpected argument "${word}"`, word);
    for (const key of this.#options.keys()) {
      if (!this.#consumed.has(key))
        throw noSuch(`option of ${this.command}`, key, [...this.#consumed]);
    }
  }
}

/** Throws StoryError if the text is not a duration. */
export function readDuration(text: string): Micros {
  const micros = parseDuration(text);
  if (micros === null) throw new StoryError(`expected a duration such as 500ms, not "${text}"`);
  return micros;
}

/** Splits at spaces outside parentheses, so `some(2, brokers)` is one word. */
function splitWords(text: string): string[] {
  const words: string[] = [];
  let depth = 0;
  let word = "";
  for (const character of text) {
    if (character === "(") depth++;
    if (character === ")") depth--;
    if (character === " " && depth <= 0) {
      if (word !== "") words.push(word);
      word = "";
    } else word += character;
  }
  if (word !== "") words.push(word);
  return words;
}
