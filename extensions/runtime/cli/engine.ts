/** Finds Docker or Podman, and runs its commands. */
import { type StdioOptions, spawn, spawnSync } from "node:child_process";
import { constants } from "node:os";
import type { Io } from "../../../src/cli/io.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { signalChild } from "../signal.ts";

export interface Engine {
  readonly command: string;
  /** The options with which files that the container writes belong to the user. */
  readonly userOptions: readonly string[];
}

const ENGINES = ["docker", "podman"];
/** The client of an engine that is still starting can wait for a long time. */
const INFO_TIMEOUT_MS = 30_000;

/** The fields of `docker info` and of `podman info` that tell whether the engine runs as the user. */
interface Info {
  readonly ServerErrors?: readonly string[];
  readonly SecurityOptions?: readonly string[] | null;
  readonly host?: { readonly security?: { readonly rootless?: boolean } };
}

function userOptionsOf({ SecurityOptions, host }: Info): string[] {
  // Rootless Docker maps the container's root to the user.
  if (SecurityOptions?.includes("name=rootless")) return ["--user=0:0"];
  const user = `--user=${process.getuid?.()}:${process.getgid?.()}`;
  return host?.security?.rootless === true ? ["--userns=keep-id", user] : [user];
}

function parseInfo(text: string): Info | null {
  return orElse(() => JSON.parse(text) as Info | null, null);
}

export const NOT_ON_WINDOWS = "--container does not run on Windows. Run kafka-trial in WSL 2";

/** Returns the first engine that responds, or else what to do. */
export function findEngine(): Engine | { readonly obstacle: string } {
  if (process.platform === "win32") return { obstacle: NOT_ON_WINDOWS };
  const named = process.env["KAFKA_TRIAL_ENGINE"];
  let obstacle: string | null = null;
  for (const command of named ? [named] : ENGINES) {
    const { error, status, stdout, stderr } = spawnSync(
      command,
      ["info", "--format", "{{json .}}"],
      { encoding: "utf8", timeout: INFO_TIMEOUT_MS },
    );
    if ((error as NodeJS.ErrnoException | undefined)?.code === "ENOENT") continue;
    const info = status === 0 ? parseInfo(stdout) : null;
    if (info !== null && !info.ServerErrors?.length)
      return { command, userOptions: userOptionsOf(info) };
    const [said] = (error?.message ?? info?.ServerErrors?.[0] ?? stderr).trim().split("\n");
    obstacle ??= `--container needs a running engine, but "${command} info" failed${said ? `: ${said}` : ""}`;
  }
  obstacle ??= named
    ? `KAFKA_TRIAL_ENGINE is ${named}, which is not on the PATH`
    : "--container needs Docker or Podman, and neither is on the PATH";
  return { obstacle };
}

/**
 * Resolves to the exit code. Unless the engine takes over the terminal, it gets a session of its own, so
 * that it receives each Ctrl-C once, from here. A second one would make `trial` give up its results.
 */
export function runEngine(
  { command }: Engine,
  words: readonly string[],
  { stdio, hasTerminal }: { readonly stdio: StdioOptions; readonly hasTerminal: boolean },
  io: Pick<Io, "onInterrupt">,
): Promise<number> {
  const child = spawn(command, words, { stdio, detached: !hasTerminal });
  const interrupt = (): void => signalChild(child, "SIGINT");
  const stopListening = io.onInterrupt(interrupt);
  process.on("SIGHUP", interrupt);
  return new Promise<number>((resolve, reject) => {
    child.once("error", ({ message }) => reject(new UsageError(`${command}: ${message}`)));
    child.once("exit", (code, signal) =>
      resolve(code ?? 128 + constants.signals[signal ?? "SIGKILL"]),
    );
  }).finally(() => {
    stopListening();
    process.off("SIGHUP", interrupt);
  });
}
