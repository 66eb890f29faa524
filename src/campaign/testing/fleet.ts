/** Test and benchmark fixtures: a Redis server on loopback, and workers that are killed at random. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { RandomStream } from "../../sim/random.ts";

/** The server's command, or undefined if none is installed. */
export const REDIS = ["redis-server", "valkey-server"].find((name) => {
  try {
    return execFileSync(name, ["--version"]).length > 0;
  } catch {
    return false;
  }
});

export function freePort(): Promise<number> {
  const probe = createServer().listen(0, "127.0.0.1");
  return new Promise((done) => {
    probe.once("listening", () => {
      const { port } = probe.address() as { readonly port: number };
      probe.close(() => done(port));
    });
  });
}

export interface StartedRedis {
  readonly port: number;
  readonly url: string;
  stop(): Promise<void>;
}

/** Starts a server without persistence, on a free port by default, and waits until it is ready. */
export async function startRedis(cwd: string, at?: number): Promise<StartedRedis> {
  const port = at ?? (await freePort());
  const words = ["--port", `${port}`, "--bind", "127.0.0.1", "--save", ""];
  const server = spawn(REDIS ?? "redis-server", words, {
    cwd,
    stdio: ["ignore", "pipe", "ignore"],
  });
  await said(server, "Ready to accept connections");
  server.stdout?.resume();
  return {
    port,
    url: `redis://127.0.0.1:${port}`,
    stop: async () => {
      server.kill("SIGKILL");
      await once(server, "exit");
    },
  };
}

/** Resolves when the process prints `words`, and rejects if it exits first. */
export function said(child: ChildProcess, words: string): Promise<void> {
  let text = "";
  return new Promise((done, fail) => {
    child.stdout?.on("data", (chunk) => {
      text += chunk;
      if (text.includes(words)) done();
    });
    child.once("error", fail);
    child.once("exit", () => fail(new Error(`exited before printing "${words}": ${text}`)));
  });
}

/**
 * Workers that are killed with SIGKILL and replaced during a campaign. Kills are seeded and spaced
 * by result count rather than time, so machine load does not affect them.
 */
export class MortalWorkers {
  readonly #start: () => Promise<ChildProcess>;
  readonly #results: readonly [least: number, most: number];
  readonly #random: RandomStream;
  readonly #workers: ChildProcess[] = [];
  #next: number;
  #replaced: Promise<unknown> = Promise.resolve();
  killed = 0;

  /** `results` is the range for the number of results between two kills. */
  constructor(
    start: () => Promise<ChildProcess>,
    { seed, results }: { readonly seed: string; readonly results: readonly [number, number] },
  ) {
    this.#start = start;
    this.#results = results;
    this.#random = new RandomStream("kills", seed);
    this.#next = this.#random.between(...results);
  }

  async begin(count: number): Promise<void> {
    await Promise.all(Array.from({ length: count }, () => this.#add()));
  }

  /** Call this with the number of results so far. */
  observed(results: number): void {
    if (results < this.#next) return;
    this.#next = results + this.#random.between(...this.#results);
    const [victim] = this.#workers.splice(this.#random.below(this.#workers.length), 1);
    // All workers are dead, and their replacements are still starting.
    if (victim === undefined) return;
    victim.kill("SIGKILL");
    this.killed++;
    this.#replaced = Promise.all([this.#replaced, this.#add()]);
    // `survivors` reports the error.
    this.#replaced.catch(() => {});
  }

  async #add(): Promise<void> {
    this.#workers.push(await this.#start());
  }

  /** Returns the running workers. */
  async survivors(): Promise<readonly ChildProcess[]> {
    await this.#replaced;
    return this.#workers;
  }

  async end(): Promise<void> {
    await this.#replaced.catch(() => {});
    for (const worker of this.#workers) worker.kill("SIGKILL");
  }
}
