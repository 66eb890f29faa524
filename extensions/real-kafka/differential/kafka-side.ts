/** Kafka's side of the comparison: a JVM that takes whole runs and responds to each with one line. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import type { Keeper } from "../install/keeper.ts";

const STDERR_LIMIT = 4_000;

export class KafkaSide {
  readonly #child: ChildProcess;
  readonly #waiting: { resolve: (line: string) => void; reject: (error: Error) => void }[] = [];
  /** The tail of its stderr. */
  #stderr = "";
  #ended = false;

  constructor(classPath: string, main: string, folder: string, keeper: Keeper) {
    const flags = ["-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];
    flags.push(`-Djava.io.tmpdir=${folder}`, "-cp", classPath, main);
    this.#child = spawn("java", flags, { detached: true, stdio: ["pipe", "pipe", "pipe"] });
    keeper.keep(this.#child);
    this.#child.stdin?.on("error", () => {});
    this.#child.stderr?.on("data", (chunk: Buffer) => {
      this.#stderr = (this.#stderr + chunk).slice(-STDERR_LIMIT);
    });
    createInterface({ input: this.#child.stdout as NodeJS.ReadableStream }).on("line", (line) =>
      this.#waiting.shift()?.resolve(line),
    );
    const end = () => {
      this.#ended = true;
      for (const { reject } of this.#waiting.splice(0)) reject(this.#gone());
    };
    this.#child.once("close", end);
    this.#child.once("error", end);
  }

  #gone(): Error {
    return new CannotRunKafka(
      `the JVM running Kafka's classes has exited:\n${this.#stderr.trim()}`,
    );
  }

  /** Sends one run. `taken` resolves when more input may be sent. */
  send(lines: readonly string[]): {
    readonly taken: Promise<unknown>;
    readonly response: Promise<string>;
  } {
    const { stdin } = this.#child;
    if (this.#ended || stdin === null) throw this.#gone();
    const response = new Promise<string>((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
    });
    const goesOn = stdin.write(`${lines.join("\n")}\nend\n`);
    const taken = goesOn ? Promise.resolve() : Promise.race([once(stdin, "drain"), response]);
    return { taken, response };
  }
}
