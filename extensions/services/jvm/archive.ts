/**
 * Builds a class data sharing archive, which speeds up a program's start.
 *
 * The archive holds the classes loaded by a training run, which lasts a few virtual seconds and has
 * no brokers or databases, and those that `lateClasses` expects to follow. It must not depend on any
 * scenario: an archive shifts identity hashes, so results would depend on which scenario ran first.
 */

import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import { SECOND, World } from "../../../src/sim/index.ts";
import { cached, stampOf } from "../../runtime/jvm/cache.ts";
import { installation } from "../../runtime/jvm/installation.ts";
import { Jvm } from "../../runtime/jvm/jvm.ts";
import { envOfMounts } from "../../runtime/jvm/process.ts";
import type { Program } from "../../runtime/jvm/program.ts";
import { NoJava } from "../../runtime/jvm/run-tool.ts";
import type { ShownProgram } from "./fixed-view.ts";
import { CLIENT_PACKAGES, lateClasses } from "./late-classes.ts";
import { announce } from "./progress.ts";

/** The default heap size. It is small because many JVMs share one host. */
export const HEAP = "-Xmx512m";
const LOADED = "classes.lst";
const ARCHIVE = "classes.jsa";

/** Returns the `java` options for the archive in this folder, or none if it could not be created. */
export function archiveOptions(folder: string): string[] {
  const archive = join(folder, ARCHIVE);
  // Moving the archive to a random address would touch all its pages, used or not.
  return existsSync(archive)
    ? [`-XX:SharedArchiveFile=${archive}`, "-XX:ArchiveRelocationMode=0"]
    : [];
}

/** Returns the folder with the program's archive, creating it if necessary. It holds the `shown` paths. */
export function makeArchive({ classPath }: Program, shown: ShownProgram): string {
  const { commandLine, mounts } = shown;
  const stamps = classPath.flatMap(filesOf).map(stampOf);
  const key = [installation().library, ...CLIENT_PACKAGES, ...commandLine, ...stamps];
  return cached("class-archives", key, (folder) => {
    announce(
      `archiving the classes of ${basename(commandLine.at(-1) ?? "")} for faster starts, once per build`,
    );
    const first = join(folder, "first");
    const loaded = loadedClasses(shown, first);
    rmSync(first, { recursive: true });
    // The JVM cannot archive classes from a directory, or from any class path entry after one.
    const end = classPath.findIndex(isFolder);
    const jars = classPath.slice(0, end < 0 ? undefined : end);
    const late = lateClasses(
      jars,
      loaded.map((line) => line.split(" ")[0] as string),
    );
    const shownJars = shown.classPath.slice(0, jars.length);
    const env = envOfMounts(mounts);
    const source = commandLine[0] === "-jar" ? commandLine : ["-cp", shownJars.join(":")];
    // A class that the program never loads may be one that the JVM cannot archive.
    if (!dump(folder, source, [...loaded, ...late], env)) dump(folder, source, loaded, env);
  });
}

/** Writes the archive of these classes. Returns false, and leaves no archive, if the JVM fails. */
function dump(
  folder: string,
  source: readonly string[],
  classes: readonly string[],
  env: NodeJS.ProcessEnv,
): boolean {
  const [list, archive] = [join(folder, LOADED), join(folder, ARCHIVE)];
  writeFileSync(list, classes.filter((line) => line !== "").join("\n"));
  const files = [`-XX:SharedClassListFile=${list}`, `-XX:SharedArchiveFile=${archive}`];
  const all = ["-Xshare:dump", "-XX:+UseSerialGC", HEAP, ...files, ...source];
  const { status, signal } = spawnSync(installation().java.command, all, {
    cwd: folder,
    stdio: "ignore",
    env,
  });
  // Do not cache an interrupted attempt as a permanent failure.
  if (signal !== null && signal !== "SIGABRT") {
    throw new NoJava(`java received ${signal} while archiving classes`);
  }
  if (status !== 0) rmSync(archive, { force: true });
  return status === 0;
}

function filesOf(entry: string): string[] {
  if (!isFolder(entry)) return [entry];
  const names = readdirSync(entry, { recursive: true }) as string[];
  return names
    .filter((name) => name.endsWith(".class"))
    .sort()
    .map((name) => join(entry, name));
}

function loadedClasses({ commandLine, mounts }: ShownProgram, folder: string): string[] {
  const world = new World({ seed: "archive" });
  const node = world.addNode({
    name: "first",
    group: "application",
    factory: (context) =>
      new Jvm({
        context,
        folder,
        commandLine: [`-XX:DumpLoadedClassList=${LOADED}`, HEAP, ...commandLine],
        env: { HOSTNAME: "first", KAFKA_BROKERS: "b1:9092" },
        hosts: new Map([
          ["first", "10.0.0.1"],
          ["b1", "10.0.0.2"],
        ]),
        network: { connect: () => null, listen: () => () => {} },
        startsIn: 0,
        redirectsWrites: true,
        mounts,
        printed: () => {},
        exited: () => context.exit(),
      }),
  });
  world.start(node);
  world.runUntilCondition(() => !node.running, 3 * SECOND);
  world.close();
  const list = join(folder, "disk", LOADED);
  const lines = existsSync(list) ? readFileSync(list, "utf8").split("\n") : [];
  // Skip classes from custom class loaders, whose source may be a nested jar.
  return lines.filter((line) => !/^#|source:|^kafkatrial\/|Proxy\d+/.test(line));
}
