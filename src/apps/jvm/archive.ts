/**
 * Builds a class data sharing archive, which speeds up a program's start.
 *
 * The archive holds the classes loaded by a training run, which lasts a few virtual seconds and has
 * no brokers. The training run must not depend on any scenario: an archive shifts identity hashes,
 * so results would depend on which scenario ran first.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SECOND, World } from "../../sim/index.ts";
import { cached, stampOf } from "./cache.ts";
import { installation, NoJava } from "./installation.ts";
import { Jvm } from "./jvm.ts";
import type { Program } from "./program.ts";

/** The default heap size. It is small because many JVMs share one host. */
export const HEAP = "-Xmx512m";
const LOADED = "classes.lst";
const ARCHIVE = "classes.jsa";

/** Returns the `java` options for the archive in this folder, or none if it could not be created. */
export function archiveOptions(folder: string): string[] {
  const archive = join(folder, ARCHIVE);
  return existsSync(archive) ? [`-XX:SharedArchiveFile=${archive}`] : [];
}

/** Returns the folder with the program's archive, creating it if necessary. */
export function makeArchive({ words, classPath }: Program): string {
  const key = [installation().library, ...words, ...classPath.flatMap(filesOf).map(stampOf)];
  return cached("class-archives", key, (folder) => {
    const [first, list, archive] = [
      join(folder, "first"),
      join(folder, LOADED),
      join(folder, ARCHIVE),
    ];
    writeFileSync(list, loadedClasses(words, first).join("\n"));
    rmSync(first, { recursive: true });
    // The JVM cannot archive classes from a directory, or from any class path entry after one.
    const end = classPath.findIndex(isFolder);
    const jars =
      words[0] === "-jar"
        ? words
        : ["-cp", classPath.slice(0, end < 0 ? undefined : end).join(":")];
    const files = [`-XX:SharedClassListFile=${list}`, `-XX:SharedArchiveFile=${archive}`];
    const all = ["-Xshare:dump", "-XX:+UseSerialGC", HEAP, ...files, ...jars];
    const { status, signal } = spawnSync(installation().java.command, all, {
      cwd: folder,
      stdio: "ignore",
      env: {},
    });
    // Do not cache an interrupted attempt as a permanent failure.
    if (signal !== null && signal !== "SIGABRT")
      throw new NoJava(`java received ${signal} while archiving classes`);
    if (status !== 0) rmSync(archive, { force: true });
  });
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

function filesOf(entry: string): string[] {
  if (!isFolder(entry)) return [entry];
  const names = readdirSync(entry, { recursive: true }) as string[];
  return names
    .filter((name) => name.endsWith(".class"))
    .sort()
    .map((name) => join(entry, name));
}

function loadedClasses(words: readonly string[], folder: string): string[] {
  const world = new World({ seed: "archive" });
  const node = world.addNode({
    name: "first",
    group: "application",
    factory: (context) =>
      new Jvm({
        context,
        folder,
        words: [`-XX:DumpLoadedClassList=${LOADED}`, HEAP, ...words],
        env: { HOSTNAME: "first", KAFKA_BROKERS: "b1:9092" },
        hosts: new Map([
          ["first", "10.0.0.1"],
          ["b1", "10.0.0.2"],
        ]),
        network: { connect: () => null, listen: () => () => {} },
        startsIn: 0,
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
