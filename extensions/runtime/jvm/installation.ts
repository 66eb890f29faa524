/**
 * Locates Java and the native agent. The package ships the agent for some platforms. On others, it
 * is compiled once into the user's cache folder.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
} from "node:fs";

import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { cacheFolder, isCached, publish } from "../cache-folder.ts";
import { platformObstacle } from "../platform.ts";
import { compileJar, javaFilesIn } from "./javac.ts";
import { NoJava, runTool } from "./run-tool.ts";

export interface Installation {
  readonly java: Java;
  /** The path of the native agent. Its Java classes are in `machine.jar` in the same folder. */
  readonly library: string;
}

/** A Java installation on this machine. */
export interface Java {
  readonly home: string;
  readonly command: string;
  /** For example, `17.0.15`. */
  readonly version: string;
}

const OLDEST_JAVA = 17;
const COMPILE = ["-O2", "-std=gnu11", "-D_GNU_SOURCE", "-shared", "-fPIC", "-fvisibility=hidden"];
const CLASSES = [
  ...["-nowarn", "-XDignore.symbol.file", "-source", "17", "-target", "17"],
  ...["--add-exports", "java.base/sun.nio.ch=ALL-UNNAMED"],
  ...["--add-exports", "java.base/jdk.internal.misc=ALL-UNNAMED"],
];

let installed: Installation | null = null;

/** Throws NoJava if something is missing. */
export function installation(): Installation {
  installed ??= install();
  return installed;
}

/** Returns the agent's source folder, which is next to this file or next to the bundle. */
export function sourceFolder(): string {
  const here = dirname(fileURLToPath(import.meta.url));
  return existsSync(join(here, "agent")) ? here : join(here, "jvm");
}

function install(): Installation {
  checkJavaPlatform();
  const java = findJava();
  const sources = sourceFolder();
  const brought = shippedAgent(sources);
  if (existsSync(brought)) return { java, library: brought };
  return { java, library: join(compiled(java, sources, digestOf(sources)), "machine.so") };
}

/** Throws NoJava. */
export function checkJavaPlatform(): void {
  const obstacle = platformObstacle("a Java application");
  if (obstacle !== null) throw new NoJava(obstacle);
}

/** The path at which a package has the agent that was compiled from these sources. */
export function shippedAgent(sources: string, architecture: string = process.arch): string {
  return join(sources, "../agents", digestOf(sources), `linux-${architecture}.so`);
}

/** Finds Java in JAVA_HOME, or else on the PATH. */
export function findJava(): Java {
  const { JAVA_HOME, PATH = "" } = process.env;
  const folders = JAVA_HOME ? [join(JAVA_HOME, "bin")] : PATH.split(delimiter);
  const command = folders.map((folder) => join(folder, "java")).find((one) => existsSync(one));
  const needed = `a Java application needs Java ${OLDEST_JAVA} or newer`;
  if (command === undefined) {
    throw new NoJava(
      `${needed}: there is no java ${JAVA_HOME ? `in ${JAVA_HOME}/bin` : "on the PATH"}`,
    );
  }
  const java = describe(command);
  if (!(Number.parseInt(java.version, 10) >= OLDEST_JAVA)) {
    throw new NoJava(`${needed}, and ${command} is Java ${java.version}`);
  }
  return java;
}

/** Reads the JDK's release file, which is faster than running java. */
function describe(command: string): Java {
  const home = dirname(dirname(realpathSync(command)));
  const release = join(home, "release");
  const version = existsSync(release)
    ? /^JAVA_VERSION="(.+)"/m.exec(readFileSync(release, "utf8"))?.[1]
    : undefined;
  if (version !== undefined) return { home, command: join(home, "bin", "java"), version };
  const args = ["-XshowSettings:properties", "-version"];
  const { stderr } = spawnSync(command, args, { encoding: "utf8" });
  const setting = (name: string) => new RegExp(`\\b${name} = (.*)`).exec(stderr)?.[1]?.trim() ?? "";
  return { home: setting("java.home"), command, version: setting("java.version") };
}

/** Returns a digest that identifies the agent built from these sources. */
export function digestOf(sources: string): string {
  const digest = createHash("sha256").update([...COMPILE, ...CLASSES].join(" "));
  for (const part of ["agent", "java/kafkatrial"]) {
    for (const name of readdirSync(join(sources, part)).sort()) {
      digest.update(readFileSync(join(sources, part, name)));
    }
  }
  return digest.digest("hex").slice(0, 12);
}

/** Returns the cache folder with the compiled agent, compiling it if necessary. */
function compiled({ home }: Java, sources: string, digest: string): string {
  const folder = join(cacheFolder(), `jvm-${process.arch}-${digest}`);
  if (isCached(folder)) return folder;
  mkdirSync(dirname(folder), { recursive: true });
  const made = mkdtempSync(`${folder}.partial-`);
  try {
    compileAgent("cc", home, sources, join(made, "machine.so"));
    compileClasses(home, sources, join(made, "machine.jar"));
    publish(made, folder);
  } finally {
    rmSync(made, { recursive: true, force: true });
  }
  return folder;
}

/** `compiler` is the C compiler for the target platform. */
export function compileAgent(compiler: string, home: string, sources: string, into: string): void {
  const include = join(home, "include");
  if (!existsSync(join(include, "jvmti.h"))) {
    throw new NoJava(
      `a Java application needs a full JDK to compile the agent once, but ${home} has no include/jvmti.h`,
    );
  }
  const agent = join(sources, "agent");
  const files = readdirSync(agent).filter((name) => name.endsWith(".c"));
  const headers = [`-I${include}`, `-I${join(include, "linux")}`];
  runTool(
    compiler,
    [
      ...COMPILE,
      ...headers,
      "-o",
      into,
      ...files.map((name) => join(agent, name)),
      "-lpthread",
      "-ldl",
    ],
    "to compile the agent, once",
  );
}

export function compileClasses(home: string, sources: string, into: string): void {
  const files = javaFilesIn(join(sources, "java", "kafkatrial"));
  compileJar(home, { what: "the agent's classes, once", files, options: CLASSES }, into);
}
