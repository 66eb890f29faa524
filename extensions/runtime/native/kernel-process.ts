/** A running kernel (kernel/kernel.h) with its programs, as processes of the host. */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import type { Mount } from "../mounts.ts";
import { type Message, openPipe, type Pipe } from "../protocol.ts";
import { signalChild } from "../signal.ts";
import { kernelPath } from "./kernel-installation.ts";
import { HOME, type Names, prepareDisk, TEMPORARY } from "./machine-files.ts";
import type { NativeDisk } from "./native-disk.ts";
import { BASE_ENV } from "./native-process.ts";

export interface Program {
  /** The absolute path of an executable or a script. */
  readonly executable: string;
  /** Its arguments, starting with its name. */
  readonly words: readonly string[];
  readonly env: { readonly [name: string]: string };
  /** Its working directory, without symbolic links. */
  readonly folder: string;
  /** The real path of a folder of the host that it must not see, because it changes between runs. */
  readonly hidden?: string;
  /** The folders that it sees under other names, which `executable` and `folder` use. The first is `folder`. */
  readonly mounts?: readonly Mount[];
}

export interface Identity extends Names {
  readonly seed: number;
}

const ENV = { ...BASE_ENV, HOME, TMPDIR: TEMPORARY };

/** The messages after which the kernel waits or is gone. */
const LAST_KINDS = "IEU";
const DIED: Message = {
  kind: "U",
  number: 0,
  body: Buffer.from("its kernel was killed or could not start; the host may be out of memory"),
};

const numberOf = (address: string): number =>
  address.split(".").reduce((sum, byte) => sum * 256 + Number(byte), 0);

export class KernelProcess {
  readonly #child: ChildProcess;
  readonly #pipe: Pipe;
  #isKilled = false;

  /** If `log` is a path, that file receives a line for each system call. Throws CannotRun. */
  constructor(program: Program, identity: Identity, disk: NativeDisk, log: string | null) {
    const { executable, words, env, folder, hidden = "", mounts = [] } = program;
    const { seed, name, address } = identity;
    const kernel = kernelPath();
    prepareDisk(disk.files, identity);
    const output = openSync(log ?? join(disk.folder, "console"), "w");
    const { pipe, theirs } = openPipe(disk.folder);
    const settings = [seed, name, numberOf(address), folder, hidden, log ? "trace" : "quiet"];
    settings.push(mounts.length, ...mounts.flatMap(({ shown, real }) => [shown, real]));
    this.#pipe = pipe;
    try {
      this.#child = spawn(kernel, [...settings.map(String), executable, ...words], {
        cwd: disk.files,
        env: { ...ENV, ...env },
        // Keep terminal signals from reaching it.
        detached: true,
        stdio: ["ignore", output, output, ...theirs],
      });
    } finally {
      for (const fd of [output, ...theirs]) closeSync(fd);
    }
    // The first turn reports a failure to start.
    this.#child.on("error", () => {}).unref();
  }

  /** The last of the messages must be the time. */
  startTurn(input: readonly Buffer[]): void {
    this.#pipe.write(input);
  }

  /** Waits for the end of the turn, and returns what the kernel has sent. */
  finishTurn(): Message[] {
    const output: Message[] = [];
    for (;;) {
      const message = this.#pipe.read() ?? DIED;
      output.push(message);
      if (LAST_KINDS.includes(message.kind)) return output;
    }
  }

  /** All processes are gone when this returns. */
  kill(): void {
    if (this.#isKilled) return;
    this.#isKilled = true;
    signalChild(this.#child, "SIGTERM");
    this.#pipe.hangUp();
  }
}
