/**
 * Builds the data folder that each trial copies, once per server version. The build is deterministic
 * too, so a trial does not depend on when or where its template was made.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { type Flow, SECOND, World } from "../../../../src/sim/index.ts";
import { cacheEntry, ensureCached } from "../../../runtime/cache-folder.ts";
import { lockstep } from "../../../runtime/native/installation.ts";
import { NativeDisk } from "../../../runtime/native/native-disk.ts";
import {
  BASE_ENV,
  NativeProcess,
  type NativeProgram,
} from "../../../runtime/native/native-process.ts";
import { preloadable } from "../../../runtime/preload.ts";
import { temporaryFolder } from "../../../runtime/temporary-folder.ts";
import { Channel } from "./channel.ts";
import { type LocalServer, type ServerKind, type ServerSetup, SetupError } from "./server-kind.ts";

/** Increase this when a server's `buildTemplate` changes. */
const FORMAT = 1;
/** 2025-12-31, the day before a trial with applications starts. */
const BUILD_DATE = 1_767_139_200_000;
const BUILD_LIMIT = 600 * SECOND;
const BUILD_TURN_LIMIT_MS = 120_000;
const LINES_SHOWN = 3;
const LONGEST_LINE = 300;

/** Returns the template's folder, or null if the server starts from an empty one. Throws SetupError. */
export function templateOf(kind: ServerKind, setup: ServerSetup): string | null {
  if (kind.buildTemplate === undefined) return null;
  const { size, mtimeMs } = statSync(setup.executable);
  const key = [
    FORMAT,
    lockstep().digest,
    setup.executable,
    size,
    mtimeMs,
    kind.templateKey?.(setup),
  ];
  return ensureCached(cacheEntry("databases", key.map(String)), (into) => {
    const { path, remove } = temporaryFolder("template");
    try {
      const disk = new NativeDisk(path);
      kind.buildTemplate?.(setup, {
        folder: disk.files,
        runInstaller: (command) => runInstaller(command, disk.files),
        simulate: (program, configure) => simulate(setup, disk, program, configure),
      });
      copyFolder(disk.files, into);
    } finally {
      remove();
    }
  });
}

/** `cp` is several times faster than Node's `cpSync`, and keeps sparse files sparse. */
export function copyFolder(from: string, to: string): void {
  execFileSync("cp", ["-R", `${from}/.`, to]);
}

/** Picks the lines of a server's output that best explain a failure. */
export function reasonIn(output: string): string {
  const lines = output.split("\n").filter((line) => line.trim() !== "");
  const errors = lines.filter((line) => /FATAL|PANIC|\[ERROR\]|"s":"[EF]"/.test(line));
  const isSpecific = errors.length > 0 && !errors[0]?.includes("***");
  const chosen = isSpecific ? errors.slice(0, LINES_SHOWN) : lines.slice(-LINES_SHOWN);
  return chosen
    .map((line) =>
      line
        .replace(/^\{.*?"msg":/, "")
        .trim()
        .slice(0, LONGEST_LINE),
    )
    .join("; ");
}

function runInstaller([executable = "", ...words]: readonly string[], cwd: string): void {
  // An empty PATH keeps it from consulting other tools, such as the list of the host's locales.
  const env = {
    ...BASE_ENV,
    PATH: "/nonexistent",
    LD_PRELOAD: preloadable(lockstep().installerLibrary),
  };
  const { status, error, stderr } = spawnSync(executable, words, { cwd, env, encoding: "utf8" });
  if (status !== 0) throw new SetupError(error?.message ?? reasonIn(stderr));
}

function simulate(
  { machine, port }: ServerSetup,
  disk: NativeDisk,
  program: NativeProgram,
  configure?: (server: LocalServer) => Flow<void>,
): void {
  const world = new World({ seed: "template", startDate: BUILD_DATE });
  let outcome: Error | "done" | null = null;
  const node = world.addNode({
    name: machine,
    group: "service",
    disk,
    factory: (context) => {
      const connectLocally = () => new Channel((peer) => server.connect(port, "127.0.0.1", peer));
      const server: NativeProcess = new NativeProcess({
        ...program,
        context,
        disk,
        turnLimitMs: BUILD_TURN_LIMIT_MS,
        listening() {
          if (configure === undefined) return;
          const { done } = context.spawn("configure", configure({ context, connectLocally }));
          done.onSettled(() => server.shutdown());
        },
        exited(code) {
          outcome = code === 0 ? "done" : new SetupError(reasonIn(server.output));
        },
        failed(why) {
          outcome = new SetupError(why);
        },
      });
      return server;
    },
  });
  try {
    world.start(node);
    world.runUntilCondition(() => outcome !== null, BUILD_LIMIT);
  } finally {
    world.close();
  }
  if (outcome !== "done") throw outcome ?? new SetupError("its installation did not finish");
}
