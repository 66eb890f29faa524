/**
 * The agent that puts a JVM into a trial: brought by the package for some platforms, otherwise compiled once
 * into the user's cache folder.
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
  renameSync,
  rmSync,
} from "node:fs";
import { homedir } from "node:os";
import { basename, delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";

/** Something that the user can fix: what is missing, or what a tool said. */
export class NoJava extends Error {}

export interface Installation {
  readonly java: Java;
  /** The agent; its classes are in `machine.jar` beside it. */
  readonly library: string;
}

/** A Java of this machine. */
export interface Java {
  readonly home: string;
  readonly command: string;
  /** As it says itself, such as `17.0.15`. */
  readonly version: string;
}

const OLDEST_JAVA = 17;
const COMPILE = ["-O2", "-std=gnu11", "-D_GNU_SOURCE", "-shared", "-fPIC", "-fvisibility=hidden"];
const CLASSES = [
  ...["-nowarn", "-XDignore.symbol.file", "-source", "17", "-target", "17"],
  ...["--add-exports", "java.base/sun.nio.ch=ALL-UNNAMED"],
];

let installed: Installation | null = null;

/** Throws NoJava with what is missing. */
export function installation(): Installation {
  installed ??= install();
  return installed;
}

/** Beside this file, or in a folder of its own beside the bundle. */
export function sourceFolder(): string {
  const here = dirname(fileURLToPath(import.meta.url));
  return existsSync(join(here, "agent")) ? here : join(here, "jvm");
}

function install(): Installation {
  if (process.platform !== "linux") {
    throw new NoJava(
      `Java applications run in a trial on Linux only, and this is ${process.platform}`,
    );
  }
  const java = findJava();
  const sources = sourceFolder();
  const digest = digestOf(sources);
  const brought = join(sources, "../agents", digest, `linux-${process.arch}.so`);
  if (existsSync(brought)) return { java, library: brought };
  return { java, library: join(compiled(java, sources, digest), "machine.so") };
}

/** That of JAVA_HOME, or else the first on the PATH. */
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

/** From the file that each JDK has, which is quicker than to ask it. */
function describe(command: string): Java {
  const home = dirname(dirname(realpathSync(command)));
  const release = join(home, "release");
  const version = existsSync(release)
    ? /^JAVA_VERSION="(.+)"/m.exec(readFileSync(release, "utf8"))?.[1]
    : undefined;
  if (version !== undefined) return { home, command: join(home, "bin", "java"), version };
  const words = ["-XshowSettings:properties", "-version"];
  const { stderr } = spawnSync(command, words, { encoding: "utf8" });
  const setting = (name: string) => new RegExp(`\\b${name} = (.*)`).exec(stderr)?.[1]?.trim() ?? "";
  return { home: setting("java.home"), command, version: setting("java.version") };
}

/** Of this program, in the user's cache. */
export function cacheFolder(): string {
  return join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "kafka-trial");
}

/** Tells an agent of these sources from all others. */
export function digestOf(sources: string): string {
  const digest = createHash("sha256").update([...COMPILE, ...CLASSES].join(" "));
  for (const part of ["agent", "java/kafkatrial"]) {
    for (const name of readdirSync(join(sources, part)).sort()) {
      digest.update(readFileSync(join(sources, part, name)));
    }
  }
  return digest.digest("hex").slice(0, 12);
}

/** The folder in the user's cache with what these sources give. */
function compiled({ home }: Java, sources: string, digest: string): string {
  const folder = join(cacheFolder(), `jvm-${process.arch}-${digest}`);
  if (existsSync(folder)) return folder;
  mkdirSync(dirname(folder), { recursive: true });
  const made = mkdtempSync(`${folder}.partial-`);
  try {
    compileAgent("cc", home, sources, join(made, "machine.so"));
    compileClasses(home, sources, join(made, "machine.jar"));
    if (!existsSync(folder)) renameSync(made, folder);
  } finally {
    rmSync(made, { recursive: true, force: true });
  }
  return folder;
}

/** `compiler`: of the platform that it is for. */
export function compileAgent(compiler: string, home: string, sources: string, into: string): void {
  const include = join(home, "include");
  if (!existsSync(join(include, "jvmti.h"))) {
    throw new NoJava(
      `a Java application needs the agent compiled, once, and that takes a whole JDK: ${home} has no include/jvmti.h`,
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
  const classes = `${into}.classes`;
  const folder = join(sources, "java", "kafkatrial");
  const files = readdirSync(folder).map((name) => join(folder, name));
  runTool(
    join(home, "bin", "javac"),
    [...CLASSES, "-d", classes, ...files],
    "to compile the agent's classes, once",
  );
  runTool(
    join(home, "bin", "jar"),
    ["cf", into, "-C", classes, "."],
    "to pack the agent's classes",
  );
  rmSync(classes, { recursive: true });
}

/** Throws NoJava with what the tool said. */
export function runTool(
  command: string,
  words: readonly string[],
  why: string,
  cwd?: string,
): void {
  const { error, status, stdout, stderr } = spawnSync(command, words, {
    cwd,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  if (status === 0) return;
  if (error !== undefined) {
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    throw new NoJava(
      `a Java application needs ${command} ${why}: ${isMissing ? "not found" : error.message}`,
    );
  }
  const said = stripVTControlCharacters(stderr + stdout).replace(/^\tat .*\n/gm, "");
  throw new NoJava(`${basename(command)} failed ${why}:\n${said.trim().slice(0, 2000)}`);
}
