/** Starts the `trial` command and measures its CPU time. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

const TRIAL = resolve("bin/trial.js");

/** Each process records its CPU usage on exit. */
const METER = `
const { isMainThread } = require("node:worker_threads");
if (isMainThread) process.on("exit", () => {
  const { user, system } = process.cpuUsage();
  require("node:fs").writeFileSync(\`\${process.env.CPU_FOLDER}/\${process.pid}\`, String(user + system));
});`;

export function startTrial(cwd: string, args: readonly string[], cpu?: CpuMeter): ChildProcess {
  mkdirSync(cwd, { recursive: true });
  return spawn(process.execPath, [...(cpu?.flags ?? []), TRIAL, ...args], {
    cwd,
    env: { ...process.env, ...cpu?.env },
    stdio: ["ignore", "pipe", "ignore"],
  });
}

/** Waits for the process to exit. A campaign with failures exits with 1. */
export async function ended(child: ChildProcess): Promise<void> {
  child.stdout?.resume();
  const [code] = (await once(child, "exit")) as [number | null];
  if (code !== 0 && code !== 1) throw new Error(`trial exited with code ${code}`);
}

export class CpuMeter {
  readonly #folder: string;
  readonly flags: readonly string[];
  readonly env: { readonly CPU_FOLDER: string };

  constructor(folder: string) {
    mkdirSync(folder, { recursive: true });
    const script = `${folder}.cjs`;
    writeFileSync(script, METER);
    this.#folder = folder;
    this.flags = ["--require", script];
    this.env = { CPU_FOLDER: folder };
  }

  /** Total CPU seconds of all processes that have exited. */
  seconds(): number {
    const used = readdirSync(this.#folder).map((name) =>
      Number(readFileSync(join(this.#folder, name), "utf8")),
    );
    return used.reduce((sum, micros) => sum + micros, 0) / 1e6;
  }
}
