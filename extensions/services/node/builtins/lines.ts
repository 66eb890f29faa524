/** `node:readline`. It reads lines from a stream, but questions never get a reply. */
import { EventEmitter } from "node:events";
import type { Surroundings } from "./net.ts";
import { oncePerRealm } from "./streams.ts";

interface Options {
  readonly input?: EventEmitter & { resume?(): void; pause?(): void };
  readonly output?: { write(text: string): void };
  readonly prompt?: string;
}

const linesOf = oncePerRealm((of: Surroundings) => {
  const { realm, handles } = of;
  return class Interface extends EventEmitter {
    closed = false;
    terminal = false;
    line = "";
    readonly input: Options["input"];
    readonly output: Options["output"];
    _prompt: string;
    _rest = "";
    _answer: ((line: string) => void) | null = null;

    constructor(first: Options | Options["input"], output?: Options["output"]) {
      super();
      const isStream = first instanceof EventEmitter;
      const options = (isStream ? { input: first, output } : first) as Options;
      this.input = options.input;
      this.output = options.output;
      this._prompt = options.prompt ?? "> ";
      // Waiting for keyboard input keeps the process alive.
      handles.add(this);
      this.input?.on("data", (data: unknown) => this._read(String(data)));
      this.input?.on("end", () => {
        if (this._rest !== "") this._line(this._rest);
        this._rest = "";
        this.close();
      });
    }

    _read(text: string): void {
      const lines = (this._rest + text).split(/\r?\n/);
      this._rest = lines.pop() as string;
      for (const line of lines) this._line(line);
    }

    _line(line: string): void {
      const answer = this._answer;
      this._answer = null;
      if (answer === null) this.emit("line", line);
      else answer(line);
    }

    question(text: string, ...args: unknown[]): unknown {
      this.output?.write(text);
      this._answer = args.at(-1) as (line: string) => void;
      return undefined;
    }

    setPrompt(prompt: string): void {
      this._prompt = prompt;
    }

    getPrompt(): string {
      return this._prompt;
    }

    prompt(): void {
      this.output?.write(this._prompt);
    }

    write(text: unknown): void {
      if (typeof text === "string") this._read(text);
    }

    pause(): this {
      this.input?.pause?.();
      return this;
    }

    resume(): this {
      this.input?.resume?.();
      return this;
    }

    close(): void {
      if (this.closed) return;
      this.closed = true;
      handles.delete(this);
      this.emit("close");
    }

    [Symbol.asyncIterator](): object {
      const { Promise: Inner } = realm.global;
      const lines: string[] = [];
      const waiting: ((step: object) => void)[] = [];
      const next = () => {
        while (waiting.length > 0 && lines.length > 0) {
          waiting.shift()?.({ value: lines.shift(), done: false });
        }
        if (this.closed) for (const end of waiting.splice(0)) end({ value: undefined, done: true });
      };
      this.on("line", (line: string) => {
        lines.push(line);
        next();
      });
      this.on("close", next);
      const step = () =>
        new Inner((done) => {
          waiting.push(done);
          next();
        });
      const end = () => {
        this.close();
        return Inner.resolve({ value: undefined, done: true });
      };
      return {
        next: step,
        return: end,
        [Symbol.asyncIterator]: () => ({ next: step, return: end }),
      };
    }
  };
});

export function readlineOf(of: Surroundings, promised: boolean): object {
  const Lines = linesOf(of);
  const { Promise: Inner } = of.realm.global;
  class Promised extends Lines {
    override question(text: string): unknown {
      return new Inner((done) => super.question(text, done));
    }
  }
  const Interface = promised ? Promised : Lines;
  const createInterface = (first: Options, output?: Options["output"]) =>
    new Interface(first, output);
  if (promised) return { Interface, createInterface };
  const done = (...args: unknown[]) => {
    const last = args.at(-1);
    if (typeof last === "function") of.realm.nextTick(last as () => void, []);
    return true;
  };
  return {
    Interface,
    createInterface,
    clearLine: done,
    clearScreenDown: done,
    cursorTo: done,
    moveCursor: done,
    emitKeypressEvents: () => undefined,
    promises: readlineOf(of, true),
  };
}
