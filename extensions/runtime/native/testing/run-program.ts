/** Runs programs on the kernel, in a world that has nothing else. */
import { execFileSync, spawnSync } from "node:child_process";
import { basename, join } from "node:path";
import { listenTcp, openTcp } from "../../../../src/cluster/tcp.ts";
import { SECOND, type SimNode, World } from "../../../../src/sim/index.ts";
import { hasKernelPlatform } from "../kernel-installation.ts";
import { Machine } from "../machine.ts";
import { NativeDisk } from "../native-disk.ts";

export const canCompile = hasKernelPlatform && spawnSync("cc", ["--version"]).status === 0;

/** 2026-01-01, as in a trial with applications. */
const START_DATE = 1_767_225_600_000;

/** Compiles a C file of this folder into `folder`, and returns the program's path. */
export function compile(source: string, folder: string): string {
  const program = join(folder, basename(source, ".c"));
  const flags = ["-D_GNU_SOURCE", "-Wall", "-Wextra", "-Werror", "-pthread", "-o", program];
  execFileSync("cc", [...flags, join(import.meta.dirname, source)]);
  return program;
}

export interface Run {
  readonly node: SimNode;
  readonly disk: NativeDisk;
  readonly lines: string[];
  /** The exit code, why the machine failed, or null while it runs. */
  outcome: number | string | null;
}

export class Bench {
  readonly world: World;
  readonly #folder: string;

  /** `folder` is the programs' working directory, and holds their disks. */
  constructor(folder: string, seed = "1") {
    this.world = new World({ seed, startDate: START_DATE });
    this.#folder = folder;
  }

  /** Starts a machine, whose name is `m` followed by its index. */
  start(words: readonly string[], hasTwin = false): Run {
    const { world } = this;
    const name = `m${world.nodes.length}`;
    const hidden = join(this.#folder, "disks");
    const disk = new NativeDisk(join(hidden, name));
    const env = { PATH: "/usr/bin:/bin", PYTHONDONTWRITEBYTECODE: "1" };
    const program = { executable: words[0] as string, words, env, folder: this.#folder, hidden };
    const node = world.addNode({
      name,
      group: "application",
      disk,
      factory: (context) => {
        const end = (outcome: number | string): void => {
          run.outcome = outcome;
          context.exit();
        };
        return new Machine({
          context,
          program,
          address: `10.0.0.${context.node + 1}`,
          network: {
            connect: (host, port, handler) => {
              const peer = world.nodes.find((one) => one.name === host);
              return peer ? openTcp(context, { node: peer.id, port }, handler) : null;
            },
            listen: (port, accept) =>
              listenTcp(context, port, (socket, from) => accept(socket, `10.0.0.${from + 1}`)),
          },
          disk,
          twinDisk: hasTwin ? new NativeDisk(join(hidden, `${name}.twin`)) : undefined,
          printed: (line) => run.lines.push(line),
          used: () => {},
          lacked: () => {},
          exited: end,
          failed: end,
        });
      },
    });
    const run: Run = { node, disk, lines: [], outcome: null };
    world.start(node);
    return run;
  }

  /** Runs the world until the machine has ended, for at most this many virtual seconds. */
  finish(run: Run, seconds = 4000): Run {
    const { world } = this;
    world.runUntilCondition(() => run.outcome !== null, world.now + seconds * SECOND);
    return run;
  }
}

/** Runs one program to its end. */
export function runProgram(
  folder: string,
  words: readonly string[],
  seed = "1",
  twin = false,
): Run {
  const bench = new Bench(folder, seed);
  try {
    return bench.finish(bench.start(words, twin));
  } finally {
    bench.world.close();
  }
}
