/** Builds and caches the jars of our own Java code that runs next to Kafka's. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { cached } from "../../runtime/jvm/cache.ts";
import { installation as findAgent, findJava } from "../../runtime/jvm/installation.ts";
import { compileJar, javaFilesIn } from "../../runtime/jvm/javac.ts";
import { classPathOf, KAFKA_JAR } from "./kafka-jars.ts";

export interface JavaSources {
  /** Names the jar and its place in the cache. */
  readonly name: string;
  /** Absolute, or relative to the `java` folder. */
  readonly folders: readonly string[];
  /** The jars that the sources need. */
  readonly classPath?: string;
  /** Changes whenever a jar on that class path does. */
  readonly classPathKey?: string;
  readonly javacOptions?: readonly string[];
}

/**
 * Returns the path of a cached jar whose classes may use the agent's. Throws NoJava if the compiler
 * reports an error or a warning.
 */
export function compiledJar(sources: JavaSources): string {
  const agent = join(dirname(findAgent().library), "machine.jar");
  return cachedJar({ ...sources, classPath: [sources.classPath, agent].filter(Boolean).join(":") });
}

const RECORDS = "org.apache.kafka.common.record.";
const MOVED_RECORDS = `${RECORDS}internal.`;

/**
 * Like `compiledJar`, for sources that are compiled against several releases and need no agent. `jars` is
 * the folder of a release. What is deprecated differs between releases, so warnings are off.
 */
export function compiledForRelease(name: string, folders: readonly string[], jars: string): string {
  const clients = readdirSync(jars).find((one) => KAFKA_JAR.test(one)) ?? "";
  // A jar stores its file names as plain text.
  const moved = `${MOVED_RECORDS.replaceAll(".", "/")}Record`;
  const records = readFileSync(join(jars, clients)).includes(moved) ? MOVED_RECORDS : RECORDS;
  const javacOptions = ["-nowarn", "-Xlint:-removal", "-XDignore.symbol.file"];
  const sources = { name, folders, classPath: classPathOf(jars), javacOptions };
  return cachedJar(sources, (text) => text.replaceAll(RECORDS, records));
}

function cachedJar(sources: JavaSources, adapt = (text: string): string => text): string {
  const {
    name,
    folders,
    classPath = "",
    classPathKey = "",
    javacOptions = ["-Xlint:all"],
  } = sources;
  const originals = folders.flatMap((folder) => javaFilesIn(resolve(javaFolder(), folder)));
  const texts = originals.map((path) => adapt(readFileSync(path, "utf8")));
  const folder = cached(`${name}s`, [classPath, classPathKey, ...texts], (into) => {
    mkdirSync(join(into, "sources"));
    const files = originals.map((path) => join(into, "sources", basename(path)));
    for (const [i, file] of files.entries()) writeFileSync(file, texts[i] as string);
    const options = [...javacOptions, "-Werror", "-cp", classPath];
    compileJar(findJava().home, { what: `the ${name}`, files, options }, join(into, `${name}.jar`));
  });
  return join(folder, `${name}.jar`);
}

/** The `java` folder is next to this folder, or next to the bundle. */
function javaFolder(): string {
  const here = dirname(fileURLToPath(import.meta.url));
  return join(here, existsSync(join(here, "java")) ? "java" : "../java");
}
