/**
 * Ends this program's child processes, even if it exits through Ctrl-C, an error or `kill -9`.
 *
 * A small shell holds the list of processes and waits for the end of its input, which comes when
 * this program closes the pipe or exits. It then kills the processes and removes their working
 * folder.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

const SCRIPT = `
trap '' INT TERM HUP
while read -r line; do processes=$line; done
[ -z "$processes" ] || kill -9 $processes 2>/dev/null
sleep 0.2
[ -z "$1" ] || rm -rf "$1"`;

export class Keeper {
  readonly #shell: ChildProcess;
  readonly #processes = new Set<number>();

  /** `folder` is removed at the end, unless it is null. */
  constructor(folder: string | null) {
    this.#shell = spawn("/bin/sh", ["-c", SCRIPT, "keeper", folder ?? ""], {
      cwd: "/",
      // Use a separate process group, because Ctrl-C in a terminal signals the command's whole
      // group.
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
    });
    this.#shell.stdin?.on("error", () => {});
  }

  /** Tracks a process until it exits. */
  keep(child: ChildProcess): void {
    const { pid } = child;
    if (pid === undefined) return;
    this.#processes.add(pid);
    this.#sendProcessIds();
    child.once("exit", () => {
      this.#processes.delete(pid);
      this.#sendProcessIds();
    });
  }

  /** Kills all tracked processes and resolves when they have exited. */
  async close(): Promise<void> {
    if (this.#shell.exitCode !== null) return;
    const ended = once(this.#shell, "exit");
    this.#shell.stdin?.end();
    await ended;
  }

  #sendProcessIds(): void {
    if (this.#shell.stdin?.writable === true) {
      this.#shell.stdin.write(`${[...this.#processes].join(" ")}\n`);
    }
  }
}
