/** Starts the operating system process of a JVM, either fresh or from an image. */

import { spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Mount } from "../mounts.ts";
import { preloadable } from "../preload.ts";
import { openPipe } from "../protocol.ts";
import { signalChild } from "../signal.ts";
import { INODES } from "./disk.ts";
import { installation } from "./installation.ts";
import { type PipedProcess, startNatively } from "./native-processes.ts";

/** Options for every JVM, which disable sources of nondeterminism. */
export const ALWAYS = [
  ...["-XX:+UnlockDiagnosticVMOptions", "-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=3"],
  "-XX:DisableIntrinsic=_nanoTime,_currentTimeMillis,_notify,_notifyAll,_park,_unpark",
  ...["-XX:ActiveProcessorCount=2", "-XX:-UsePerfData", "-XX:+UseSerialGC"],
  "-XX:TieredStopAtLevel=1",
  // Dynamic compiler threads would shift the IDs of the program's threads.
  ...[
    "-XX:-UseDynamicNumberOfCompilerThreads",
    "-Duser.timezone=UTC",
    "-Djava.net.preferIPv4Stack=true",
  ],
  // Use the same folder names in every run.
  ...[
    "-Duser.dir=/proc/self/cwd",
    "-Duser.home=/proc/self/cwd",
    "-Djava.io.tmpdir=/proc/self/cwd/tmp",
  ],
  ...["-Duser.name=app", "-Dio.netty.transport.noNative=true", "-Dreactor.netty.native=false"],
  "-Djava.nio.channels.spi.SelectorProvider=kafkatrial.Network",
  "-Djava.nio.channels.spi.AsynchronousChannelProvider=kafkatrial.NoAsynchronousChannels",
  "-Xlog:jni+resolve=off",
  "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
];

/**
 * Bind each virtual thread to an OS thread that the agent can control, and load the agent without a
 * warning.
 */
const FROM_JAVA_21 = ["-XX:-VMContinuations", "--enable-native-access=ALL-UNNAMED"];

/** A saved JVM. */
export interface JvmImage {
  /** The cache folder that holds the image. */
  readonly folder: string;
  /** The program that restores it. */
  readonly restorer: string;
}

export const IMAGE_FILE = "image";
const CONSOLE = "console";

export interface ProcessOptions {
  /** The machine's folder, which survives restarts. Its `disk` subfolder is the working directory. */
  readonly folder: string;
  /**
   * The `java` command line: options, class path, main class and arguments. With an image, the only
   * options are `-Dname=value` and `-cp JAR`, which adds one jar to the image's class path.
   */
  readonly commandLine: readonly string[];
  /** The image to restore instead of starting a fresh JVM. */
  readonly image?: JvmImage | undefined;
  /** A restored JVM ignores this, and keeps the environment of its image. */
  readonly env?: { readonly [name: string]: string };
  /** If true, a fresh JVM may write to absolute paths, which then lead to its disk. */
  readonly redirectsWrites?: boolean;
  /** The folders that a fresh JVM sees under other names. */
  readonly mounts?: readonly Mount[] | undefined;
  /** The address of each host name. No other names resolve. */
  readonly hosts: ReadonlyMap<string, string>;
}

export interface JvmProcess extends PipedProcess {
  /** Returns what the JVM itself has printed, such as the reason for a crash. */
  console(): string;
}

/** `agent` holds the agent's options. */
export function startProcess(agent: string, options: ProcessOptions): JvmProcess {
  const { folder, image, commandLine } = options;
  const disk = join(folder, "disk");
  mkdirSync(join(disk, "tmp"), { recursive: true });
  // The sandbox can only grant access to a folder that already exists.
  mkdirSync(join(folder, INODES), { recursive: true });
  const hosts = [["localhost", "127.0.0.1"] as const, ...options.hosts];
  writeFileSync(join(folder, "hosts"), hosts.map(([name, at]) => `${at} ${name}\n`).join(""));
  const console = join(folder, CONSOLE);
  const started =
    image === undefined
      ? startJava(agent, options)
      : startNatively(
          [image.restorer, join(image.folder, IMAGE_FILE), agent, ...commandLine],
          disk,
          console,
        );
  return { ...started, console: () => readFileSync(console, "utf8") };
}

/** Returns the variables with which any `java` command sees these mounts (agent/mounts.c). */
export function envOfMounts(mounts: readonly Mount[] = []): { readonly [name: string]: string } {
  if (mounts.length === 0) return {};
  const lines = mounts.flatMap(({ shown, real }) => [shown, real]);
  return { LD_PRELOAD: preloadable(installation().library), KAFKA_TRIAL_FOLDERS: lines.join("\n") };
}

function startJava(agent: string, options: ProcessOptions): PipedProcess {
  const { folder, commandLine, env, redirectsWrites } = options;
  const { java, library } = installation();
  const flags = Number.parseInt(java.version, 10) < 21 ? ALWAYS : [...ALWAYS, ...FROM_JAVA_21];
  const console = openSync(join(folder, CONSOLE), "w");
  const { pipe, theirs } = openPipe(folder);
  const agentPath = `-agentpath:${library}=${agent}${redirectsWrites ? ",redirect=1" : ""}`;
  const child = spawn(java.command, [...flags, agentPath, ...commandLine], {
    cwd: join(folder, "disk"),
    env: {
      LANG: "C.UTF-8",
      PATH: "/usr/bin:/bin",
      ...env,
      ...(redirectsWrites && { LD_PRELOAD: preloadable(library) }),
      ...envOfMounts(options.mounts),
    },
    // Keep terminal signals from reaching it.
    detached: true,
    stdio: ["ignore", console, console, ...theirs],
  });
  // A command that cannot run shows as a closed pipe.
  child.on("error", () => {});
  for (const one of [console, ...theirs]) closeSync(one);
  return {
    pid: child.pid,
    pipe,
    kill() {
      signalChild(child, "SIGKILL");
      pipe.drain();
      pipe.close();
    },
  };
}
