/** `trial --container ...`: runs the rest of the command line in the full image. */
import { mkdirSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { isatty } from "node:tty";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { cacheFolder } from "../cache-folder.ts";
import { IN_CONTAINER } from "../platform.ts";
import { findEngine, NOT_ON_WINDOWS, runEngine } from "./engine.ts";
import { ensureImage } from "./image.ts";
import { mountOption, mountsFor } from "./mounts.ts";
import { indexOfCommand, ON_LOOPBACK } from "./printed-commands.ts";
import { variablesFor } from "./variables.ts";

/** The Containerfile puts the home folder and all caches below this. */
const CACHE = "/cache";
const LOOPBACK_URL = /^(--queue=)?rediss?:\/\/([^/]*@)?(localhost|127\.[\d.]+|\[::1\])([:/]|$)/;

/** `words` excludes `--container`. Resolves to the exit code of the command. Throws UsageError. */
export async function containerCommandLine(words: readonly string[], io: Io): Promise<ExitCode> {
  const [command = "", ...rest] = words.slice(Math.max(0, indexOfCommand(words)));
  if (process.platform === "win32") throw new UsageError(NOT_ON_WINDOWS);
  if (ON_LOOPBACK.includes(command)) {
    throw new UsageError(
      `a container would cut trial ${command} off from this machine's ports. Leave out --container`,
    );
  }
  const isExec = command === "exec";
  if (isExec && rest.length === 0)
    throw new UsageError("expected a program, as in: trial --container exec npm ci");
  if (words.some((word) => LOOPBACK_URL.test(word))) {
    throw new UsageError(
      "--queue: in a container, a loopback address is the container itself. Docker Desktop calls this machine host.docker.internal, and Podman host.containers.internal",
    );
  }
  const { KAFKA_TRIAL_MOUNT = "", KAFKA_TRIAL_CALLS = "" } = process.env;
  const named = [...(isExec ? [] : rest), ...KAFKA_TRIAL_MOUNT.split(":"), KAFKA_TRIAL_CALLS];
  const mounts = mountsFor(io.cwd, named);
  const engine = findEngine();
  if ("obstacle" in engine) throw new UsageError(engine.obstacle);
  const image = await ensureImage(engine, io);
  if (image === null) return ExitCode.INTERRUPTED;

  const cache = join(cacheFolder(), "container");
  mkdirSync(join(cache, "home"), { recursive: true });
  // A terminal merges both outputs, so there is none if either is redirected.
  const hasTerminal = io.terminal && isatty(0) && isatty(1);
  const options = [
    ...["--rm", "--interactive", ...(hasTerminal ? ["--tty"] : [])],
    ...engine.userOptions,
    // Otherwise, SELinux would deny access to the project unless its files were relabeled.
    "--security-opt=label=disable",
    // `compare --random` keeps its logs there. Only what it uses takes memory.
    "--shm-size=4g",
    ...[...mounts, { source: realpathSync(cache), target: CACHE }].map(mountOption),
    `--workdir=${io.cwd}`,
    // The engine reads each value from its own environment, so no secret is on a command line.
    ...variablesFor(mounts).map((name) => `--env=${name}`),
    `--env=${IN_CONTAINER}=${mounts.map(({ target }) => target).join(", ")}`,
  ];
  const program = isExec ? rest : ["trial", ...words];
  const run = ["run", ...options, image, ...program];
  return (await runEngine(engine, run, { stdio: "inherit", hasTerminal }, io)) as ExitCode;
}
