/** Runs the core's command line in-process in a temporary folder, and captures its output. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCli } from "../cli.ts";
import type { CliExtension } from "../extension.ts";
import type { Terminal } from "../terminal.ts";

export interface Captured {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export class TestFolder {
  readonly path = mkdtempSync(join(tmpdir(), "trial-"));
  #interrupt: () => void = () => {};
  /** The running command's stderr so far. */
  said = "";
  /** A new thread spends most of a short search on compiling code that the test's thread has already. */
  searchThreads = 0;
  extensions: readonly CliExtension[] = [];

  write(name: string, text: string): void {
    writeFileSync(join(this.path, name), text);
  }

  /** Makes this the working directory, from which recorded paths start. The result undoes that. */
  enter(): () => void {
    const former = process.cwd();
    process.chdir(this.path);
    return () => process.chdir(former);
  }

  /** Simulates Ctrl-C. */
  interrupt(): void {
    this.#interrupt();
  }

  /** Runs a command, and simulates Ctrl-C as soon as the command listens for it. */
  interrupted(...argv: string[]): Promise<Captured> {
    return this.#run(argv, () => setImmediate(() => this.interrupt()));
  }

  trial(...argv: string[]): Promise<Captured> {
    return this.#run(argv, () => {});
  }

  async #run(argv: string[], listens: () => void): Promise<Captured> {
    let out = "";
    let err = "";
    const terminal: Terminal = {
      out: (text) => {
        out += text;
      },
      err: (text) => {
        err += text;
        this.said = err;
      },
      terminal: false,
      color: false,
      cwd: this.path,
      searchThreads: this.searchThreads,
      onInterrupt: (listener) => {
        this.#interrupt = listener;
        listens();
        return () => {};
      },
      now: () => performance.now(),
    };
    const code = await runCli(argv, terminal, this.extensions);
    return { code, out, err };
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}
