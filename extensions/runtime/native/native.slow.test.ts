/** Tests the lockstep runtime with a small C program. Skipped where the runtime cannot be built. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { SECOND, World } from "../../../src/sim/index.ts";
import { temporaryFolder } from "../temporary-folder.ts";
import { compileLockstep } from "./installation.ts";
import { NativeDisk } from "./native-disk.ts";
import { NativeProcess } from "./native-process.ts";

const isSupported =
  process.platform === "linux" &&
  process.arch === "x64" &&
  spawnSync("cc", ["--version"]).status === 0;

describe.skipIf(!isSupported)("a native program in lockstep", () => {
  const folder = temporaryFolder("native");
  const program = join(folder.path, "program");
  beforeAll(() => {
    const source = join(import.meta.dirname, "testing/program.c");
    execFileSync("cc", ["-D_GNU_SOURCE", "-Wall", "-Werror", "-pthread", "-o", program, source]);
  });
  afterAll(folder.remove);

  function start(words: readonly string[], seed = "1", turnLimitMs = 60_000) {
    const world = new World({ seed });
    const disk = new NativeDisk(join(folder.path, "machine"));
    let outcome = "";
    const node = world.addNode({
      name: "program1",
      group: "service",
      disk,
      factory: (context) => {
        const running: NativeProcess = new NativeProcess({
          command: [program, ...words],
          context,
          disk,
          turnLimitMs,
          listening: () => {},
          exited: (code) => {
            outcome = `${code}: ${running.output}`;
          },
          failed: (why) => {
            outcome = why;
          },
        });
        return running;
      },
    });
    world.start(node);
    world.runUntil(4000 * SECOND);
    return { world, node, disk, outcome };
  }

  it("compiles without warnings", () => {
    const sources = join(import.meta.dirname, "lockstep");
    compileLockstep("cc", sources, folder.path, ["-Wall", "-Werror", "-fsyntax-only"]);
  });

  it("lets the seed order threads, in virtual time, and gets past a spin loop", () => {
    const { outcome } = start(["threads"]);
    expect(outcome).toMatch(/^0: [abc]{15} 3600 \d+$/);
    expect(start(["threads"]).outcome).toBe(outcome);
    expect(start(["threads"], "2").outcome.slice(0, 18)).not.toBe(outcome.slice(0, 18));
  });

  it("undoes unsynced writes on power loss, even in place", () => {
    const { world, node, disk } = start(["files"]);
    const contents = () =>
      ["plain", "synced"].map((name) => readFileSync(join(disk.files, name), "utf8"));
    expect(contents()).toEqual(["newer", "kept"]);
    disk.unsynced = "lost";
    world.powerOff(node);
    expect(contents()).toEqual(["old", "kept"]);
  });

  it("has no sockets, no other programs and no files outside its folder", () => {
    const outside = join(folder.path, "outside");
    expect(start(["sandbox", outside]).outcome).toBe("0: socket -13, file -1, exec -1");
    expect(existsSync(outside)).toBe(false);
  });

  it("reports a crash, a hang and a thread that escapes the scheduler", () => {
    expect(start(["crashes"]).outcome).toBe("134: ");
    expect(start(["blocks"], "1", 3000).outcome).toMatch(/blocked outside the simulation/);
    expect(start(["loops"], "1", 1000).outcome).toBe("it ran for 1 s of real time without waiting");
    expect(start(["escapes"]).outcome).toBe("it has a thread that runs outside the scheduler");
  });

  // Closing the pipe is all that a kill does, and the same happens when this process dies.
  it("leaves no process behind", () => {
    const { world } = start(["forks"]);
    expect(processesOf(program)).toBe(2);
    world.close();
    expect(processesOf(program)).toBe(0);
  });
});

function processesOf(executable: string): number {
  return readdirSync("/proc").filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/exe`) === executable;
    } catch {
      return false;
    }
  }).length;
}
