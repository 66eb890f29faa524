/** What a story is to this folder: commands, and what each printed in the simulator. */

/** The words of a command, taken one after the other, as `src/stories` splits them. */
export interface Words {
  readonly command: string;
  word(what: string): string;
  maybeWord(): string | null;
  rest(): string[];
  option(key: string): string | null;
  number(key: string, fallback: number): number;
  /** In microseconds. */
  duration(key: string, fallback: number): number;
  configuration(known: { readonly [key: string]: unknown }): { [key: string]: unknown };
}

export interface Step {
  /** 1-based line in the file. */
  readonly line: number;
  readonly text: string;
  readonly words: () => Words;
  readonly printed: readonly string[];
  /** Why only the model can do it; null when a real cluster can. */
  readonly modelOnly: string | null;
}

export interface Script {
  readonly name: string;
  readonly steps: readonly Step[];
}

/** A command that there is no way to carry out on real processes. */
export class NotHere extends Error {}

/** `orders` is `orders-0`. */
export function partitionOf(text: string): { topic: string; partition: number; name: string } {
  const [, topic = text, number = "0"] = /^(.+)-(\d+)$/.exec(text) ?? [];
  return { topic, partition: Number(number), name: `${topic}-${number}` };
}

/** What `action` gives; `otherwise` when it throws. */
export function attempt<Result>(action: () => Result, otherwise: Result): Result {
  try {
    return action();
  } catch {
    return otherwise;
  }
}
