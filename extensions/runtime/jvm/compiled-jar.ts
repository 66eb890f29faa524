/** Builds and caches the jars of our own Java code. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { cached } from "./cache.ts";
import { findJava, installation } from "./installation.ts";
import { compileJar, javaFilesIn } from "./javac.ts";

export interface JavaSources {
  /** Names the jar and its place in the cache. */
  readonly name: string;
  readonly folders: readonly string[];
  /** The names of files in those folders that are not compiled. */
  readonly excluded?: readonly string[];
  /** The jars that the sources need. */
  readonly classPath?: string;
  /** Changes whenever a jar on that class path does. */
  readonly classPathKey?: string;
  readonly javacOptions?: readonly string[];
}

/** Like `cachedJar`, for classes that use the agent's. */
export function jarWithAgent(sources: JavaSources, adapt?: (text: string) => string): string {
  const agent = join(dirname(installation().library), "machine.jar");
  const classPath = [sources.classPath, agent].filter(Boolean).join(":");
  return cachedJar({ ...sources, classPath }, adapt);
}

/** Returns the jar's path. Throws NoJava if the compiler reports an error or a warning. */
export function cachedJar(sources: JavaSources, adapt = (text: string): string => text): string {
  const {
    name,
    folders,
    excluded = [],
    classPath = "",
    classPathKey = "",
    javacOptions = ["-Xlint:all"],
  } = sources;
  const originals = folders
    .flatMap(javaFilesIn)
    .filter((path) => !excluded.includes(basename(path)));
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
